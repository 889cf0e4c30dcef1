package io.rankmesh.compute;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.Ownership;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The application occupies threads until the end of each test (SY-12). */
@MeshTest(hosts = 2)
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BusyApplicationTest {
  private static final ActorType<String, String> FRAGILE =
      ActorType.of(
          "fragile",
          String.class,
          String.class,
          (spawn, params) ->
              Behaviors.receiveMessage(
                  text -> {
                    if (text.equals("fail")) {
                      throw new IllegalStateException(text);
                    }
                    return Behaviors.same();
                  }));

  private final Semaphore end = new Semaphore(0);
  private final AtomicInteger blocked = new AtomicInteger();

  @AfterEach
  void releaseThreads() {
    end.release(1_000_000);
  }

  @Test
  void theMeshWorksWhileTheCommonPoolIsOccupied(TestMesh mesh) {
    int threads = ForkJoinPool.getCommonPoolParallelism();
    for (int task = 0; task < 1000; task++) {
      ForkJoinPool.commonPool().execute(this::block);
    }
    awaitBlocked(threads);

    works(mesh, mesh.world("slot=2"));
  }

  @Test
  void theMeshWorksWhileCallbacksOfFuturesBlock(TestMesh mesh) {
    World world = mesh.world("slot=2");
    World program = mesh.world(WorldSpec.named("long").withProgram("sleep", "1000"));
    int callbacks = 300; // more than a dispatcher adds threads for
    for (int callback = 0; callback < callbacks; callback++) {
      program.exits().thenRun(this::block);
    }
    mesh.kill(program, 0);
    awaitBlocked(callbacks);

    works(mesh, world);
  }

  @Test
  void aMemberRestartsWhileItsListenerBlocks(TestMesh mesh) {
    Ownership ownership = Ownership.restartOnFailure().withFailureListener(failure -> block());
    ActorMesh<String> member = get(mesh.world("slot=1").spawn("fragile", FRAGILE, "", ownership));
    member.cast("fail");
    awaitBlocked(1);

    Waiting.until(
        "the restart",
        () -> get(member.deliver("ping").handle((done, failure) -> failure == null)));
  }

  static Stream<Consumer<ActorMesh<String>>> sends() {
    return Stream.of(
        actors -> actors.cast("ping"),
        actors -> actors.deliver("ping"),
        actors -> actors.scatter(index -> "ping"),
        actors -> actors.deliverEach(index -> "ping"));
  }

  @ParameterizedTest
  @MethodSource("sends")
  void theMeshWorksWhileAReturnHandlerBlocks(Consumer<ActorMesh<String>> send, TestMesh mesh) {
    World world = mesh.world("host=2,slot=1");
    // On the sender's own node, the cast itself would call the handler.
    int remote =
        IntStream.of(0, 1)
            .filter(rank -> !world.procs().get(rank).node().equals(mesh.mesh().address()))
            .findFirst()
            .orElseThrow();
    send.accept(
        world.actors("missing", String.class).at(remote).withReturnHandler(returned -> block()));
    awaitBlocked(1);

    works(mesh, world);
  }

  private static void works(TestMesh mesh, World world) {
    World program =
        get(mesh.mesh().createWorld(WorldSpec.named("short-" + world.id()).withProgram("true")));
    assertThat(get(program.exits()).values()).allMatch(ProcExit::isClean);
    assertThat(get(Compute.on(world).run(rank -> rank.allReduce(1, Op.SUM))).values())
        .containsOnly(2);
    get(mesh.mesh().admin().inspect(SnapshotFilter.all()));
    get(program.stop());
  }

  private void block() {
    blocked.incrementAndGet();
    end.acquireUninterruptibly();
  }

  private void awaitBlocked(int threads) {
    Waiting.until("blocked threads", () -> blocked.get() >= threads);
  }
}
