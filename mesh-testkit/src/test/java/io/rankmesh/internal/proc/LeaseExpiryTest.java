package io.rankmesh.internal.proc;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.rankmesh.protocol.proc.MeshAgentMessage.Configure;
import io.rankmesh.protocol.proc.MeshAgentMessage.ConfigureReply;
import io.rankmesh.protocol.proc.MeshAgentMessage.Gspawn;
import io.rankmesh.protocol.proc.MeshAgentMessage.GspawnResult;
import io.rankmesh.protocol.proc.ProcMessage.ActorSupervisionEvent;
import io.rankmesh.protocol.proc.ProcMessage.ActorSupervisionEvent.Cause;
import io.rankmesh.protocol.proc.ResourceMessage.KeepaliveGetState;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceName;
import io.rankmesh.testing.TestKits;
import io.rankmesh.topology.ProcId.ProcAddress;
import io.rankmesh.topology.Rank;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Actors with a lease, and an orphan-timeout of one minute. */
class LeaseExpiryTest {
  private static final Duration LEASE = Duration.ofSeconds(30);
  private static final Duration HALF = Duration.ofSeconds(30);
  private static final Duration SECOND = Duration.ofSeconds(1);

  private static ActorTestKit kit;

  private TestProc proc;

  @BeforeAll
  static void startKit() {
    kit = TestKits.create(TestProc.config());
  }

  @AfterAll
  static void stopKit() {
    kit.shutdownTestKit();
  }

  @BeforeEach
  void startProc() {
    proc = new TestProc(kit);
  }

  @AfterEach
  void endProc() {
    proc.close();
  }

  @Test
  @DisplayName(
      "PA-12: an actor stops within orphan-timeout after its lease has expired; others keep "
          + "running")
  void anActorWithAnExpiredLeaseStops() {
    leasedWorker("trainer", LEASE);
    leasedWorker("patient", LEASE.multipliedBy(9));
    proc.worker("logger");

    proc.timePasses(HALF);
    assertThat(proc.actors()).as("its time is not over").hasSize(3);
    proc.timePasses(HALF);

    proc.awaitActors("logger", "patient");
    proc.timePasses(Duration.ofMinutes(2));
    proc.awaitActors("logger", "patient");
  }

  @Test
  @DisplayName("PA-12: with orphan-timeout = 0, actors outlive their lease")
  void leasesCanBeIgnored() {
    proc.close();
    proc = new TestProc(kit, "mesh.proc.advanced.orphan-timeout = 0s");
    leasedWorker("trainer", SECOND);

    proc.timePasses(Duration.ofHours(1));

    proc.awaitActors("trainer");
  }

  @Test
  @DisplayName("PA-11: each keepalive renews the lease from its arrival")
  void eachKeepaliveRenewsTheLease() {
    leasedWorker("trainer", LEASE);
    for (int i = 0; i < 20; i++) {
      proc.timePasses(Duration.ofSeconds(20));
      keepAlive("trainer", Optional.empty(), LEASE);
    }
    assertThat(proc.actors()).containsExactly(TestProc.actor("trainer"));

    keepAlive("trainer", Optional.empty(), SECOND);
    proc.timePasses(HALF);

    proc.awaitActors();
  }

  @Test
  @DisplayName("AM-6: a keepalive renews only the actors of its own spawn")
  void aKeepaliveOfAnotherSpawnHasNoEffect() {
    leasedWorker("mine", SECOND, Optional.of("my spawn"));
    leasedWorker("yours", SECOND, Optional.of("your spawn"));
    for (String name : new String[] {"mine", "yours"}) {
      keepAlive(name, Optional.of("my spawn"), Duration.ofHours(1));
    }

    proc.timePasses(HALF);

    proc.awaitActors("mine");
  }

  @Test
  @DisplayName("AM-6: the keepalive of a spawn gives no lease to other or later actors")
  void aKeepaliveGivesNoLeaseToOthers() {
    proc.worker("logger");
    keepAlive("logger", Optional.of("my spawn"), SECOND);
    keepAlive("nobody", Optional.empty(), SECOND);
    proc.worker("nobody");

    proc.timePasses(Duration.ofMinutes(5));

    proc.awaitActors("logger", "nobody");
  }

  @Test
  @DisplayName("PA-11: an actor does not inherit the lease of an earlier actor with the same name")
  void anActorDoesNotInheritALease() {
    leasedWorker("trainer", LEASE).tell(new Worker.Leave());
    proc.awaitActors();
    proc.worker("trainer");

    proc.timePasses(Duration.ofMinutes(5));
    proc.awaitActors("trainer");
  }

  @Test
  @DisplayName("PA-12, PA-5: an orphan that does not stop is interrupted")
  void anOrphanThatDoesNotStopIsInterrupted() {
    leasedWorker("trainer", SECOND);
    proc.wedge("trainer");

    proc.timePasses(HALF);
    assertThat(proc.actors()).hasSize(1);
    proc.timePasses(TestProc.SETTINGS.stopActorTimeout());

    proc.awaitActors();
    assertThat(proc.failedActors()).isZero();
  }

  @Test
  @DisplayName("PA-12: a keepalive does not cancel the stop of an orphan")
  void aKeepaliveDoesNotCancelAStop() {
    leasedWorker("trainer", SECOND);
    proc.wedge("trainer");
    proc.timePasses(HALF);
    keepAlive("trainer", Optional.empty(), Duration.ofHours(1));
    proc.timePasses(TestProc.SETTINGS.stopActorTimeout());

    proc.awaitActors();
  }

  @Test
  @DisplayName("PA-12, PA-14: an orphan stops normally, and its event contains the reason")
  void anOrphanStopsNormally() {
    TestProbe<ActorSupervisionEvent> supervisor = supervisor();
    leasedWorker("trainer", SECOND);
    proc.timePasses(HALF);

    ActorSupervisionEvent event = supervisor.receiveMessage();
    assertThat(event.actor()).isEqualTo(TestProc.actor("trainer"));
    assertThat(event.cause())
        .isEqualTo(new Cause.Stopped("orphaned, because its owner has not renewed its lease"));
    assertThat(event.isError()).isFalse();
  }

  private void keepAlive(String name, Optional<String> spawnId, Duration expiresAfter) {
    proc.agent.tell(
        new KeepaliveGetState(
            new ResourceName(name), spawnId, expiresAfter, kit.system().ignoreRef()));
  }

  private ActorRef<Worker.Order> leasedWorker(String name, Duration expiresAfter) {
    return leasedWorker(name, expiresAfter, Optional.empty());
  }

  private ActorRef<Worker.Order> leasedWorker(
      String name, Duration expiresAfter, Optional<String> spawnId) {
    TestProbe<GspawnResult> caller = proc.probe(GspawnResult.class);
    proc.agent.tell(
        new Gspawn(
            "worker",
            name,
            proc.codec.encode(new Worker.Params("hello")),
            TestProc.SHAPE,
            Optional.of(expiresAfter),
            spawnId,
            caller.getRef()));
    return TestProc.running(caller);
  }

  private TestProbe<ActorSupervisionEvent> supervisor() {
    proc.close();
    proc = new TestProc(kit, ProcMode.CONFIGURED);
    TestProbe<ActorSupervisionEvent> supervisor = proc.probe(ActorSupervisionEvent.class);
    proc.agent.tell(
        new Configure(
            new Rank(3),
            new ProcAddress("akka://mesh@127.0.0.1:25520/user/forwarder#1"),
            Optional.of(supervisor.getRef()),
            Map.of(),
            true,
            proc.probe(ConfigureReply.class).getRef()));
    return supervisor;
  }
}
