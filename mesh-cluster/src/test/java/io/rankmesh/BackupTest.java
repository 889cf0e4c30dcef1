package io.rankmesh;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores the backup and the store of a mesh that keeps running. */
class BackupTest {
  private static final WorldId SERVICE = new WorldId("service");
  private static final WorldId SHIPPED = new WorldId("shipped");

  @TempDir private static Path original;
  private static Nodes production;
  private static Mesh mesh;
  private static Path backup;

  @TempDir private Path directory;

  @BeforeAll
  static void backUp() throws IOException {
    production = nodes(original.resolve("store"));
    ActorSystem<Void> control = production.control();
    Nodes.join(control, production.host("hostservice[0]"));
    mesh = Mesh.get(control);
    Path classes = Files.createDirectory(original.resolve("classes"));
    Files.writeString(classes.resolve("code.txt"), "the code of the world");
    get(mesh.createWorld(WorldSpec.named("service").withShape("slot=2").withRespawn()));
    get(mesh.requestWorld(WorldSpec.named("shipped").withJvmProcs().withCode(classes)));
    get(mesh.requestWorld(WorldSpec.named("job").withShape("slot=1").withStopOnCreatorExit()));
    backup = original.resolve("backup");
    assertThat(get(mesh.admin().backup(backup))).hasSize(3);
  }

  @AfterAll
  static void stop() {
    production.close();
  }

  private static Nodes nodes(Path store) {
    return new Nodes(
        """
        mesh.store.directory = "%s"
        mesh.code.cache-directory = "%s"
        mesh.system.advanced.takeover-timeout = 100ms
        """
            .formatted(store, original.resolve("cache")));
  }

  @Test
  @DisplayName("SA-27: a backup is private, and has the same worlds and code as the store")
  void aBackupEqualsTheStore() throws IOException {
    assertThat(Files.getPosixFilePermissions(backup))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));

    for (Path source : List.of(backup, original.resolve("store"))) {
      Path store = directory.resolve(source.getFileName());
      MeshAdmin.Restored restored = MeshAdmin.restore(source, store, 3);

      assertThat(restored.worlds()).containsExactly(SERVICE, SHIPPED);
      assertThat(restored.leftOut()).containsOnlyKeys("job");
      assertThat(restored.hosts()).hasSize(1);
      assertThat(PrivateDirectory.isPrivate(store)).isTrue();
      assertThat(store.resolve("code/0")).isDirectoryContaining("glob:**.jar");
    }
  }

  @Test
  @DisplayName("SA-27: a restored mesh has new ids, and its stop does not reach the old hosts")
  void aTrialLeavesItsOriginalAlone() {
    SystemSnapshot before = get(mesh.snapshot(SnapshotFilter.all()));
    MeshAdmin.Restored restored = MeshAdmin.restore(backup, directory, 1);
    try (Nodes trial = nodes(directory)) {
      ActorSystem<Void> control = trial.control();
      Nodes.join(control);
      Mesh copy = Mesh.get(control);

      SystemSnapshot after = get(copy.snapshot(SnapshotFilter.all()));
      assertThat(after.executionId()).isEqualTo(restored.mesh()).isNotEqualTo(before.executionId());
      assertThat(after.worlds()).extracting(WorldSnapshot::world).containsExactly(SERVICE, SHIPPED);
      assertThat(after.worlds())
          .extracting(WorldSnapshot::uid)
          .doesNotContainAnyElementsOf(before.worlds().stream().map(WorldSnapshot::uid).toList());

      var _ = copy.admin().shutdown(); // waits for the old host
      Waiting.until(
          "the stop",
          () ->
              get(copy.snapshot(SnapshotFilter.all())).worlds().stream()
                  .allMatch(WorldSnapshot::isStopping));
    }

    // A host that had received the stop would ignore the lower epoch of its own control plane.

    assertThat(get(mesh.admin().restart(SliceName.all(SERVICE)))).hasSize(2);
  }

  @Test
  @DisplayName("SA-27: a node with another number of nodes than its store does not start")
  void theNumberOfNodesIsFixed() {
    MeshAdmin.restore(backup, directory, 3);

    try (Nodes sole = nodes(directory)) {
      assertThatThrownBy(sole::control).hasMessageContainingAll("--nodes 3", "mesh restore");
    }
  }

  @Test
  @DisplayName("SA-27: a restore overwrites nothing, and refuses a source that it can't use")
  void mistakesLoseNothing() throws IOException {
    byte[] bytes = Files.readAllBytes(backup);
    Path store = directory.resolve("store");
    Map<Path, String> sources =
        Map.of(
            Files.write(directory.resolve("truncated"), Arrays.copyOf(bytes, bytes.length / 2)),
                "damaged",
            Files.createDirectory(directory.resolve("empty")), "does not have the state",
            directory.resolve("missing"), "does not exist");

    sources.forEach((source, why) ->
        assertThatThrownBy(() -> MeshAdmin.restore(source, store, 1))
            .isInstanceOf(MeshException.class)
            .hasMessageContainingAll(source.toString(), why));
    assertThat(store).doesNotExist();
    assertThatThrownBy(() -> MeshAdmin.restore(backup, original.resolve("store"), 1))
        .hasMessageContaining("is not empty");
  }
}
