package io.rankmesh.internal.shell;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.rankmesh.admin.Environment.Exec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShellCommandTest {
  private static final String INVALID = Character.toString(Exec.RAW_BYTE + 0xFF);

  @TempDir private Path directory;

  /** Returns the output, with one character for each byte. */
  private String run(Map<String, String> variables, String... command) throws IOException {
    Process process =
        ShellCommand.builder(List.of(command), variables, Optional.of(directory.toString()))
            .redirectErrorStream(true)
            .start();
    return new String(process.getInputStream().readAllBytes(), ISO_8859_1);
  }

  private void script(String name, String text, boolean isExecutable) throws IOException {
    Path file = directory.resolve(name);
    Files.createDirectories(file.getParent());
    assertThat(Files.writeString(file, text).toFile().setExecutable(isExecutable)).isTrue();
  }

  @Test
  @DisplayName("the PATH of the job is searched, and a script needs no #! line")
  void searchesThePathOfTheJob() throws IOException {
    script("data/sort", "echo not executable", false);
    script("venv/sort", "echo from the job", true);
    script("lr=0.1", "echo in the working directory", true);
    Map<String, String> path = Map.of("PATH", "data:venv::/usr/bin:/bin");

    assertThat(run(path, "sort")).isEqualTo("from the job\n");
    assertThat(run(path, "lr=0.1")).isEqualTo("in the working directory\n");
  }

  @ParameterizedTest
  @DisplayName("a program that can't run has the exit code that a shell gives it")
  @CsvSource({
    "missing, 127, command not found",
    "'', 127, command not found",
    "local, 127, use ./local",
    "./missing, 127, No such file",
    "text, 126, Permission denied",
    "bin/text, 126, Permission denied",
    "./bin, 126, Is a directory"
  })
  void reportsWhyAProgramCannotRun(String program, int code, String reason) throws IOException {
    script("bin/text", "", false);
    script("local", "", true);

    CommandException error =
        catchThrowableOfType(CommandException.class, () -> run(Map.of("PATH", "bin"), program));

    assertThat(error).hasMessageContaining(program).hasMessageContaining(reason);
    assertThat(error.exitCode()).isEqualTo(code);
  }

  @Test
  @DisplayName("arguments keep bytes that are not text")
  void passesAnyBytes() throws IOException {
    assertThat(run(Map.of(), "printf", "[%s]", "a" + INVALID + "7", "", "'\"$x\\c %s", "\n\n"))
        .isEqualTo("[a\u00ff7][]['\"$x\\c %s][\n\n]");
  }

  @Test
  void refusesAVariableThatItWouldCorrupt() {
    assertThatIOException()
        .isThrownBy(() -> run(Map.of("TOKEN", "secret" + INVALID), "true"))
        .withMessageContaining("TOKEN")
        .withMessageNotContaining("secret");
  }

  @Test
  @DisplayName("without a session of its own, a process ignores the signals of the terminal")
  @DisabledOnOs(OS.LINUX)
  void ignoresTheTerminal() throws IOException {
    assertThat(run(Map.of(), "sh", "-c", "kill -s INT $$; kill -s HUP $$; echo alive"))
        .isEqualTo("alive\n");
  }

  @Test
  @DisplayName("a process knows its directory, and no signal is blocked or ignored")
  @EnabledOnOs(OS.LINUX)
  void startsWithACleanState() throws IOException {
    assertThat(run(Map.of(), "printenv", "PWD")).isEqualTo(directory + "\n");
    assertThat(run(Map.of(), "grep", "-E", "^Sig(Blk|Ign)", "/proc/self/status"))
        .matches("SigBlk:\\s+0+\nSigIgn:\\s+0+(180000000)?\n"); // glibc reserves signals 32 and 33
  }
}
