package io.rankmesh.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.agent.TestProcAgent;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.SpawnProc;
import io.rankmesh.protocol.proc.ResourceMessage;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.system.TestSystemActor;
import io.rankmesh.testing.Probes;
import io.rankmesh.testing.TestKits;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** The guarantees of {@link TestSystemActor} and {@link TestProcAgent}, on Akka's own scheduler. */
class FixturesTest {
  private static final ActorTestKit KIT = TestKits.create(ManualTime.config());

  @AfterAll
  static void stopKit() {
    KIT.shutdownTestKit();
  }

  @Test
  void aKitWithoutManualTimeIsRefused() {
    ActorTestKit realTime = TestKits.create();
    try {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> TestSystemActor.spawn(realTime))
          .withMessageContaining("ManualTime.config()");
      assertThatIllegalArgumentException()
          .isThrownBy(() -> TestProcAgent.spawn(realTime))
          .withMessageContaining("ManualTime.config()");
    } finally {
      realTime.shutdownTestKit();
    }
  }

  @Test
  void timersThatAreSetWhileTimePassesFireOnTime() {
    TestSystemActor system = TestSystemActor.spawn(KIT);
    TestProbe<HostMessage> host = system.hostUp("a");
    system.createWorld("train", "gpu=1", 1);
    TestProcAgent agent = TestProcAgent.spawn(KIT);
    Instant start = system.now();

    system.timePasses(Duration.ofSeconds(10));

    assertThat(agent.now()).isEqualTo(start.plusSeconds(10));
    host.receiveSeveralMessages(6); // a SpawnProc every 2 s
    agent.controlPlane().receiveSeveralMessages(6); // a Join at 0, 0.25, 0.75, 1.75, 3.75, 7.75 s
    Probes.expectEmpty(host, agent.controlPlane());
    KIT.stop(agent.ref());
  }

  @Test
  void aCallDoesNotOvertakeAnEarlierMessage() {
    TestSystemActor system = TestSystemActor.spawn(KIT);
    TestProbe<SystemSnapshot> caller = KIT.createTestProbe();
    TestProbe<HostMessage> host = system.hostUp("a");
    system.createWorld("train", "gpu=1", 1);
    system.startProcs("a", host.expectMessageClass(SpawnProc.class));
    for (int i = 0; i < 100; i++) {
      system.ref().tell(new SystemMessage.Snapshot(SnapshotFilter.all(), caller.ref()));
      system.hostUnreachable("a");
      assertThat(caller.receiveMessage().worlds().get(0).status())
          .isEqualTo(new WorldStatus.Live());
      system.hostReachable("a");
    }
  }

  @Test
  void aWorldSurvivesIfItsHostIsReachableAgainInTime() {
    TestSystemActor system = TestSystemActor.spawn(KIT);
    TestProbe<HostMessage> host = system.hostUp("a");
    system.createWorld("train", "gpu=2", 2);
    system.startProcs("a", host.expectMessageClass(SpawnProc.class));
    Instant lost = system.now();

    system.hostUnreachable("a");
    system.timePasses(Duration.ofSeconds(29));
    assertThat(status(system)).isEqualTo(new WorldStatus.Unhealthy(lost));

    system.hostReachable("a");
    system.timePasses(Duration.ofMinutes(1));
    assertThat(status(system)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  void aRemovedHostIsNoMemberUntilItIsUpAgain() {
    TestSystemActor system = TestSystemActor.spawn(KIT);
    system.hostUp("a");
    assertThatIllegalArgumentException().isThrownBy(() -> system.hostUp("a"));
    system.hostRemoved("a");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> system.hostUnreachable("a"))
        .withMessage("host a is not a member; call hostUp");

    TestProbe<HostMessage> again = system.hostUp("a");
    system.createWorld("train", "gpu=1", 1);
    system.startProcs("a", again.expectMessageClass(SpawnProc.class));

    assertThat(status(system)).isEqualTo(new WorldStatus.Live());
  }

  @Test
  void anAgentThatHasJoinedIsSilentAndExitsOnRequest() {
    TestProcAgent agent = TestProcAgent.spawn(KIT);
    agent.join(new Epoch(1));
    agent.timePasses(Duration.ofMinutes(1));
    Probes.expectEmpty(agent.controlPlane(), agent.host());
    assertThat(agent.exitCode()).isEmpty();

    agent.ref().tell(new ResourceMessage.StopAll("done"));
    agent.timePasses(Duration.ofMinutes(1));

    assertThat(agent.exitCode()).hasValue(0);
  }

  private static WorldStatus status(TestSystemActor system) {
    return system.snapshot().worlds().get(0).status();
  }
}
