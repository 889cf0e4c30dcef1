package io.rankmesh.internal.code;

import static org.assertj.core.api.Assertions.assertThatIOException;

import io.rankmesh.admin.CodeJar;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramFilesTest {
  @Test
  void writesNoFileOutsideTheDirectoryOfItsProc(@TempDir Path store) throws IOException {
    ProcIncarnation proc = new ProcIncarnation(ProcId.parse("train[0]"), 1);
    CodeJar file = new CodeJar("../outside", "a".repeat(64), 1);
    Path content = Files.writeString(store.resolve("content"), "a");

    assertThatIOException()
        .isThrownBy(() -> ProgramFiles.copy(proc, List.of(file), List.of(content)))
        .withMessageContaining("invalid file name");
  }
}
