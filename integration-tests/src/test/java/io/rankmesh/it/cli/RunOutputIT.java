package io.rankmesh.it.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.program.Program;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What becomes of the output of {@code mesh run}, in pipes, files and a terminal. */
@Tag("ecosystem")
class RunOutputIT {
  private static final int RANKS = 3;
  private static final String OWN_MESH = "--port=0";

  @TempDir private Path directory;

  @Test
  @Tag("nightly")
  @DisplayName("a slow reader gets every byte of every rank, on its own stream")
  void deliversEverythingFromItsOwnMesh() throws IOException {
    deliversEverything(OWN_MESH);
  }

  @Test
  @DisplayName("so does a reader of a running mesh, and a single rank's bytes are unchanged")
  void deliversEverythingFromARunningMesh() throws IOException {
    RunningMesh mesh = RunningMesh.shared();
    String seed = "--seed=" + mesh.seed();
    deliversEverything(seed);

    try (Program run = run("\"$@\" >copy", "cat 0.in; printf end >&2", seed, "--no-prefix")) {
      assertThat(run.awaitExit()).isZero();
      assertThat(Files.mismatch(directory.resolve("copy"), directory.resolve("0.in")))
          .isEqualTo(-1);
      assertThat(run.stderr().lines()).containsExactly("end");
    }
  }

  /** The reader starts when all ranks have written far more than a pipe holds. */
  private void deliversEverything(String where) throws IOException {
    for (int rank = 0; rank < RANKS; rank++) {
      Files.write(directory.resolve(rank + ".in"), oddBytes(rank));
      Files.deleteIfExists(directory.resolve(rank + ".ahead"));
    }
    String script =
        """
        head -c 500000 $RANK.in; touch $RANK.ahead
        echo warning >&2
        tail -c +500001 $RANK.in
        """;
    String pipeline =
        """
        { "$@"; echo exit code $? >&2; } | {
          until [ -e 0.ahead -a -e 1.ahead -a -e 2.ahead ]; do sleep 0.1; done
          dd bs=100 of=printed 2>/dev/null
        }
        """;
    try (Program run = run(pipeline, script, where, "--shape=" + RANKS)) {
      run.awaitExit();

      assertThat(run.stderr().lines())
          .noneMatch(line -> line.startsWith("mesh run: warning"))
          .endsWith("exit code 0")
          .filteredOn(line -> line.endsWith("] | warning"))
          .hasSize(RANKS);
    }
    List<String> lines = List.of(read("printed").split("\n"));
    for (int rank = 0; rank < RANKS; rank++) {
      String prefixEnd = "[" + rank + "] | ";
      String printed =
          lines.stream()
              .filter(line -> line.startsWith(prefixEnd, line.indexOf('[')))
              .map(line -> line.substring(line.indexOf('[') + prefixEnd.length()))
              .collect(Collectors.joining("\n"));
      assertThat(Arrays.mismatch(printed.getBytes(ISO_8859_1), oddBytes(rank)))
          .as("first wrong byte of rank " + rank)
          .isEqualTo(-1);
    }
  }

  /** Returns random bytes with a line of 1 MB in the middle, and without a final newline. */
  private static byte[] oddBytes(int rank) {
    byte[] bytes = new byte[4_000_000];
    new Random(rank).nextBytes(bytes);
    Arrays.fill(bytes, 1_000_000, 2_000_000, (byte) ('a' + rank));
    bytes[bytes.length - 1] = '.';
    return bytes;
  }

  @Test
  @DisplayName("--output writes the streams of all starts of each rank to files")
  void writesFiles() {
    String script =
        """
        printf 'rank %s\\377' $RANK
        [ $RANK = 0 ] || [ -e failed ] || { touch failed; echo failing >&2; exit 1; }
        """;
    try (Program run =
        run("\"$@\"", script, OWN_MESH, "--shape=2", "--recovery=respawn", "--output=logs/new")) {
      assertThat(run.awaitExit()).isZero();
      assertThat(run.stdout().lines()).isEmpty();
    }

    assertThat(read("logs/new/sh/0.out")).isEqualTo("rank 0\u00ff");
    assertThat(read("logs/new/sh/0.err")).isEmpty();
    assertThat(read("logs/new/sh/1.out")).isEqualTo("rank 1\u00ffrank 1\u00ff");
    assertThat(read("logs/new/sh/1.err")).isEqualTo("failing\n");
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  @DisplayName("a full disk is reported, and stops the job")
  void reportsAFullDisk() {
    try (Program run = run("\"$@\" >/dev/full", "exec yes", OWN_MESH)) {
      assertThat(run.awaitExit()).isEqualTo(1);

      assertThat(run.stderr().lines())
          .contains("mesh run: can't write the output to stdout: No space left on device");
      assertThat(run.left()).isEmpty();
    }
  }

  @Test
  @DisplayName("a closed stdout stops the job like SIGPIPE, and stderr still arrives")
  void stopsWhenNobodyReads() {
    String script = "trap 'echo stopped >&2; exit' TERM; while :; do seq 1000; done";
    try (Program run = run("{ \"$@\"; echo exit code $? >&2; } | head -n 1", script, OWN_MESH)) {
      run.awaitExit();

      assertThat(run.stdout().lines()).containsExactly("sh[0] | 1");
      assertThat(run.stderr().lines()).contains("sh[0] | stopped").endsWith("exit code 141");
      assertThat(run.left()).isEmpty();
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  @DisplayName("a terminal shows a prompt before its line is finished")
  void showsAPromptOnATerminal() throws IOException {
    Path screen = Files.createFile(directory.resolve("screen"));
    String script = "printf \"Name? \"; read name; echo hello $name";
    try (Program run =
        Program.meshInTerminal(screen, "run", OWN_MESH, "--stdin", "--", "sh", "-c", script)) {
      Waiting.untilAsserted(() -> assertThat(read("screen")).endsWith("sh[0] | Name? "));
      run.type("Ada\n");

      assertThat(run.awaitExit()).isZero();
      assertThat(read("screen")).contains("hello Ada\r\n");
    }
  }

  /**
   * Runs a script on ranks, in the temporary directory.
   *
   * @param pipeline a shell command in which {@code "$@"} is {@code mesh run}
   */
  private Program run(String pipeline, String script, String... options) {
    String changeDirectory = "cd '" + directory + "'\n";
    List<String> arguments = new ArrayList<>(List.of("run"));
    arguments.addAll(List.of(options));
    arguments.addAll(List.of("--", "sh", "-c", changeDirectory + script));
    return Program.meshThrough(
        List.of("sh", "-c", changeDirectory + pipeline, "sh"), arguments.toArray(String[]::new));
  }

  private String read(String file) {
    try {
      return Files.readString(directory.resolve(file), ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
