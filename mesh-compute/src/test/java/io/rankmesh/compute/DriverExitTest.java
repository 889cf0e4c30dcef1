package io.rankmesh.compute;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.World;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The ranks run in this JVM, so they share the static fields with the test. */
@MeshTest
@Tag("slow")
class DriverExitTest {
  private static final String SHORT_TIMEOUT = "mesh.client.owner-timeout = 600ms\n";
  private static final Queue<String> EVENTS = new ConcurrentLinkedQueue<>();

  private TestMesh mesh;
  private World world;

  @BeforeEach
  void createWorld(TestMesh shared) {
    mesh = shared;
    world = mesh.world("slot=1");
    EVENTS.clear();
  }

  private static RankLocal<AutoCloseable> resource(String name) {
    return RankLocal.of(rank -> () -> EVENTS.add("closed " + name));
  }

  private static int block(String name) {
    EVENTS.add("began " + name);
    try {
      new CountDownLatch(1).await();
    } catch (InterruptedException e) {
      EVENTS.add("interrupted " + name);
    }
    return 0;
  }

  @Test
  @DisplayName("CO-24: a driver that exits ends its calls and its values, but not those of others")
  void freesEverythingAtAnExit() {
    RankLocal<AutoCloseable> ofOther = resource("other");
    get(Compute.on(world).execute(ofOther::get));
    try (Driver driver = Driver.attach(mesh, world.id(), "mesh.client.owner-timeout = 1h")) {
      Compute compute = Compute.on(driver.world());
      RankLocal<AutoCloseable> own = resource("own");
      compute.execute(rank -> List.of(own.get(rank), block("job")));
      Stream<Integer> results = compute.map(Stream.of(1), (rank, item) -> block("map"));
      CompletableFuture.supplyAsync(results::toList, task -> new Thread(task).start());
      Waiting.until("the calls", () -> EVENTS.size() == 2);
      EVENTS.clear();
    }

    Waiting.untilAsserted(() ->
        assertThat(EVENTS)
            .containsExactlyInAnyOrder("interrupted job", "interrupted map", "closed own"));
    get(Compute.on(world).execute(ofOther::remove));
  }

  @Test
  @DisplayName(
      "CO-24: the values of a driver that has crashed are closed after the session timeout")
  void freesValuesAfterACrash() {
    String crashes = "akka.coordinated-shutdown.phases.before-cluster-shutdown.enabled = off";
    RankLocal<AutoCloseable> own = resource("own");
    try (Driver driver = Driver.attach(mesh, world.id(), SHORT_TIMEOUT + crashes)) {
      get(Compute.on(driver.world()).execute(own::get));
    }

    Waiting.until("the close", () -> EVENTS.contains("closed own"));
    Reference.reachabilityFence(own);
  }

  @Test
  @DisplayName("CO-24: a value is closed when its driver no longer has the key")
  void freesUnreachableValues() {
    try (Driver driver = Driver.attach(mesh, world.id(), "mesh.client.owner-timeout = 6s")) {
      RankLocal<AutoCloseable> kept = resource("kept");
      get(Compute.on(driver.world()).execute(kept::get));
      get(Compute.on(driver.world()).execute(resource("dropped")::get));

      Waiting.until(
          "the close",
          () -> {
            System.gc();
            return !EVENTS.isEmpty();
          });
      assertThat(EVENTS).containsExactly("closed dropped");
      Reference.reachabilityFence(kept);
    }
  }

  @Test
  @DisplayName(
      "CO-23: a driver that returns after the session timeout is told that its values are lost")
  void refusesAValueThatHasExpired() {
    String suspendable =
        """
        mesh.default-dispatcher {
          executor = thread-pool-executor
          thread-pool-executor.fixed-pool-size = 1
        }
        """;
    try (Driver driver = Driver.attach(mesh, world.id(), SHORT_TIMEOUT + suspendable)) {
      Compute compute = Compute.on(driver.world());
      RankLocal<AutoCloseable> own = resource("own");
      get(compute.execute(own::get));
      get(
          CompletableFuture.runAsync(
              () -> Waiting.until("the close", () -> EVENTS.contains("closed own")),
              MeshProps.executor(driver.system())));

      assertThat(Failures.failureOf(compute.execute(own::get))).hasMessageContaining("was silent");
      get(compute.execute(own::remove));
      get(compute.execute(own::get));
    }
  }
}
