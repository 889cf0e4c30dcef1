package io.rankmesh.cli.application;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.io.TempDir;

class SourceFileTest {
  @Test
  @DisplayName(
      "two runs of a file have separate classes of one name, so that they can share a world")
  void twoRunsShipTheSameName(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("Job.java"), "class Job {}");

    Path first =
        SourceFile.compile(file, Files.createTempDirectory(directory, "build")).classPath().get(0);
    Path second =
        SourceFile.compile(file, Files.createTempDirectory(directory, "build")).classPath().get(0);

    assertThat(second).isNotEqualTo(first).hasFileName(first.getFileName().toString());
  }

  @Test
  void compilesForTheOldestJavaOfAHost(@TempDir Path directory) throws IOException {
    assertThat(release(directory, "class Job {}")).isEqualTo(25);
  }

  @Test
  @EnabledForJreRange(min = JRE.JAVA_21)
  void compilesForThisJavaIfTheFileNeedsIt(@TempDir Path directory) throws IOException {
    assertThat(release(directory, "class Job { Object threads = Thread.ofVirtual(); }"))
        .isEqualTo(Runtime.version().feature());
  }

  private static int release(Path directory, String source) throws IOException {
    Code code =
        SourceFile.compile(
            Files.writeString(directory.resolve("Job.java"), source),
            Files.createTempDirectory(directory, "build"));
    return Files.readAllBytes(code.classPath().get(0).resolve("Job.class"))[7] - 44;
  }
}
