package io.rankmesh.internal.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalFileTest {
  @TempDir Path directory;

  @Test
  void keepsAFixedNumberOfFiles() throws IOException {
    Path path = directory.resolve("new/journal");
    try (JournalFile file = new JournalFile(path, 6, 3)) {
      for (int i = 0; i < 5; i++) {
        file.append("a" + i);
        assertThat(file.isFull()).isFalse();
        file.append("b" + i);
        assertThat(file.isFull()).isTrue();
        file.rotate();
      }
      file.append("last");
    }

    assertThat(path).hasContent("last\n");
    assertThat(path.resolveSibling("journal.1")).hasContent("a4\nb4\n");
    assertThat(path.resolveSibling("journal.2")).hasContent("a3\nb3\n");
    assertThat(path.getParent().toFile().list()).hasSize(3);
  }

  @Test
  void aLongFirstLineDoesNotFillTheFile() throws IOException {
    try (JournalFile file = new JournalFile(directory.resolve("journal"), 10, 1)) {
      file.append("the state of a large mesh");
      assertThat(file.isFull()).isFalse();

      file.append("the state of a large mesh");

      assertThat(file.isFull()).isTrue();
    }
  }

  @Test
  void continuesAfterATornLine() throws IOException {
    Path path = Files.writeString(directory.resolve("journal"), "first\ntor");
    try (JournalFile file = new JournalFile(path, 100, 1)) {
      file.append("second");
      Files.delete(path);
      file.append("third");
    }

    assertThat(path).hasContent("third\n");
    Files.writeString(path, "first\ntor");
    try (JournalFile file = new JournalFile(path, 100, 1)) {
      file.append("second");
    }
    assertThat(path).hasContent("first\ntor\nsecond\n");
  }

  @Test
  void reportsAFullDisk() throws IOException {
    try (JournalFile file = new JournalFile(Path.of("/dev/full"), 100, 1)) {
      assertThatThrownBy(() -> file.append("a")).isInstanceOf(IOException.class);
      assertThatThrownBy(() -> file.append("b")).isInstanceOf(IOException.class);
    }
  }

  @Test
  @DisplayName("SY-10: only the user can read a journal, wherever it is")
  void isPrivate() throws IOException {
    Path path = directory.resolve("journal");
    try (JournalFile file = new JournalFile(path, 10, 1)) {
      file.append("event");
    }
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
        .isEqualTo("rw-------");
  }
}
