package io.rankmesh.internal.compute.transport;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class SharedSlotsTest {
  private static final long PID = ProcessHandle.current().pid();

  @TempDir Path directory;

  /** Returns how many files of a directory this JVM has mapped. */
  static long mappings(Path directory) {
    return Assertions.linesOf(Path.of("/proc/self/maps")).stream()
        .filter(line -> line.contains(directory.getFileName() + "/"))
        .count();
  }

  @Test
  @DisplayName("CO-18: the memory has no name, admits one reader, and is freed when both close it")
  void leavesNothingBehind() throws IOException {
    try (SharedSlots writer = SharedSlots.create(directory).orElseThrow()) {
      assertThat(directory).isEmptyDirectory();
      assertThat(writer.nextToFill()).as("without a reader").isEmpty();

      try (SharedSlots reader = SharedSlots.join(directory, PID, writer.id()).orElseThrow()) {
        writer.nextToFill().orElseThrow().putLong(42);

        assertThat(reader.next().getLong()).isEqualTo(42);
        assertThat(SharedSlots.join(directory, PID, writer.id())).isEmpty();
        assertThat(mappings(directory)).isEqualTo(2);
      }
    }
    assertThat(mappings(directory)).isZero();
  }

  @Test
  @DisplayName("CO-18: a writer overwrites no slot that a paused reader has not emptied")
  void waitsForTheReader() throws IOException {
    try (SharedSlots writer = SharedSlots.create(directory).orElseThrow();
        SharedSlots reader = SharedSlots.join(directory, PID, writer.id()).orElseThrow()) {
      int filled = 0;
      for (var slot = writer.nextToFill(); slot.isPresent(); slot = writer.nextToFill()) {
        slot.get().putInt(filled++);
      }

      assertThat(reader.next().getInt()).isZero();
      reader.onEmptied();
      writer.nextToFill().orElseThrow().putInt(filled);

      for (int next = 1; next <= filled; next++) {
        assertThat(reader.next().getInt()).isEqualTo(next);
      }
    }
  }

  @Test
  void isUsedAndUnmappedOnlyByItsOwnThread() {
    SharedSlots ring = SharedSlots.create(directory).orElseThrow();
    try (ring) {
      for (Runnable call :
          List.<Runnable>of(() -> ring.next().get(), ring::onEmptied, ring::close)) {
        var ofOther = CompletableFuture.runAsync(call, task -> new Thread(task).start());
        assertThatThrownBy(() -> Waiting.get(ofOther)).isInstanceOf(WrongThreadException.class);
      }
      assertThat(mappings(directory)).isOne();
    }
    assertThatIllegalStateException().isThrownBy(ring::nextToFill);
  }

  @Test
  @DisplayName("CO-18: a peer can't make a node map another file, even one with the right name")
  void mapsOnlySlots() throws IOException {
    UUID id = UUID.randomUUID();
    Path file = directory.resolve("rankmesh-slots-" + id);
    try (FileChannel other = FileChannel.open(file, CREATE_NEW, WRITE, DELETE_ON_CLOSE);
        SharedSlots writer = SharedSlots.create(directory).orElseThrow()) {
      other.write(ByteBuffer.allocate(4096 + 4 * SharedSlots.SLOT_BYTES));

      assertThat(SharedSlots.join(directory, PID, id)).isEmpty();
      assertThat(SharedSlots.join(directory, -1, writer.id())).isEmpty();
      assertThat(SharedSlots.join(directory.getParent(), PID, writer.id())).isEmpty();
    }
  }

  @Test
  @DisplayName("CO-18: a JVM maps a bounded amount, and none where the directory is missing")
  void isBounded() {
    List<SharedSlots> rings =
        Stream.generate(() -> SharedSlots.create(directory))
            .limit(64)
            .flatMap(Optional::stream)
            .toList();
    rings.forEach(SharedSlots::close);

    assertThat(rings).hasSizeBetween(1, SharedSlots.MAX_RINGS);
    assertThat(SharedSlots.create(directory.resolve("missing"))).isEmpty();
    assertThat(SharedSlots.create(Path.of(""))).isEmpty();
    SharedSlots.create(directory).orElseThrow().close();
  }
}
