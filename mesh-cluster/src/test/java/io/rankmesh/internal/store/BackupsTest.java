package io.rankmesh.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import io.rankmesh.MeshAdmin;
import io.rankmesh.internal.membership.MeshVersion;
import io.rankmesh.internal.protocol.StoredData;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.store.core.Restoration;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.testing.SyncedFiles;
import io.rankmesh.testing.TestKits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of sample records, without a mesh. */
class BackupsTest {
  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = TestKits.create();

  @TempDir private Path directory;

  @Test
  @DisplayName(
      "SA-27: a backup is on disk before it replaces the old one, and then the rename is too")
  void syncsBeforeAndAfterTheRename() throws Throwable {
    assertThat(SyncedFiles.in(directory, () -> backUp(List.of()))).hasSize(2).endsWith(directory);
  }

  @Test
  @DisplayName(
      "SA-27: a restore keeps unconfirmed stops, omits worlds without their code, and takes its epoch from the clock")
  void restoresAnOutdatedSource() throws IOException {
    WorldRecord stopped = Restoration.leftOut(Records.world("stopped", 2), Instant.EPOCH);
    Path backup = backUp(List.of(stopped, Records.waitingForHosts("shipped")));
    Path store = directory.resolve("store");
    Epoch yesterday = new Epoch(Instant.now().minus(Duration.ofDays(1)).toEpochMilli());

    MeshAdmin.Restored restored = Backups.restore(backup, store, 1);

    assertAll(
        () -> assertThat(restored.hosts()).hasSize(2),
        () -> assertThat(restored.leftOut().get("shipped")).contains("library-0.jar"),
        () -> assertThat(termOf(store).epoch()).isGreaterThan(yesterday));
  }

  @Test
  @DisplayName(
      "SA-27: a restored store is on disk, and has a newer epoch even if the clock is behind")
  void restoresASourceFromTheFuture() throws Throwable {
    Epoch tomorrow = new Epoch(Instant.now().plus(Duration.ofDays(1)).toEpochMilli());
    Path backup = directory.resolve("backup");
    Path store = directory.resolve("store");
    new Backups(KIT.system()).write(backup, "mesh", tomorrow, List.of(), List.of());

    List<Path> synced = SyncedFiles.in(store, () -> Backups.restore(backup, store, 1));

    assertAll(
        () -> assertThat(synced).endsWith(store),
        () -> assertThat(termOf(store).epoch()).isGreaterThan(tomorrow));
  }

  @Test
  @DisplayName("SA-19: a restore refuses an even number of nodes, and writes nothing")
  void refusesAnEvenNumber() throws IOException {
    Path backup = backUp(List.of());
    Path store = directory.resolve("store");

    assertThatThrownBy(() -> Backups.restore(backup, store, 2)).hasMessageContaining("2 is even");
    assertThat(store).doesNotExist();
  }

  private Path backUp(List<WorldRecord> worlds) throws IOException {
    Path file = directory.resolve("backup");
    new Backups(KIT.system()).write(file, "mesh", new Epoch(8), worlds, List.of());
    return file;
  }

  private static StoredData.Term termOf(Path store) throws IOException {
    var files =
        StoreDirectory.read(
            store, List.of("mesh-term"), MeshVersion.of(KIT.system().settings().config()));
    return (StoredData.Term) DiskStore.load(KIT.system(), store, files).get(0);
  }
}
