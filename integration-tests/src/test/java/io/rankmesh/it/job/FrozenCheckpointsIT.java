package io.rankmesh.it.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.compute.Checkpoint;
import io.rankmesh.it.program.Program;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Opens what earlier builds have written; see the README in {@link #FROZEN}. */
class FrozenCheckpointsIT {
  private static final Path FROZEN = Path.of("src/test/checkpoints");

  /** Each sample has the name of the run that has written it in its states and results. */
  private record Sample(String archive, String run) {}

  private static final List<Sample> SAMPLES =
      List.of(
          new Sample("6090c69d6", /* run= */ "old2"),
          new Sample("bae7dfde8", /* run= */ "old3"),
          new Sample("versioned", /* run= */ "versioned"));

  @TempDir Path directory;

  @ParameterizedTest
  @FieldSource("SAMPLES")
  @DisplayName("CO-15: a reader opens the checkpoint of an earlier build")
  void opens(Sample sample) throws IOException {
    try (Checkpoint old =
        Checkpoint.latest(unpack(sample.archive()).resolve("job")).orElseThrow()) {
      assertThat(old.state(1, Long.class)).isEqualTo(7);
      assertThat(old.file("model/part 3")).hasContent(sample.run());
    }
  }

  /** Also fails if the distribution has a new library that {@code MeshFiles} does not list. */
  @Test
  @Tag("slow")
  @DisplayName("CO-11, CO-22: after an upgrade of Rankmesh, jobs and maps resume")
  void resumes() throws IOException {
    List<String> command =
        new ArrayList<>(List.of("run", "--port=0", unpack("classes").toString(), "now", "3"));
    List<String> expected = new ArrayList<>();
    for (Sample sample : SAMPLES) {
      command.add(unpack(sample.archive()).toString());
      expected.add("job [[%s] a 0.5 %<s, 7 %<s, text %<s, 8 %<s]".formatted(sample.run()));
      expected.add("map [[item, 1, %s], [item, 2, %<s], [item, 3, now]]".formatted(sample.run()));
    }

    try (Program run = Program.mesh(command.toArray(String[]::new))) {
      assertThat(run.awaitExit()).as("%s", run).isZero();
      assertThat(run.stdout().lines()).isEqualTo(expected);
    }
  }

  private Path unpack(String archive) throws IOException {
    Path top = directory.resolve(archive);
    var own = PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
    try (FileSystem zip = FileSystems.newFileSystem(FROZEN.resolve(archive + ".zip"));
        Stream<Path> entries = Files.walk(zip.getPath("/"))) {
      for (Path entry : entries.toList()) {
        Path target = top.resolve(entry.toString().substring(1));
        if (Files.isDirectory(entry)) {
          Files.createDirectory(target, own);
        } else {
          Files.copy(entry, target);
        }
      }
    }
    return top;
  }
}
