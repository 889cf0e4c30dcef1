package io.rankmesh.cli.application;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SourceFileTest {
  @Test
  @DisplayName(
      "two runs of a file have separate classes of one name, so that they can share a world")
  void twoRunsShipTheSameName(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("Job.java"), "class Job {}");

    Path first = SourceFile.compile(file).classPath().get(0);
    Path second = SourceFile.compile(file).classPath().get(0);

    assertThat(second).isNotEqualTo(first).hasFileName(first.getFileName().toString());
  }
}
