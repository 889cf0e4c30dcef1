package io.rankmesh.it;

import static io.rankmesh.it.PublicMethods.name;
import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.OwnedActorMesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.compute.AsyncCommunicator;
import io.rankmesh.compute.Compute;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.it.ApplicationThreadsTest.Ping;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.TestMesh;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How the futures of all modules end with their ActorSystem. */
class TerminatedFuturesTest {
  private static final Semaphore NEVER = new Semaphore(0);

  private final CompletableFuture<SpawnContext> member = new CompletableFuture<>();
  private final ActorType<Ping, String> silent =
      ActorType.of(
          "silent",
          Ping.class,
          String.class,
          (spawn, params) -> {
            member.complete(spawn);
            return Behaviors.ignore();
          });

  private TestMesh testMesh;
  private Mesh mesh;
  private World world;

  private void start(String settings) {
    testMesh = TestMesh.start(1, settings, silent);
    mesh = testMesh.mesh();
    world = testMesh.world("slot=2");
  }

  @AfterEach
  void stop() {
    testMesh.close();
  }

  /** A method can only pass this test if it leaves its future to Lifetime. */
  @TestFactory
  @DisplayName("SY-14: each method fails in the same way after the ActorSystem has terminated")
  Stream<DynamicTest> eachMethodFailsInTheSameWay(@TempDir Path directory) {
    start("");
    World program = testMesh.world(WorldSpec.named("sleep").withProgram("sleep", "1000"));
    OwnedActorMesh<Ping> single = get(world.at(0).spawn("single", silent, ""));
    PublicMethods methods = new PublicMethods(mesh, world, program, single, get(member), directory);
    terminate();

    return PublicMethods.withFutures()
        // Akka runs no stream any more. OwnTerminationTest has a sink that was running.
        .filter(method -> !name(method).equals("ActorMesh.sink"))
        .map(method -> dynamicTest(name(method), () -> check(method, methods.call(method))));
  }

  private static void check(Method method, CompletionStage<?> future) {
    if (name(method).endsWith("Subscription.whenTerminated")) {
      get(name(method), future);
    } else {
      assertTerminated(name(method), future);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @DisplayName("SY-14: a running job or map fails in the same way, and blames no rank")
  void aRunningJobOrMapFailsInTheSameWay(boolean isCoordinated) {
    start("akka.coordinated-shutdown.run-by-actor-system-terminate = " + isCoordinated);
    CompletableFuture<?> job = Compute.on(world.at(0)).execute(rank -> NEVER.acquire());
    CompletableFuture<?> map = consume(Compute.on(world.at(1)));
    Waiting.until("the job and the task", () -> NEVER.getQueueLength() == 2);

    terminate();

    assertTerminated("the job", job);
    assertTerminated("the map", map);
    assertTerminated("a later map", consume(Compute.on(world)));
  }

  @Test
  @DisplayName("SY-14: the first map fails in the same way after the ActorSystem has terminated")
  void aFirstMapFailsInTheSameWay() {
    start("");

    terminate();

    assertTerminated("the map", consume(Compute.on(world)));
  }

  @Test
  void aCollectiveEndsWithItsActor() {
    start("");
    get(world.spawn("both", silent, ""));
    CompletableFuture<?> barrier =
        AsyncCommunicator.open(mesh.system(), get(member), "alone").barrier();

    terminate();

    assertThat(barrier).failsWithin(Waiting.LIMIT).withThrowableOfType(ExecutionException.class);
  }

  private static CompletableFuture<?> consume(Compute compute) {
    return CompletableFuture.supplyAsync(
        () ->
            compute
                .tryMap(
                    Stream.of(1),
                    (rank, item) -> {
                      NEVER.acquire();
                      return item;
                    })
                .toList(),
        Background.OWN_THREAD);
  }

  private void terminate() {
    mesh.system().terminate();
    get(mesh.system().getWhenTerminated());
  }

  private static void assertTerminated(String what, CompletionStage<?> future) {
    assertThatThrownBy(() -> get(what, future), what)
        .isInstanceOfSatisfying(
            MeshException.class,
            failure ->
                assertThat(failure.isSystemTerminated()).as("%s: %s", what, failure).isTrue())
        .hasMessageMatching("system: the ActorSystem .* was terminated")
        .hasNoCause();
  }
}
