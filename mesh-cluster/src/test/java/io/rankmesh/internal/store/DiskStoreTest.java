package io.rankmesh.internal.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.rankmesh.MeshException;
import io.rankmesh.internal.membership.MeshVersion;
import io.rankmesh.internal.protocol.StoredData.Bucket;
import io.rankmesh.testing.TestKits;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskStoreTest {
  private static final MeshVersion VERSION = new MeshVersion("0.2.0", 1);

  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = TestKits.create();

  @TempDir private Path path;

  @Test
  @DisplayName("SA-19: a node confirms writes again after an unchecked exception")
  void survivesAnUncheckedException() {
    AtomicBoolean hasFailed = new AtomicBoolean();
    StoreDirectory.Disk failsOnce =
        new StoreDirectory.Disk() {
          @Override
          public void force(Path directory) {
            if (!hasFailed.getAndSet(true)) {
              throw new UncheckedIOException(new IOException("once"));
            }
          }
        };
    try (StoreDirectory directory =
        StoreDirectory.open(path, DiskStore.FILES, VERSION, failsOnce)) {
      store(directory, bucket("id", 0));

      assertThat(hasFailed).isTrue();
      assertThat(DiskStore.load(KIT.system(), path, directory.values()))
          .containsExactly(bucket("id", 0));
    }
  }

  @Test
  @DisplayName("SA-19: a node does not start with the files of two meshes")
  void aMixOfMeshesIsRefused() {
    try (StoreDirectory directory = StoreDirectory.open(path, DiskStore.FILES, VERSION)) {
      store(directory, bucket("one", 0), bucket("other", 1));

      assertThatThrownBy(() -> DiskStore.load(KIT.system(), path, directory.values()))
          .isInstanceOf(MeshException.class)
          .hasMessageContainingAll(path.toString(), "one", "other");
    }
  }

  @Test
  @DisplayName("SA-19: a node does not start with a file that it can't read")
  void anUnreadableFileIsRefused() {
    try (StoreDirectory directory = StoreDirectory.open(path, DiskStore.FILES, VERSION)) {
      directory.put("mesh-term", new byte[] {1, 2, 3});

      assertThatThrownBy(() -> DiskStore.load(KIT.system(), path, directory.values()))
          .isInstanceOf(MeshException.class)
          .hasMessageStartingWith("store " + path.resolve("mesh-term") + ": this version can't");
    }
  }

  @Test
  @DisplayName("SA-19: a node retries a failed write, and confirms a write only after its sync")
  void confirmsOnlyWhatIsOnDisk() {
    TestProbe<String> steps = KIT.createTestProbe();
    AtomicBoolean isFull = new AtomicBoolean(true);
    StoreDirectory.Disk fullOnce =
        new StoreDirectory.Disk() {
          @Override
          public void force(Path directory) throws IOException {
            if (isFull.getAndSet(false)) {
              throw new IOException("no space");
            }
            steps.ref().tell("synced");
          }
        };
    try (StoreDirectory directory = StoreDirectory.open(path, DiskStore.FILES, VERSION, fullOnce)) {
      ActorRef<DiskStore.Command> disk =
          KIT.spawn(DiskStore.create(directory, Duration.ofMillis(1)));

      disk.tell(new DiskStore.Store(bucket("id", 0)));
      disk.tell(new DiskStore.WhenWritten(() -> steps.ref().tell("confirmed the failed write")));
      steps.expectMessage("synced");

      disk.tell(new DiskStore.Store(bucket("id", 1)));
      disk.tell(new DiskStore.WhenWritten(() -> steps.ref().tell("confirmed")));
      steps.expectMessage("synced");
      steps.expectMessage("confirmed");
      KIT.stop(disk);
    }
  }

  @Test
  @DisplayName("SA-19: of two changes to a file that wait for the disk, the later one is stored")
  void writesTheLatestChange() {
    try (StoreDirectory directory = StoreDirectory.open(path, DiskStore.FILES, VERSION)) {
      store(directory, bucket("earlier", 0), bucket("later", 0));

      assertThat(DiskStore.load(KIT.system(), path, directory.values()))
          .containsExactly(bucket("later", 0));
    }
  }

  private static Bucket bucket(String mesh, int index) {
    return new Bucket(mesh, index, Records.VERSION, List.of());
  }

  /** Asks for a confirmation until there is one, as a leader does. */
  private static void store(StoreDirectory directory, Bucket... buckets) {
    ActorRef<DiskStore.Command> disk = KIT.spawn(DiskStore.create(directory, Duration.ofDays(1)));
    List.of(buckets).forEach(bucket -> disk.tell(new DiskStore.Store(bucket)));
    CompletableFuture<Void> written = new CompletableFuture<>();
    Waiting.until(
        "a confirmation",
        () -> {
          disk.tell(new DiskStore.WhenWritten(() -> written.complete(null)));
          return written.isDone();
        });
    KIT.stop(disk);
  }
}
