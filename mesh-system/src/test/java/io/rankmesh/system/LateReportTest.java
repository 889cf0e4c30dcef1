package io.rankmesh.system;

import static io.rankmesh.system.TestPlane.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.ServiceLayout;
import io.rankmesh.internal.protocol.ServiceReport;
import io.rankmesh.internal.protocol.ServiceReport.FailedStarts;
import io.rankmesh.internal.protocol.ServiceReport.PlanId;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.system.HostReport;
import io.rankmesh.testing.ManualScheduler;
import io.rankmesh.testing.TestKits;
import io.rankmesh.topology.Shape;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The report of a leaving host that reaches a new control plane only after its node has gone. */
class LateReportTest {
  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = TestKits.create(ManualScheduler.config());

  /** A host with a preparation and without ranks is ready as soon as no node joins or leaves. */
  private static final ServiceReport IDLE =
      new ServiceReport(
          new ServiceLayout(Shape.of(1), Optional.empty()),
          /* leaveTimeout= */ Optional.of(Duration.ofMinutes(1)),
          PlanId.NONE,
          /* isReady= */ false,
          /* prepared= */ Set.of(),
          /* serving= */ Set.of(),
          /* isSettling= */ false,
          /* failing= */ Set.of(),
          FailedStarts.NONE,
          /* stuck= */ Map.of());

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @DisplayName("SA-36: the leave of a node that is no longer a member keeps no host unready")
  void aLateLeaveKeepsNoHostUnready(boolean isAboutToLeave) {
    TestPlane plane = new TestPlane(KIT, new TestPlane(KIT));
    ClusterNode gone = TestPlane.node("gone");
    plane.system.tell(
        isAboutToLeave
            ? new HostReport.AboutToLeave(gone, KIT.system().ignoreRef())
            : new HostReport.Leaving(gone, KIT.system().ignoreRef()));
    plane.present();

    declare(plane, "busy");
    TestProbe<HostMessage> idle = declare(plane, "idle");
    plane.timePasses(Duration.ofMinutes(1));

    HostMessage.ServicePlan plan = idle.expectMessageClass(HostMessage.ServicePlan.class);
    while (plan.ready().isEmpty()) {
      plan = idle.expectMessageClass(HostMessage.ServicePlan.class);
    }
    assertThat(plan.ready()).containsExactly(TRAIN);
  }

  private static TestProbe<HostMessage> declare(TestPlane plane, String node) {
    TestProbe<HostMessage> agent = KIT.createTestProbe(HostMessage.class);
    TestProbe<HostMessage> polled = KIT.createTestProbe(HostMessage.class);
    plane.hostUp(node, polled);
    HostNode host = plane.announcement(node, Optional.empty(), agent).host();
    polled
        .expectMessageClass(HostMessage.Announce.class)
        .replyTo()
        .tell(
            new HostMessage.Announcement(
                host, List.of(), Optional.empty(), Map.of(TRAIN, IDLE), false));
    return agent;
  }
}
