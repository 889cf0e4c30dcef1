package io.rankmesh.internal.os;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TemporaryFilesTest {
  @Test
  void createsTheDirectoryOfTmpdirOrIgnoresIt(@TempDir Path directory) throws IOException {
    Path missing = directory.resolve("job/17");
    Path impossible = Files.createFile(directory.resolve("file")).resolve("tmp");

    assertThat(TemporaryFiles.chosenBy(Map.of("TMPDIR", missing.toString()))).contains(missing);
    assertThat(missing).isDirectory();
    assertThat(TemporaryFiles.chosenBy(Map.of("TMPDIR", impossible.toString()))).isEmpty();
    assertThat(TemporaryFiles.chosenBy(Map.of("TMPDIR", ""))).isEmpty();
  }
}
