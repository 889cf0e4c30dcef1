package io.rankmesh.internal.compute.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.compute.CheckpointException;
import io.rankmesh.compute.CheckpointOption;
import io.rankmesh.internal.compute.closure.CodeServer.ProgramDigests;
import io.rankmesh.internal.os.PrivateDirectory;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoredResultsTest {
  private static final Map<String, String> PROGRAM = Map.of("class A", "1", "file f", "2");

  /** The size of a stored result of one byte. */
  private static final int RECORD_BYTES = 37;

  @TempDir Path directory;

  private StoredResults open(Map<String, String> provenance, CheckpointOption... options) {
    return new StoredResults(
        new CheckpointLocation(
            directory.toString(),
            List.of(options),
            new ProgramDigests(provenance, Map.of(), Optional.empty()),
            List.of()));
  }

  /** Stores the index of each item as its result, in this order. */
  private void store(int... items) {
    StoredResults results = claim(open(PROGRAM));
    for (int i = 0; i < items.length; i++) {
      int watermark = Arrays.stream(items, i, items.length).min().orElseThrow();
      results.add(items[i], 7, watermark, new byte[] {(byte) items[i]}, Map.of());
    }
    results.flush();
    results.close();
  }

  private static StoredResults claim(StoredResults results) {
    var _ = results.find(0, 7);
    return results;
  }

  private static List<Integer> found(StoredResults results) {
    try {
      return IntStream.range(0, 8)
          .mapToObj(item -> results.find(item, 7).map(stored -> (int) stored.result().get()[0]))
          .flatMap(Optional::stream)
          .toList();
    } finally {
      results.close();
    }
  }

  @Test
  void findsTheResultsOfAllRunsInAnyOrder() {
    store(3, 1, 6, 0);
    store(7, 4);

    assertThat(found(open(PROGRAM))).containsExactly(0, 1, 3, 4, 6, 7);
  }

  @Test
  @DisplayName("CO-19: a map that has lost its claim stores no result, and records no program")
  void storesNothingAfterATakeover() {
    StoredResults ofOtherProgram = claim(open(Map.of("class A", "3")));
    StoredResults writing = claim(open(PROGRAM));
    assertThatThrownBy(() -> ofOtherProgram.add(0, 7, 0, new byte[] {100}, Map.of()))
        .hasMessageContaining("has taken it over");
    writing.add(0, 7, 0, new byte[] {0}, Map.of());
    writing.flush();

    store(2);

    writing.add(1, 7, 1, new byte[] {1}, Map.of());
    assertThatThrownBy(writing::flush).hasMessageContaining("has taken it over");
    writing.close();
    assertThat(found(open(PROGRAM))).containsExactly(0, 2);
  }

  @Test
  void prefersANewerResultToOneThatArrivedAfterATakeover() {
    for (int run = 1; run <= 11; run++) {
      StoredResults results = claim(open(PROGRAM));
      results.add(1, run == 11 ? 7 : 0, 1, new byte[] {(byte) run}, Map.of());
      results.flush();
      results.close();
    }

    assertThat(found(open(PROGRAM))).containsExactly(11);
  }

  @Test
  @DisplayName("CO-22: the results of another program are refused")
  void refusesAnotherProvenance() {
    store(0);
    Map<String, String> fixed = Map.of("class A", "3", "file f", "2");

    assertThatThrownBy(() -> found(open(fixed)))
        .isInstanceOf(CheckpointException.class)
        .hasMessageContaining("class A")
        .hasMessageNotContaining("file f");
  }

  @Test
  @DisplayName("SY-10: a directory that others can write to is refused, unless the user allows it")
  void refusesOtherWriters() throws IOException {
    store(0);
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxr-x"));

    assertThatThrownBy(() -> found(open(PROGRAM))).hasMessageContaining("ALLOW_OTHER_WRITERS");
    assertThat(found(open(PROGRAM, CheckpointOption.ALLOW_OTHER_WRITERS))).containsExactly(0);
  }

  @Test
  @DisplayName("SY-10: results are no more open to others than their directory, whatever the umask")
  void areAsPrivateAsTheirDirectory() throws IOException {
    store(0);

    for (Path file : PrivateDirectory.list(directory, "*")) {
      assertThat(Files.getPosixFilePermissions(file))
          .as("%s", file)
          .isSubsetOf(Files.getPosixFilePermissions(directory));
    }
  }

  @Test
  void yieldsNoResultWithAnAlteredByte() throws IOException {
    store(0);
    Path results = PrivateDirectory.list(directory, "*.results").get(0);
    byte[] intact = Files.readAllBytes(results);
    for (int i = 0; i < intact.length; i++) {
      byte[] altered = intact.clone();
      altered[i] ^= 1;
      Files.write(results, altered);

      assertThat(found(open(PROGRAM))).as("byte %s", i).isEmpty();
    }
  }

  @Test
  void allocatesNothingForADamagedLength() throws IOException {
    store(0);
    Path results = PrivateDirectory.list(directory, "*.results").get(0);
    try (var file = new RandomAccessFile(results.toFile(), "rw")) {
      file.seek(3 * Long.BYTES);
      file.writeInt(Integer.MAX_VALUE); // no array is that long
      file.setLength(3L << 30); // sparse
    }

    assertThat(found(open(PROGRAM))).isEmpty();
  }

  @Test
  @DisplayName("CO-22: the results of an unknown program are refused")
  void refusesResultsWithoutProvenance() throws IOException {
    store(0);
    Files.delete(directory.resolve("provenance"));

    assertThatThrownBy(() -> found(open(PROGRAM))).hasMessageContaining("has left no valid");
  }

  @Test
  void keepsTheResultsBeforeATornOne() throws IOException {
    store(0, 1);
    Path results = PrivateDirectory.list(directory, "*.results").get(0);
    byte[] intact = Files.readAllBytes(results);

    for (int length = intact.length - RECORD_BYTES; length < intact.length; length++) {
      Files.write(results, Arrays.copyOf(intact, length));
      assertThat(found(open(PROGRAM))).as("%s bytes", length).containsExactly(0);
    }
  }
}
