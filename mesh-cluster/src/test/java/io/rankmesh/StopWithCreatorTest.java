package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.testing.Waiting;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Worlds that end with the application outside the cluster that has created them. */
class StopWithCreatorTest {
  @AutoClose private final Outside outside = new Outside();

  @Test
  @DisplayName("SA-3: the whole mesh stops when the creator of an essential world shuts down")
  void theMeshStopsWithTheCreatorOfAnEssentialWorld() {
    try (LocalMesh local = LocalMesh.start()) {
      ActorSystem<Void> driver = outside.client("remote");
      Mesh mesh = get(Mesh.attach(driver, List.of(local.mesh().address())));
      WorldSpec essential =
          WorldSpec.named("driven")
              .withImportance(WorldSpec.Importance.ESSENTIAL)
              .withStopOnCreatorExit();
      get(mesh.requestWorld(essential));

      CoordinatedShutdown.get(driver).runAll(CoordinatedShutdown.unknownReason());

      get(local.mesh().whenTerminated());
    }
  }

  @Test
  @Tag("faults")
  @DisplayName(
      "SA-3, SA-19: after a takeover, a world stops with its lost creator, others continue")
  void aWorldEndsWithItsLostCreatorAfterATakeover(@TempDir Path stores) {
    try (Nodes nodes = new Nodes("mesh.system.subscription-timeout = 25s")) {
      ActorSystem<Void> first = nodes.voter(stores);
      ActorSystem<Void> host = nodes.node(MeshRoles.HOST);
      Nodes.join(first, nodes.voter(stores), nodes.voter(stores), host);
      ActorSystem<Void> lost = driver(host, "lost");
      driver(host, "running");

      lost.terminate(); // sends nothing
      Nodes.leave(first);

      Waiting.untilAsserted(() ->
          assertThat(get(Mesh.get(host).snapshot(SnapshotFilter.all())).worlds())
              .extracting(world -> world.world().name())
              .containsExactly("running"));
    }
  }

  @Test
  @Tag("faults")
  @DisplayName(
      "SA-3: a rerun waits for the world of a dead creator, but not for that of a live one")
  void aRerunWaitsForTheWorldOfItsPredecessor() {
    try (LocalMesh local =
        LocalMesh.start(
            1,
            ConfigFactory.parseString("mesh.system.subscription-timeout = 10s")
                .withFallback(ConfigFactory.defaultApplication()))) {
      ActorSystem<Void> first = driver(local.system(), "job");
      WorldSpec same = WorldSpec.named("job");
      assertThatThrownBy(() -> get(local.mesh().createWorld(same)))
          .hasMessageContaining("already exists");

      first.terminate(); // sends nothing
      get(first.getWhenTerminated());

      assertThat(get(local.mesh().createWorld(same)).procs()).hasSize(1);
    }
  }

  /** Starts an application that creates a world and ends with it. */
  private ActorSystem<Void> driver(ActorSystem<?> contact, String world) {
    ActorSystem<Void> driver =
        outside.client("remote", "mesh.client.advanced.subscription-renewal = 200ms");
    Mesh mesh = get(Mesh.attach(driver, List.of(contact.address().toString())));
    get(mesh.createWorld(WorldSpec.named(world).withStopOnCreatorExit()));
    return driver;
  }
}
