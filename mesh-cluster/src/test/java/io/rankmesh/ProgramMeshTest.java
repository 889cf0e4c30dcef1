package io.rankmesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import akka.Done;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Greeter.Greet;
import io.rankmesh.Greeter.Greeting;
import io.rankmesh.Greeter.Params;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link Mesh#connect}, with actor types that are not registered. */
class ProgramMeshTest {
  @Test
  @Tag("slow")
  void aProgramWithoutSeedNodesRunsItsOwnMeshWithTheHostsThatItNeeds() {
    try (Mesh mesh = Mesh.connect()) {
      World world =
          Waiting.get(mesh.createWorld(WorldSpec.named("own").withShape("host=3,slot=2")));

      assertThat(greetings(world)).contains("Hello Ann from host=2,slot=1").hasSize(6);
      assertThat(Waiting.get(mesh.snapshot(SnapshotFilter.all())).nodes().orElseThrow()).hasSize(3);
    }
  }

  @Test
  @Tag("slow")
  void aProgramWithSeedNodesUsesTheirMeshAndLeavesItRunning() {
    try (LocalMesh running = LocalMesh.start()) {
      try (Mesh mesh = ProgramMesh.connect(seed(running.mesh().address()))) {
        World world = Waiting.get(mesh.createWorld(WorldSpec.named("theirs").withShape("slot=2")));
        assertThat(greetings(world)).hasSize(2);
      }
      assertThat(Waiting.get(running.mesh().world(new WorldId("theirs"))).shape().size())
          .isEqualTo(2);
    }
  }

  @Test
  @Tag("faults")
  @DisplayName("closing the mesh waits for a large cast before it stops the program's world")
  void closingWaitsForALargeCast() {
    Queue<Undeliverable> returned = new ConcurrentLinkedQueue<>();
    try (LocalMesh running = LocalMesh.start();
        Mesh mesh = ProgramMesh.connect(seed(running.mesh().address()))) {
      World world =
          Waiting.get(
              mesh.createWorld(WorldSpec.named("own").withShape("slot=1").withStopOnCreatorExit()));
      ActorMesh<Store.Message> stores = Waiting.get(world.spawn("store", Store.TYPE, "open"));
      stores = stores.withReturnHandler(returned::add);
      stores.cast(new Store.Chunk(1, new byte[30_000_000]));
    }

    assertThat(returned).isEmpty();
  }

  @Test
  @Tag("slow")
  void closingWaitsForTheReturnHandler() {
    AtomicInteger returned = new AtomicInteger();
    try (LocalMesh running = LocalMesh.start()) {
      try (Mesh mesh = ProgramMesh.connect(seed(running.mesh().address()))) {
        World world = Waiting.get(mesh.createWorld(WorldSpec.named("own").withShape("slot=1")));
        CompletableFuture<Done> terminated = Background.fromAkka(mesh.system().getWhenTerminated());
        ActorMesh<String> missing =
            world
                .actors("missing", String.class)
                .withReturnHandler(message -> {
                  terminated.join();
                  running.mesh().stop(world.id()).join(); // outlasts the rest of close
                  returned.incrementAndGet();
                });
        missing.cast("ping");
      }

      assertThat(returned).hasValue(1);
    }
  }

  @Test
  void aProgramWhoseSeedNodesDoNotAnswerFails() {
    Config quick = ConfigFactory.parseMap(Map.of("mesh.client.attach-timeout", "100ms"));
    assertThatExceptionOfType(MeshException.class)
        .isThrownBy(() -> ProgramMesh.connect(quick.withFallback(seed("akka://mesh@127.0.0.1:1"))));
  }

  private static List<String> greetings(World world) {
    ActorMesh<Greet> greeters =
        Waiting.get(world.spawn("greeter", Greeter.TYPE, new Params("Hello")));
    return Waiting.get(greeters.ask(Greeting.class, to -> new Greet("Ann", to)).gather())
        .valuesOrThrow()
        .values()
        .stream()
        .map(Greeting::text)
        .toList();
  }

  private static Config seed(String address) {
    return ConfigFactory.parseMap(Map.of("akka.cluster.seed-nodes", List.of(address)))
        .withFallback(ConfigFactory.defaultApplication());
  }
}
