package io.rankmesh.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Exit codes, and the output of commands that fail before they contact a mesh. */
class MainTest {
  private final PrintStream stdout = System.out;
  private final PrintStream stderr = System.err;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @TempDir Path directory;

  @BeforeEach
  void capture() {
    System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
    System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
  }

  @AfterEach
  void release() {
    System.setOut(stdout);
    System.setErr(stderr);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--help", "run --help", "world create --help", "help host"})
  void printsHelpAndSucceeds(String arguments) {
    assertThat(Main.run(arguments.split(" "))).isZero();
    assertThat(text(out)).startsWith("Usage: mesh");
    assertThat(text(err)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"version", "--version", "demo --version"})
  void printsTheVersionsAndSucceeds(String arguments) {
    assertThat(Main.run(arguments.split(" "))).isZero();
    assertThat(text(out).lines())
        .satisfiesExactly(
            line ->
                assertThat(line)
                    .matches("mesh \\d+\\.\\d+\\.\\d+\\S* of commit [\\w.-]+ \\(protocol \\d+\\)"),
            line -> assertThat(line).isEqualTo("akka " + akka.Version.current()),
            line -> assertThat(line).isEqualTo("java " + Runtime.version()));
    assertThat(text(err)).isEmpty();
  }

  @Test
  void errorsDoNotControlTheTerminal() throws IOException {
    Path existing = Files.createDirectories(directory.resolve("\033[2J/app"));

    assertThat(Main.run("new", existing.toString())).isEqualTo(1);
    assertThat(text(err)).contains("?[2J/app already exists");
  }

  @ParameterizedTest
  @ValueSource(strings = {"world stop", "world create --shape slot=1", "run"})
  void aGracePeriodMayBeZero(String command) {
    assertThat(Main.line().parseArgs((command + " --grace 0s a").split(" ")).errors()).isEmpty();
  }

  @Test
  void everyCommandHasHelp() {
    assertHasHelp(Main.line());
    assertThat(text(err)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"run", "host", "world", "ps"})
  void aCommandHasTheSameHelpWithoutTheOthers(String command) {
    Main.run(command, "--help");

    assertThat(text(out))
        .isEqualToIgnoringWhitespace(Main.line().getSubcommands().get(command).getUsageMessage());
  }

  private static void assertHasHelp(CommandLine command) {
    assertThat(command.getUsageMessage()).contains("Usage: mesh", "--help");
    command.getSubcommands().values().forEach(MainTest::assertHasHelp);
  }

  @Test
  void listsEveryCommandInAGroup() {
    Main.run("--help");

    assertThat(text(out).lines().filter(line -> line.matches("  [a-z]+ +[A-Z].*")))
        .extracting(line -> line.strip().split(" ")[0])
        .containsExactlyInAnyOrder(
            ("new run system host tls demo world rank shutdown top ps stacks watch"
                    + " down backup restore logs links completion version help")
                .split(" "));
  }

  @Test
  void printsACompletionScriptForTheShell() {
    assertThat(Main.run("completion")).isZero();
    assertThat(text(out)).contains("complete -F _complete_mesh", "--max-restarts");
    assertThat(text(out)).doesNotContain("warm-up");
  }

  @Test
  void completionNeverRunsAFileName() throws IOException {
    Main.run("completion");
    Files.writeString(directory.resolve("script"), text(out));
    Files.createFile(directory.resolve("a$(touch proof)"));
    String tab =
        ". ./script; compopt() { :; }; COMP_WORDS=(mesh new a) COMP_CWORD=2 COMP_LINE='mesh new a';"
            + " _complete_mesh";

    Process bash = new ProcessBuilder("bash", "-c", tab).directory(directory.toFile()).start();

    assertThat(bash.onExit().join().getErrorStream()).isEmpty();
    assertThat(directory.resolve("proof")).doesNotExist();
  }

  @Test
  void printsTheUsageWithoutACommand() {
    assertThat(Main.run()).isEqualTo(2);
    assertThat(text(err)).startsWith("Usage: mesh");
    assertThat(text(out)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "zzz | Unmatched argument",
        "system --nonsense | Unknown option",
        "system --port x | Invalid value for option '--port'",
        "system --nodes 0 | Invalid value for option '--nodes': must be at least 1, was 0",
        "system --discover dns | Invalid value for option '--discover': discovery must be dns:NAME",
        "host --seed a:1 --discover dns:b | Error: --seed=ADDRESS, --discover=SOURCE are mutually",
        "ps --discover dns:a --seed b:1 | Error: --seed=ADDRESS, --discover=SOURCE are mutually",
        "host --seed x:y | Invalid value for option '--seed'",
        "host --host-id x | Invalid value for option '--host-id'",
        "demo --hosts 0 | Invalid value for option '--hosts': must be in 1..64, was 0",
        "demo --hosts 65 | Invalid value for option '--hosts': must be in 1..64, was 65",
        "demo --slots -1 | Invalid value for option '--slots': must be in 1..64, was -1",
        "demo --hosts two | Invalid value for option '--hosts'",
        "demo --procs exec | Invalid value for option '--procs'",
        "demo --port 70000 | Invalid value for option '--port'",
        "demo one two | Unmatched argument",
        "world | Missing required subcommand",
        "world bogus | Unmatched argument",
        "world create | Missing required",
        "world create train | Missing required option: '--shape=SHAPE'",
        "world create 3x --shape a=1 | Invalid value for positional parameter at index 0 (NAME):"
            + " \"3x\"",
        "world create host1 --shape a=1 | host1: reserved name; choose one other than system and user",
        "world create w --shape a=x | Invalid value for option '--shape': \"a=x\":"
            + " expected name=size or a size",
        "world create w --shape a=0 | Invalid value for option '--shape': size of dimension"
            + " a must be >= 1, was 0",
        "world create w --shape unknown | Invalid value for option '--shape': must look"
            + " like host=2,slot=4, was unknown",
        "world create w --shape a=1 --procs-per-host 0 | Invalid value for option"
            + " '--procs-per-host': must be at least 1, was 0",
        "world create w --shape a=1 --procs exec | Invalid value for option '--procs'",
        "world create w --shape a=1 --recovery x | Invalid value for option '--recovery'",
        "world create w --shape a=1 --max-restarts 3 | --max-restarts and --restart-window require --reco",
        "world create w --shape a=1 --restart-window 3s | --max-restarts and --restart-window require",
        "world create w --shape a=1 --procs jvm --exec sh | --exec and --procs can't be combined",
        "world create w --shape a=1 --arg x | --arg requires --exec",
        "run --debug 1 -- python3 | --debug is for Java applications; start a program after -- under its own debugger",
        "run --debug train app.jar | Invalid value for option '--debug':"
            + " must be a number, a rank such as train[2], or driver, was train",
        "run --file missing.py -- python3 | Invalid value for option '--file' (PATH): missing.py does not exist",
        "run --file pom.xml --dir / -- cat | --dir and --file can't be combined: a program with --file runs in a new directory",
        "world create w --shape a=1 --timeout 5 | Invalid value for option '--timeout':"
            + " must be a time with a unit, such as 30s, 5min or 1h30m, was 5",
        "world create w --shape a=1 --label x | Invalid value for option '--label' (KEY=VALUE):"
            + " must look like key=value, was x",
        "world create w --shape a=1 --label x=1 --label x=2 | Invalid value for option '--label':"
            + " x has two values, 1 and 2",
        "world show a b | Unmatched argument",
        "world stop | Missing required parameter: 'NAME'",
        "world stop a --grace 25h | Invalid value for option '--grace': must be at most 24h",
        "watch --world 1 | Invalid value for option '--world' (NAME)",
        "watch --label =1 | Invalid value for option '--label' (KEY=VALUE): must look like",
        "watch --seed x:y | Invalid value for option '--seed' (ADDRESS): must look like",
        "watch --label a | Invalid value for option '--label' (KEY=VALUE): must look like key=value, was a",
        "watch --for ever | Invalid value for option '--for': must be a time with a unit",
        "ps 1 | Invalid value for positional parameter at index 0 (WORLD): \"1\"",
        "ps a b | Unmatched argument",
        "ps w[host] | Invalid value for positional parameter at index 0 (WORLD):"
            + " \"w[host]\": expected '=' and positions of host at position 6",
        "logs w[x] | Invalid value for positional parameter at index 0 (WORLD): \"w[x]\"",
        "logs w[0-3,5] | Invalid value for positional parameter at index 0 (WORLD): must name one"
            + " rank or a slice, such as 'train[3]' or 'train[slot=0..4]', was w[0-3,5]",
        "logs w[0] --lines 0 | Invalid value for option '--lines': must be at least 1",
        "shutdown now | Unmatched argument"
      })
  void namesAnInvalidArgumentAndTheHelpThatDescribesIt(String arguments, String reason) {
    assertThat(Main.run(arguments.split(" "))).isEqualTo(2);
    assertThat(text(err).lines())
        .singleElement()
        .asString()
        .startsWith(reason)
        .matches(".*; see `mesh.* --help`");
    assertThat(text(out)).isEmpty();
  }

  @Test
  void suggestsTheCommandThatWasMeant() {
    assertThat(Main.run("wrold")).isEqualTo(2);
    assertThat(text(err)).contains("'wrold' (did you mean world?)");
  }

  @ParameterizedTest
  @CsvSource({"demo, ''", "system, --config", "host, --config", "ps, --config", "watch, --config"})
  void namesAMissingFileInOneLine(String command, String option) {
    String missing = directory.resolve("missing").toString();
    String[] arguments = (command + " " + option).strip().concat(" " + missing).split(" ");

    assertThat(Main.run(arguments)).isEqualTo(1);
    assertThat(text(err)).startsWith("mesh " + command + ": " + missing + ": ").hasLineCount(1);
    assertThat(text(out)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "world create w --shape a=1 --label x=1 --label x=1",
        "world list --json",
        "world show w",
        "world stop w",
        "watch",
        "ps",
        "ps w[host=0,gpu=0..8:2] --actors",
        "logs w[0]",
        "links",
        "shutdown --json"
      })
  void failsInOneLineWithoutAMesh(String command) {
    String name = command.replaceAll("( w\\b.*| --.*)", "");

    assertThat(Main.run((command + " --seed akka://mesh@127.0.0.1:1").split(" "))).isEqualTo(1);
    assertThat(text(err))
        .isEqualTo(
            "mesh "
                + name
                + ": no mesh responds at akka://mesh@127.0.0.1:1; start one with `mesh system`, or"
                + " give the address of one of its nodes with --seed"
                + System.lineSeparator());
    assertThat(text(out)).isEmpty();
  }

  @Test
  @Tag("slow")
  void namesTheSourceThatListsNodesWithoutAnAnswer() throws IOException {
    Path settings = directory.resolve("mesh.conf");
    Files.writeString(
        settings,
        "akka.discovery.config.services.mine.endpoints = [{ host = 127.0.0.1, port = 1 }]");

    String command = "ps --config " + settings + " --discover config:mine";
    assertThat(Main.run(command.split(" "))).isEqualTo(1);
    assertThat(text(err))
        .isEqualTo(
            "mesh ps: no mesh responds at akka://mesh@127.0.0.1:1, which config:mine lists; start one"
                + " with `mesh system --discover config:mine`"
                + System.lineSeparator());
  }

  private static String text(ByteArrayOutputStream stream) {
    return stream.toString(StandardCharsets.UTF_8);
  }
}
