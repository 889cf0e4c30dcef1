package io.rankmesh.internal.compute.checkpoint;

import static io.rankmesh.testing.Waiting.get;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.World;
import io.rankmesh.compute.Checkpoint;
import io.rankmesh.compute.Compute;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@MeshTest
class NewerFormatsTest {
  @TempDir Path directory;
  private World world;

  @BeforeEach
  void createWorld(TestMesh mesh) {
    world = mesh.world("slot=1");
  }

  @AfterEach
  void stopWorld() {
    get(world.stop());
  }

  private void runJob() {
    get(Compute.on(world).withCheckpoints(directory).execute(rank -> rank.checkpoint(1)));
  }

  private void runMap() {
    Compute compute = Compute.on(world).withCheckpoints(directory);
    assertThat(compute.map(Stream.of(1), (rank, item) -> item)).containsExactly(1);
  }

  @ParameterizedTest
  @CsvSource({
    "checkpoint-2/manifest, rankmesh checkpoint 3",
    "checkpoint-1/manifest, rankmesh checkpoint 10",
    "provenance, #rankmesh provenance 2",
    "rankmesh-run-1-2-host-0000000a-0000000b/format, rankmesh claim 2"
  })
  @DisplayName("CO-11: a job refuses a file of a newer version as that, and changes nothing")
  void aJobRefuses(String name, String firstLine) throws IOException {
    runJob();
    runJob();

    assertRefused(writeNewer(name, firstLine), this::runJob);
  }

  @ParameterizedTest
  @CsvSource({"map-1.results, rankmesh map 2", "provenance, #rankmesh provenance 2"})
  @DisplayName("CO-22: a map refuses a file of a newer version as that, and changes nothing")
  void aMapRefuses(String name, String firstLine) throws IOException {
    runMap();

    assertRefused(writeNewer(name, firstLine), this::runMap);
  }

  @Test
  @DisplayName("CO-15: a reader refuses a checkpoint of a newer version, and opens no earlier one")
  void aReaderRefuses() throws IOException {
    runJob();
    runJob();

    assertRefused(
        writeNewer("checkpoint-2/manifest", "rankmesh checkpoint 3"),
        () -> Checkpoint.latest(directory));
  }

  @Test
  void eachFileStartsWithItsVersion(@TempDir Path other) throws IOException {
    runJob();
    Compute compute = Compute.on(world).withCheckpoints(other);
    assertThat(compute.map(Stream.of(1), (rank, item) -> item)).containsExactly(1);

    assertThat(
            Stream.concat(contents(directory).values().stream(), contents(other).values().stream())
                .flatMap(text -> text.lines().limit(1)))
        .contains(
            "rankmesh checkpoint 2",
            "#rankmesh provenance 1",
            "rankmesh claim 1",
            "rankmesh map 1");
  }

  private Path writeNewer(String name, String firstLine) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, firstLine + "\n\\u and other content\n");
  }

  private void assertRefused(Path file, ThrowingCallable use) throws IOException {
    Map<Path, String> before = contents(directory);

    assertThatThrownBy(use)
        .hasMessageContaining(file + " was written by a newer version of Rankmesh")
        .hasMessageNotContaining("damaged");

    assertThat(contents(directory)).isEqualTo(before);
  }

  private static Map<Path, String> contents(Path root) throws IOException {
    Map<Path, String> contents = new HashMap<>();
    for (Path file : CheckpointDirectory.tree(root)) {
      contents.put(file, Files.isDirectory(file) ? "" : Files.readString(file, ISO_8859_1));
    }
    return contents;
  }
}
