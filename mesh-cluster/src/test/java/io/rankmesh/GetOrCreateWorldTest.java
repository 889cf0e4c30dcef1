package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.rankmesh.admin.Environment.Exec;
import io.rankmesh.admin.Environment.Ready;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.testing.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** An application whose other worlds stop with it, as under {@code mesh run}, on one host. */
class GetOrCreateWorldTest {
  @AutoClose private static LocalMesh local;
  private static Mesh mesh;

  @BeforeAll
  static void start() {
    String job = "\nmesh.client { stop-with-creator = on, labels.job = 7 }";
    local =
        LocalMesh.start(
            1,
            ConfigFactory.parseString(Nodes.QUICK_RETRY + job)
                .withFallback(ConfigFactory.defaultApplication()));
    mesh = local.mesh();
  }

  @Test
  @DisplayName("concurrent callers get the same world")
  void callersShareAWorld() {
    WorldSpec spec = WorldSpec.named("shared").withShape("slot=2").withProcsPerHost(4);
    CompletableFuture<World> first = mesh.getOrCreateWorld(spec);
    CompletableFuture<World> second = mesh.getOrCreateWorld(spec);
    assertThat(get(second).procs()).hasSize(2).isEqualTo(get(first).procs());
    assertThat(
            get(mesh.snapshot(SnapshotFilter.world(spec.id()))).worlds().get(0).labels().entries())
        .isEmpty();

    assertThat(get(mesh.getOrCreateWorld(spec)).procs()).hasSize(2);
    get(mesh.stop(spec.id()));
  }

  @Test
  @DisplayName("a world that differs is an error that lists the differences, and is kept")
  void aDifferentWorldIsAnError() {
    WorldSpec spec = WorldSpec.named("other").withShape("slot=2");
    World world = get(mesh.createWorld(spec));

    assertThatThrownBy(
            () -> get(mesh.getOrCreateWorld(spec.withShape("slot=3").withJvmProcs().withRespawn())))
        .hasMessageContainingAll(
            "world other: it exists, but differs",
            "shape: slot=2, not slot=3",
            "environment: local procs, not JVM procs",
            "recovery: evict, not respawn",
            "it stops with the application that created it");
    assertThat(get(mesh.world(spec.id())).procs()).isEqualTo(world.procs());
    get(world.stop());
  }

  @Test
  @DisplayName("the wait for the world of another application ends, and does not stop it")
  void aWorldThatIsNotLiveIsAwaited() {
    WorldSpec spec = WorldSpec.named("wide").withShape("host=9,slot=1");
    CompletableFuture<World> creator = mesh.getOrCreateWorld(spec);
    Waiting.until(
        "the world", () -> !get(mesh.snapshot(SnapshotFilter.world(spec.id()))).worlds().isEmpty());

    assertThatThrownBy(() -> get(mesh.getOrCreateWorld(spec.withTimeout(Duration.ofMillis(1)))))
        .hasMessageContainingAll("world wide: not live after", "waiting for a host");
    assertThat(creator).isNotDone();
    get(mesh.stop(spec.id()));
  }

  @Test
  @DisplayName("a world whose programs have failed is an error that says how to run them again")
  void aFailedWorldIsAnError() {
    WorldSpec spec = WorldSpec.named("failed").withProgram("sh", "-c", "exit 3");
    World world = get(mesh.getOrCreateWorld(spec));
    get(world.exits());

    assertThatThrownBy(() -> get(mesh.getOrCreateWorld(spec)))
        .hasMessageContainingAll("world failed", "stop it", "exited with code 3")
        .hasMessageNotContaining("withRespawn");
    get(world.stop());
  }

  @Test
  @DisplayName("a world that is being stopped is created again afterwards")
  void aStoppingWorldIsReplaced() {
    WorldSpec spec =
        WorldSpec.named("slow").withProgram("sh", "-c", "trap '' TERM; echo up; sleep 600");
    spec = spec.withEnvironment(((Exec) spec.environment()).withReady(new Ready.Printed("up")));
    World old = get(mesh.getOrCreateWorld(spec));
    mesh.stop(List.of(spec.id()), Duration.ofHours(1));
    WorldSpec next = WorldSpec.named("slow");
    Waiting.untilAsserted(() ->
        assertThatThrownBy(() -> get(mesh.getOrCreateWorld(next.withTimeout(Duration.ofNanos(1)))))
            .hasMessageContaining("is being stopped"));

    CompletableFuture<World> created = mesh.getOrCreateWorld(next);
    get(mesh.stop(List.of(spec.id()), Duration.ZERO));

    assertThat(get(created).procs().get(0).incarnation())
        .isNotEqualTo(old.procs().get(0).incarnation());
    get(get(created).stop());
  }
}
