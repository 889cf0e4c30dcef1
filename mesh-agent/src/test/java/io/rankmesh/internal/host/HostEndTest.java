package io.rankmesh.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ResourceMessage;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The processes of a host when the host's own process ends, for example after SIGTERM. */
class HostEndTest {
  private static final WorldId TRAIN = TestHost.TRAIN;

  private final ActorTestKit kit =
      TestKits.create(
          ConfigFactory.parseString(
                  "akka.coordinated-shutdown.phases.actor-system-terminate.timeout = 1h")
              .withFallback(TestHost.config()));
  private final TestHost host = new TestHost(kit);

  @AfterEach
  void end() {
    kit.shutdownTestKit();
  }

  @Test
  @DisplayName("HA-5: the actors of a proc stop before its host's process ends")
  void letsTheActorsOfAProcStopFirst() {
    var agent = host.probe(ProcMessage.class);
    ProcessHandle process = host.joinedJvm(TRAIN, agent.getRef());

    kit.system().terminate();

    agent.expectMessage(
        new ResourceMessage.StopAll("its host is shutting down", Optional.of(TestHost.LONG)));
    assertThat(process.isAlive()).isTrue();
    assertThat(kit.system().getWhenTerminated().toCompletableFuture()).isNotDone();
    assertThat(host.lease.releases).hasValue(0);
    process.destroyForcibly(); // the proc ends when its actors have stopped
    Waiting.get(kit.system().getWhenTerminated().toCompletableFuture());
    assertThat(host.lease.releases).hasValue(1);
  }

  @Test
  @DisplayName("HA-16: a host stops its LOCAL procs and releases its lease before it leaves")
  void releasesItsLeaseBeforeItLeaves() {
    host.spawn(new Environment.Local(), TRAIN, 0);
    host.joins.receiveMessage();

    assertThat(releasesOnLeaving(CoordinatedShutdown.jvmExitReason())).isOne();
  }

  @Test
  @DisplayName("HA-16: a host does not release its lease while an abandoned actor is running")
  void keepsItsLeaseForAnAbandonedActor() {
    host.spawn(new Environment.Local(), TRAIN, 0);
    var proc = host.joins.receiveMessage();
    host.blockedActors.spawn(kit, proc.agent());
    proc.agent()
        .tell(
            new ProcMessage.Stop(
                TestHost.EPOCH,
                proc.incarnation(),
                Duration.ZERO,
                "a test",
                kit.system().ignoreRef()));
    host.exits.receiveMessage();

    assertThat(releasesOnLeaving(CoordinatedShutdown.jvmExitReason())).isZero();
  }

  @Test
  @DisplayName("HA-16: a downed host does not release its lease")
  void aDownedHostReleasesNothing() {
    host.running(TestHost.sleep(), TRAIN);

    releasesOnLeaving(CoordinatedShutdown.clusterDowningReason());

    Waiting.get(kit.system().getWhenTerminated());
    assertThat(host.lease.releases).hasValue(0);
  }

  /** Shuts down, and returns the number of releases when the node would leave the cluster. */
  private int releasesOnLeaving(CoordinatedShutdown.Reason reason) {
    CompletableFuture<Integer> releases = new CompletableFuture<>();
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(kit.system());
    shutdown.addTask(
        CoordinatedShutdown.PhaseClusterLeave(),
        "count",
        () -> {
          releases.complete(host.lease.releases.get());
          host.blockedActors.release();
          return CompletableFuture.completedFuture(Done.getInstance());
        });
    shutdown.runAll(reason);
    return Waiting.get(releases);
  }

  @Test
  @DisplayName("HA-5: a program can finish its work after SIGTERM before its host's process ends")
  void letsAProgramFinishItsWork(@TempDir Path directory) {
    Path work = directory.resolve("work");
    String script = "sleep 600 & trap 'sleep 0.1; echo saved >" + work + "' TERM; echo up; wait";
    host.spawn(TestHost.sh(script), TRAIN, 0);
    host.lines.expectMessage(new TestHost.Line(TRAIN.proc(0), Stream.STDOUT, "up"));

    kit.system().terminate();

    Waiting.get(kit.system().getWhenTerminated().toCompletableFuture());
    assertThat(work).hasContent("saved");
  }

  @Test
  @Tag("slow")
  @DisplayName(
      "HA-5: the shutdown timeout of an application shortens the grace period of its procs")
  void killsItsProcsWithinTheTimeoutOfTheApplication() {
    ActorTestKit application =
        TestKits.create(
            ConfigFactory.parseString(
                    "akka.coordinated-shutdown.phases { before-cluster-shutdown.timeout = 1s, cluster-sharding-shutdown-region.timeout = 1s, cluster-leave.timeout = 1h }")
                .withFallback(TestHost.config()));
    CompletableFuture<Done> left = new CompletableFuture<>();
    CoordinatedShutdown.get(application.system())
        .addTask(CoordinatedShutdown.PhaseClusterLeave(), "leave", () -> left);
    try (TestHost embedded = new TestHost(application)) {
      embedded.spawn(TestHost.sh("trap '' TERM; echo up; exec sleep 600"), TRAIN, 0);
      embedded.lines.receiveMessage();

      application.system().terminate();

      assertThat(embedded.exits.receiveMessage().exit().outcome())
          .isEqualTo(new Outcome.HostShutDown(TestHost.NODE, 137));
    } finally {
      left.complete(Done.getInstance());
      application.shutdownTestKit();
    }
  }

  @Test
  @DisplayName("a host that shuts down names itself as the cause of its procs' exits")
  void namesItselfAsTheCause() {
    host.running(TestHost.sleep(), TRAIN);
    CompletableFuture<Done> left = new CompletableFuture<>(); // the probes end with the system
    CoordinatedShutdown.get(kit.system())
        .addTask(CoordinatedShutdown.PhaseClusterLeave(), "leave", () -> left);

    kit.system().terminate();

    assertThat(host.exits.receiveMessage().exit().outcome())
        .isEqualTo(new Outcome.HostShutDown(TestHost.NODE, 143));
    left.complete(Done.getInstance());
  }

  @Test
  @DisplayName("HA-16: an exiting host starts no rank, because it is about to release its lease")
  void startsNothingWhileItExits() {
    var agent = host.probe(ProcMessage.class);
    ProcessHandle process = host.joinedJvm(TRAIN, agent.getRef());
    kit.system().terminate();
    agent.expectMessageClass(ResourceMessage.StopAll.class);

    var reply =
        host.requestSpawn(
            TestHost.EPOCH, new Environment.Local(), List.of(TestHost.proc(TRAIN, 1)));
    List<ProcIncarnation> running = host.procs();
    host.stopWorld(TRAIN, Duration.ZERO); // a rank that did start would hold up the exit
    process.destroyForcibly();

    assertThat(running).containsExactly(TestHost.proc(TRAIN, 0));
    reply.expectNoMessage(Duration.ZERO);
  }
}
