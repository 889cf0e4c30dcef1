package io.rankmesh.cli.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProgramJobTest {
  @Test
  void namesTheWorldAfterTheScript(@TempDir Path directory) throws IOException {
    Path script = Files.createFile(directory.resolve("train.py"));

    assertThat(ProgramJob.worldName("python3", List.of(script.toString()))).isEqualTo("train");
  }

  @ParameterizedTest
  @CsvSource({"/bin/ls, ls", "/, run-", "'', run-", "hostname, run-hostname", "7z, run-7z"})
  void anyProgramHasAValidName(String program, String name) {
    assertThat(ProgramJob.worldName(program, List.of("\uD800 is no path"))).isEqualTo(name);
  }

  @Test
  void aLongNameIsShortened() {
    assertThat(ProgramJob.worldName("x".repeat(250), List.of())).hasSize(64);
  }
}
