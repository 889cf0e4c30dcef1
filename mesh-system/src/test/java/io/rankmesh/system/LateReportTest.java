package io.rankmesh.system;

import static io.rankmesh.system.TestPlane.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.admin.HostInfo;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.HostResources;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.internal.protocol.service.ServiceReport.FailedStarts;
import io.rankmesh.internal.protocol.service.ServiceReport.PlanId;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.protocol.system.HostReport;
import io.rankmesh.testing.ManualScheduler;
import io.rankmesh.testing.TestKits;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.Shape;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reports that reach a new control plane from hosts that it must not use. */
class LateReportTest {
  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = TestKits.create(ManualScheduler.config());

  /** A host with a preparation and without ranks is ready as soon as no node joins or leaves. */
  private static final ServiceReport IDLE =
      new ServiceReport(
          ServiceLayout.of(Shape.of(1)),
          /* position= */ 0,
          /* leaveTimeout= */ Optional.of(Duration.ofMinutes(1)),
          /* rankBytes= */ 0,
          /* shardBytes= */ Optional.empty(),
          /* replicas= */ Optional.empty(),
          /* returnTimeout= */ Duration.ZERO,
          /* localShards= */ Set.of(),
          /* deletable= */ Optional.empty(),
          PlanId.NONE,
          /* isReady= */ false,
          ServiceReport.Loads.NONE,
          /* prepared= */ Set.of(),
          /* serving= */ Set.of(),
          /* hung= */ Map.of(),
          /* isSettling= */ false,
          /* failing= */ Set.of(),
          FailedStarts.NONE,
          /* stuck= */ Map.of());

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @DisplayName(
      "SA-36: a late report that a removed node is leaving does not delay the readiness of hosts")
  void aLateLeaveKeepsNoHostUnready(boolean isAboutToLeave) {
    TestPlane plane = new TestPlane(KIT).startSuccessor();
    ClusterNode gone = TestPlane.node("gone");
    plane.system.tell(
        isAboutToLeave
            ? new HostReport.AboutToLeave(gone, KIT.system().ignoreRef())
            : new HostReport.Leaving(gone, KIT.system().ignoreRef()));
    plane.clusterHasOnly();

    hostDeclaresService(plane, "busy", ServiceReport.empty(IDLE.layout()));
    TestProbe<HostMessage> idle = hostDeclaresService(plane, "idle", IDLE);
    plane.timePasses(Duration.ofMinutes(1));

    HostMessage.ServicePlan plan = idle.expectMessageClass(HostMessage.ServicePlan.class);
    while (plan.ready().isEmpty()) {
      plan = idle.expectMessageClass(HostMessage.ServicePlan.class);
    }
    assertThat(plan.ready()).containsExactly(TRAIN);
  }

  @Test
  @DisplayName(
      "SA-29: a service waits for a stuck member on a host that an earlier mesh has stopped")
  void aStoppedHostGetsNoRanksButHoldsBackItsService() {
    TestPlane plane = new TestPlane(KIT);
    TestProbe<HostMessage> stopped = KIT.createTestProbe(HostMessage.class);
    plane.hostUp("stopped", stopped);
    HostNode host = plane.announcement("stopped", Optional.empty(), stopped).host();
    var replyTo = stopped.expectMessageClass(HostMessage.Announce.class).replyTo();
    Consumer<List<ProcIncarnations>> reports =
        procs ->
            replyTo.tell(
                new HostMessage.Announcement(
                    host,
                    procs,
                    Optional.empty(),
                    HostResources.NONE,
                    Map.of(TRAIN, IDLE),
                    /* awaitsDownedHosts= */ false,
                    /* isStopped= */ true));

    reports.accept(
        ProcIncarnations.of(List.of(new ProcIncarnation(TRAIN.proc(0), /* incarnation= */ 1))));
    hostDeclaresService(plane, "new", IDLE);
    plane.timePasses(Duration.ofMinutes(2));
    assertThat(plane.snapshot().worlds()).isEmpty();

    reports.accept(List.of());
    plane.timePasses(Duration.ofSeconds(1));
    assertThat(plane.snapshot().worlds()).hasSize(1);
    assertThat(plane.snapshot().worlds().get(0).hosts()).map(HostInfo::node).containsExactly("new");
    assertThat(plane.snapshot().idleHosts()).isEmpty();
  }

  private static TestProbe<HostMessage> hostDeclaresService(
      TestPlane plane, String node, ServiceReport report) {
    TestProbe<HostMessage> agent = KIT.createTestProbe(HostMessage.class);
    TestProbe<HostMessage> polled = KIT.createTestProbe(HostMessage.class);
    plane.hostUp(node, polled);
    HostNode host = plane.announcement(node, Optional.empty(), agent).host();
    polled
        .expectMessageClass(HostMessage.Announce.class)
        .replyTo()
        .tell(
            new HostMessage.Announcement(
                host,
                List.of(),
                Optional.empty(),
                HostResources.NONE,
                Map.of(TRAIN, report),
                /* awaitsDownedHosts= */ false,
                /* isStopped= */ false));
    return agent;
  }
}
