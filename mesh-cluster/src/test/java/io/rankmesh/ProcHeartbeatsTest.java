package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The heartbeats of real JVM procs. */
@Tag("faults")
class ProcHeartbeatsTest {
  private static final Config DETECTION =
      ConfigFactory.parseString(
          """
          akka.cluster.failure-detector.acceptable-heartbeat-pause = 5s
          akka.cluster.split-brain-resolver.stable-after = 5s
          mesh.tolerated-silence = 10s
          """);

  private static final int BLOCKED = 0;
  private static final int FLOODING = 1;
  private static final int PAUSED = 2;

  /** The time until the paused proc is killed is the time that the other procs must survive. */
  @Test
  @DisplayName(
      "a paused proc is killed; procs whose actors block all threads or flood their host"
          + " stay reachable")
  void onlyThePausedProcIsLost() throws Exception {
    try (LocalMesh local = LocalMesh.start(1, DETECTION)) {
      Set<Integer> lost = ConcurrentHashMap.newKeySet();
      get(
          local
              .mesh()
              .events(
                  SnapshotFilter.all(),
                  event -> {
                    if (event instanceof WorldEvent.ProcLost loss) {
                      lost.add(loss.proc().rank().value());
                    }
                  }));
      World world =
          get(local.mesh().createWorld(WorldSpec.named("hogs").withShape("slot=3").withJvmProcs()));
      ActorMesh<Hog.Command> hogs =
          get(world.spawn("hog", Hog.TYPE, new Hog.Params(), Ownership.continueOnFailure()));
      ProcessHandle paused = ProcessHandle.of(world.procs().get(PAUSED).pid()).orElseThrow();

      blockThreads(local, hogs.at(BLOCKED));
      floodTheHost(local, hogs.at(FLOODING));
      assertThat(new ProcessBuilder("kill", "-STOP", "" + paused.pid()).start().waitFor()).isZero();

      get(paused.onExit());
      Waiting.until("the report of the paused proc", () -> lost.contains(PAUSED));
      assertThat(lost).containsExactly(PAUSED);
      get(local.mesh().stop(List.of(world.id()), Duration.ofMillis(1)));
    }
  }

  private static void blockThreads(LocalMesh local, ActorMesh<Hog.Command> hog) {
    TestProbe<String> blocking = TestProbe.create(String.class, local.system());
    hog.cast(new Hog.BlockThreads(blocking.getRef()));
    blocking.receiveMessage(Waiting.LIMIT);
  }

  private static void floodTheHost(LocalMesh local, ActorMesh<Hog.Command> hog) {
    CompletableFuture<String> flooding = new CompletableFuture<>();
    ActorRef<String> sink =
        local
            .system()
            .systemActorOf(
                Behaviors.<String>receiveMessage(message -> {
                  flooding.complete(message);
                  return Behaviors.same();
                }),
                "sink",
                Props.empty());
    hog.cast(new Hog.Flood(sink));
    get(flooding);
  }
}
