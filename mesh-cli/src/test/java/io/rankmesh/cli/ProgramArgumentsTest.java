package io.rankmesh.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.topology.Labels;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** What the command line passes on to the user's program. */
class ProgramArgumentsTest {
  private final List<String> arguments =
      new ArrayList<>(
          List.of(
              "--",
              "-h",
              "--help",
              "-V",
              "--shape",
              "-n4",
              "--env=A",
              "help",
              "",
              "--",
              "@@x",
              "${user.home}",
              "\"quoted\"",
              "a b\n",
              "*",
              "a,b",
              "null"));

  @BeforeEach
  void addAFile(@TempDir Path directory) throws IOException {
    arguments.add("@" + Files.writeString(directory.resolve("options"), "--epochs 3"));
  }

  private static CommandSpec parse(List<String> words) {
    List<CommandLine> commands =
        Main.line().parseArgs(words.toArray(String[]::new)).asCommandLineList();
    assertThat(commands).noneMatch(CommandLine::isUsageHelpRequested);
    return commands.getLast().getCommandSpec();
  }

  @ParameterizedTest
  @DisplayName("the arguments after the program are not interpreted")
  @ValueSource(strings = {"run -- echo", "run -n 2 -- help", "run app.jar"})
  void runKeepsTheArguments(String command) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.addAll(arguments);

    assertThat(parse(words).positionalParameters().get(1).<List<String>>getValue())
        .isEqualTo(arguments);
  }

  @Test
  @DisplayName("the value of --arg is not interpreted")
  void worldCreateKeepsTheArguments() {
    List<String> words = new ArrayList<>(List.of("world create w --shape 1 --exec x".split(" ")));
    arguments.forEach(argument -> words.addAll(List.of("--arg", argument, "--arg=" + argument)));

    assertThat(parse(words).findOption("--arg").<List<String>>getValue())
        .isEqualTo(arguments.stream().flatMap(each -> List.of(each, each).stream()).toList());
  }

  @Test
  @DisplayName("--env NAME takes the value from the caller, who must have set it")
  void envInheritsAValue() {
    CommandSpec run =
        parse(List.of("run", "--env", "PATH", "--env", "A=b=c,d", "--env", "E=", "x"));

    assertThat(run.findOption("--env").<List<Labels>>getValue())
        .containsExactly(
            Labels.of("PATH", System.getenv("PATH")), Labels.of("A", "b=c,d"), Labels.of("E", ""));
    assertThatThrownBy(() -> parse(List.of("run", "--env", "NOT_SET_ANYWHERE", "--", "x")))
        .isInstanceOf(ParameterException.class)
        .hasMessageContaining("NOT_SET_ANYWHERE is not set");
  }
}
