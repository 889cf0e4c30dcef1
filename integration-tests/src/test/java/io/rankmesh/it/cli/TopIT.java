package io.rankmesh.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.RunningMesh;
import io.rankmesh.it.program.Program;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jline.utils.ScreenTerminal;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code mesh top} in a real terminal, with a real mesh whose world train has 2 ranks. */
@Tag("ecosystem")
class TopIT {
  @TempDir private Path directory;

  private static RunningMesh mesh;

  @BeforeAll
  static void start() {
    mesh = RunningMesh.shared();
    mesh.run("world", "create", "train", "--shape", "slot=2").succeeds();
  }

  /** A command in a terminal, and what the user sees. */
  private final class Terminal implements AutoCloseable {
    private final Path output = directory.resolve("terminal-" + UUID.randomUUID());
    private final Program program;

    Terminal(String... arguments) {
      program = Program.meshInTerminal(output, arguments);
    }

    void type(String keys) {
      program.type(keys);
    }

    private String written() {
      try {
        return Files.exists(output) ? Files.readString(output) : "";
      } catch (IOException e) {
        return ""; // half a character was written
      }
    }

    private String screen() {
      ScreenTerminal screen = new ScreenTerminal(120, 30);
      screen.write(written());
      return screen.toString();
    }

    void await(String text) {
      Waiting.until("the screen shows " + text, () -> screen().contains(text));
    }

    void signal(String name) throws IOException {
      long pid = program.awaitChild("rankmesh.cli.Main top").pid();
      Waiting.get(new ProcessBuilder("sh", "-c", "kill -s " + name + " " + pid).start().onExit());
    }

    /** Waits for the end of the command, and for the screen and the settings from before it. */
    void awaitRestored() {
      awaitShell("restored");
    }

    /** Waits for a word that the shell prints if the settings are those from before the command. */
    void awaitShell(String word) {
      await(word);
      assertThat(screen()).doesNotContain("quit");
      assertThat(modes())
          .as("application cursor keys, blinking, visible cursor, alternate screen, held output")
          .isEqualTo(Map.of("1", false, "12", false, "25", true, "1049", false, "2026", false));
      assertThat(written().lastIndexOf("\u001b>"))
          .as("numeric keypad")
          .isGreaterThan(written().lastIndexOf("\u001b="));
    }

    /** Returns the DEC private modes that were changed, and whether each is set. */
    private Map<String, Boolean> modes() {
      Map<String, Boolean> modes = new HashMap<>();
      Matcher change = Pattern.compile("\u001b\\[\\?([\\d;]+)([hl])").matcher(written());
      while (change.find()) {
        for (String mode : change.group(1).split(";")) {
          modes.put(mode, change.group(2).equals("h"));
        }
      }
      return modes;
    }

    @Override
    public void close() {
      program.close();
    }
  }

  @Test
  @DisplayName("top draws the mesh, runs the command of a key, and restores the terminal")
  void reactsToKeys() {
    try (Terminal top = new Terminal("top", "--seed", mesh.seed())) {
      top.await("train  LIVE  2 of 2 ranks alive");
      top.type("1");
      top.await("train[1]  alive on ");
      top.type("r");
      top.await("mesh rank restart 'train[1]'  y yes  n no");
      top.type("y");
      top.await("mesh rank restart 'train[1]'  (done)");
      top.type("qq");

      top.awaitRestored();
      assertThat(top.written())
          .as("a query, whose reply could be taken for keys")
          .doesNotContain("\u001b[c");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"TERM", "INT", "HUP"})
  @DisplayName("top restores the terminal when a signal ends it")
  void restoresTheTerminalWhenItIsKilled(String signal) throws IOException {
    try (Terminal top = new Terminal("top", "--seed", mesh.seed())) {
      top.await("train  LIVE");
      top.signal(signal);
      top.awaitRestored();
    }
  }

  @Test
  @DisplayName("top restores the terminal while it is suspended, and after Ctrl-C")
  void restoresTheTerminalWhileItIsSuspended() throws IOException {
    try (Terminal top = new Terminal("top", "--seed", mesh.seed())) {
      top.await("train  LIVE");
      top.type("\u001a");
      top.awaitShell("suspended");
      top.type("\n");
      top.await("train  LIVE");
      top.type("l");
      top.await("mesh logs train");
      top.signal("TSTP");
      Waiting.until("a second stop", () -> top.written().split("suspended", -1).length == 3);
      top.awaitShell("suspended");
      top.type("\n");
      top.await("mesh logs train");
      top.type("\u0003");
      top.awaitRestored();
    }
  }

  @Test
  @DisplayName("top, ps and world show have the CPU and memory of ranks")
  void showsUsage() {
    String row = "train\\[[\\d-]+] .* \\d+% +[\\d.]+ [MG]iB";
    Waiting.untilAsserted(() -> assertThat(text("ps")).containsPattern(row));

    assertThat(text("top", "--sort", "memory")).containsPattern(row).contains("sorted by memory");
    assertThat(
            mesh.run("top", "--json")
                .succeeds()
                .json()
                .at("/worlds/0/topRanks/0/usage/memory")
                .asLong())
        .isPositive();
    assertThat(text("world", "show", "train")).containsPattern(row).containsPattern("START +0-1");
  }

  private static String text(String... command) {
    return String.join("\n", mesh.run(command).succeeds().stdout());
  }

  @Test
  @DisplayName("without a terminal, top prints the state once")
  void printsOnceWithoutATerminal() {
    assertThat(text("top")).contains("train  LIVE  2 of 2 ranks alive");
    assertThat(mesh.run("top", "train", "--json").succeeds().json().at("/worlds/0/name").asText())
        .isEqualTo("train");
    mesh.run("top", "plane")
        .fails("mesh top: world plane: there is no such world; existing worlds: train");
  }

  @Test
  @Tag("nightly")
  @DisplayName("top reports that the mesh does not answer, and continues when it does again")
  void survivesARestartOfTheMesh() {
    int port = ReservedPorts.next();
    String seed = "akka://mesh@127.0.0.1:" + port;
    String[] system = {
      "system", "--port", "" + port, "--store", directory.resolve("store").toString()
    };
    Program first = Program.mesh(system);
    RunningMesh.addressOf("system", first);
    try (Terminal top = new Terminal("top", "--seed", seed)) {
      top.await("there are no worlds");
      first.close();
      top.await("NO REPLY since ");
      try (Program second = Program.mesh(system)) {
        RunningMesh.addressOf("system", second);
        top.await("there are no worlds; 0 hosts");
        top.type("q");
        top.awaitRestored();
      }
    }
  }
}
