package io.rankmesh.internal.error;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class FileErrorsTest {
  @Test
  @EnabledOnOs(OS.LINUX)
  void addsThePathToAFullDisk() {
    Path full = Path.of("/dev/full");

    assertThatIOException()
        .isThrownBy(() -> FileErrors.naming(full, () -> Files.writeString(full, "x")))
        .withMessageStartingWith("/dev/full: ");
  }

  @Test
  void addsTheReasonToAPath() {
    assertThat(Throwables.message(new AccessDeniedException("/a")))
        .isEqualTo("/a: Permission denied");
  }
}
