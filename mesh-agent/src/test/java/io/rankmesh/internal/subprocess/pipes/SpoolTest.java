package io.rankmesh.internal.subprocess.pipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.internal.subprocess.pipes.Spool.Chunk;
import io.rankmesh.internal.subprocess.pipes.Spool.Position;
import io.rankmesh.testing.Waiting;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpoolTest {
  private static final int SIZE = 128 * 1024;

  @TempDir private Path directory;

  private final byte[] data = new byte[3_000_000];

  private Spool spool(boolean isHeld) {
    new Random(1).nextBytes(data);
    return new SpoolDirectory(directory, SIZE, () -> {}).newSpool(isHeld);
  }

  /** Appends the data in pieces of very different sizes. */
  private Void write(Spool spool) throws InterruptedException {
    Random random = new Random(2);
    for (int from = 0; from < data.length; ) {
      int to = Math.min(data.length, from + 1 + random.nextInt(1 << random.nextInt(16)));
      spool.append(Stream.STDOUT, Arrays.copyOfRange(data, from, to));
      from = to;
    }
    return null;
  }

  private static byte[] rest(Spool spool, Position from) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (Optional<Chunk> chunk = spool.read(from);
        chunk.isPresent();
        chunk = spool.read(chunk.get().next())) {
      bytes.writeBytes(chunk.get().bytes());
    }
    return bytes.toByteArray();
  }

  @Test
  @DisplayName("OU-1: the writer of a full spool waits for the reader, and nothing is lost")
  void aHeldSpoolBlocksItsWriter() {
    Spool spool = spool(true);
    Thread writer = new Thread(new FutureTask<>(() -> write(spool)));
    writer.start();
    Waiting.until("the blocked writer", () -> writer.getState() == Thread.State.WAITING);
    assertThat(spool.size()).isLessThan(2 * SIZE);

    ByteArrayOutputStream read = new ByteArrayOutputStream();
    Position position = Position.START;
    while (read.size() < data.length) {
      Position from = position;
      Chunk chunk =
          spool.read(from).orElseGet(() -> Waiting.present("more", () -> spool.read(from)));
      assertThat(chunk.offset()).isEqualTo(read.size());
      read.writeBytes(chunk.bytes());
      position = chunk.next();
      spool.release(position);
    }

    assertThat(Arrays.equals(read.toByteArray(), data)).isTrue();
    spool.delete();
  }

  @Test
  void anotherSpoolKeepsItsLatestBytes() throws InterruptedException {
    Spool spool = spool(false);
    write(spool);

    int first = (int) spool.read(Position.START).orElseThrow().offset();

    assertThat(data.length - first).isBetween(SIZE * 9 / 10, 2 * SIZE);
    assertThat(rest(spool, Position.START)).isEqualTo(Arrays.copyOfRange(data, first, data.length));
    spool.delete();
    assertThat(spool.read(Position.START)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0, 0, ''", "1, 1, d", "2, 2, c|d", "3, 3, b|c|d", "9, 4, a|b|c|d"})
  void findsTheLastLinesOfBothStreams(int wanted, int count, String text)
      throws InterruptedException {
    Spool spool = spool(false);
    spool.append(Stream.STDOUT, "a\nb\n".getBytes(UTF_8));
    spool.append(Stream.STDERR, "c\nd".getBytes(UTF_8));
    spool.close();
    spool.append(Stream.STDOUT, "too late".getBytes(UTF_8));

    Spool.LastLines last = spool.lastLines(wanted);

    assertThat(last.count()).isEqualTo(count);
    assertThat(new String(rest(spool, last.from()), UTF_8)).isEqualTo(text.replace('|', '\n'));
  }
}
