package io.rankmesh.it.program;

import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A running program under test. Closing it ends the program and its children. When a test fails,
 * the failure includes the output of its programs: {@link OutputOfPrograms}.
 */
public final class Program implements AutoCloseable {
  private final String name;
  private final Process process;
  private final ProcessTree family;
  private final Output stdout;
  private final Output stderr;

  private Program(String name, ProcessTree family) {
    this.name = name;
    this.process = family.root();
    this.family = family;
    this.stdout = Output.of("stdout of " + process.pid(), process.getInputStream());
    this.stderr = Output.of("stderr of " + process.pid(), process.getErrorStream());
  }

  /** Runs {@code mesh} with these arguments, from the distribution. */
  public static Program mesh(String... arguments) {
    return start(Distribution.mesh(), arguments);
  }

  /** Runs {@code mesh} through another command, such as {@code unshare}. */
  public static Program meshThrough(List<String> before, String... arguments) {
    List<String> command = new ArrayList<>(before);
    command.addAll(Distribution.mesh());
    return start(command, arguments);
  }

  /** Runs {@code mesh} with these arguments and environment variables. */
  public static Program meshWith(Map<String, String> environment, String... arguments) {
    List<String> command = new ArrayList<>(Distribution.mesh());
    command.addAll(List.of(arguments));
    return start(Path.of(""), environment, command);
  }

  /** Runs {@code mesh} with these arguments, and pipes its output to a shell command. */
  public static Program meshPiped(String reader, String... arguments) {
    List<String> shell = new ArrayList<>(List.of("sh", "-c", "\"$@\" | " + reader, "sh"));
    shell.addAll(Distribution.mesh());
    return start(shell, arguments);
  }

  /**
   * Runs {@code mesh} with these arguments in a terminal with 30 rows and 120 columns. At the end,
   * prints {@code restored} if the terminal has the same settings as before. While the command is
   * stopped, prints {@code suspended} on the same condition, and resumes it after a line of input.
   *
   * @param output a file for everything that the terminal receives
   */
  public static Program meshInTerminal(Path output, String... arguments) {
    List<String> command = new ArrayList<>(Distribution.mesh());
    command.add(
        command.indexOf("-cp"), "-Dmesh.client.advanced.subscription-renewal=1s"); // its default
    command.addAll(List.of(arguments));
    String inTerminal =
        """
        stty rows 30 cols 120; before=$(stty -g); set -m; trap : INT
        '%s'
        while [ $? = 148 ]; do [ $before = $(stty -g) ] && echo suspended; read -r line; fg; done
        [ $before = $(stty -g) ] && echo restored
        """
            .formatted(String.join("' '", command));
    return start(
        Path.of(""),
        Map.of("TERM", "xterm", "SHELL", "/bin/sh"),
        List.of(
            "sh",
            "-c",
            "exec script -qfc \"$0\" /dev/null >\"$1\"",
            inTerminal,
            output.toString()));
  }

  /** Runs {@code mesh} with these arguments, and a file as its standard input. */
  public static Program meshReading(Path input, String... arguments) {
    List<String> shell = new ArrayList<>(List.of("sh", "-c", "exec \"$@\" < " + input, "sh"));
    shell.addAll(Distribution.mesh());
    return start(shell, arguments);
  }

  /**
   * Runs a program of the tests.
   *
   * @param before a prefix of the command, for example to run it on a host of a lab
   * @param options options of the JVM
   */
  public static Program ofTests(
      List<String> before, Class<?> main, List<String> options, String... arguments) {
    List<String> command = new ArrayList<>(before);
    command.addAll(Distribution.testProgram(main.getName(), options));
    return start(command, arguments);
  }

  static Program start(List<String> mesh, String... arguments) {
    List<String> command = new ArrayList<>(mesh);
    command.addAll(List.of(arguments));
    return start(Path.of(""), Map.of(), command);
  }

  /** Runs a command in a directory, with additional environment variables. */
  public static Program start(
      Path directory, Map<String, String> environment, List<String> command) {
    ProcessBuilder builder =
        new ProcessBuilder(Signal.interruptible(Distribution.withLauncherIfNeeded(command)))
            .directory(directory.toAbsolutePath().toFile());
    builder.environment().putAll(environment);
    try {
      Program program = new Program(name(command), new ProcessTree(builder));
      OutputOfPrograms.add(program);
      return program;
    } catch (IOException e) {
      throw new AssertionError("can't start " + command, e);
    }
  }

  /** Returns the command without the JVM and its options. */
  private static String name(List<String> command) {
    int main = command.indexOf("-cp") + 2;
    return String.join(" ", main == 1 ? command : command.subList(main, command.size()));
  }

  public long pid() {
    return process.pid();
  }

  public Output stdout() {
    return stdout;
  }

  public Output stderr() {
    return stderr;
  }

  /** Waits until the program has ended and its output is read; returns its exit code. */
  public int awaitExit() {
    return Waiting.get(
        "the end of " + this,
        process
            .onExit()
            .thenCombine(
                CompletableFuture.allOf(stdout.end(), stderr.end()),
                (ended, read) -> ended.exitValue()));
  }

  /** Writes to its standard input, as the user of a terminal does. */
  public void type(String keys) {
    try {
      process.getOutputStream().write(keys.getBytes(StandardCharsets.UTF_8));
      process.getOutputStream().flush();
    } catch (IOException e) {
      throw new AssertionError("can't write to the input of " + this, e);
    }
  }

  /** Closes its standard input. */
  public void closeInput() {
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      throw new AssertionError("can't close the input of " + this, e);
    }
  }

  public void send(Signal signal) {
    signal.sendTo(pid());
  }

  /** Sends the signal to the program and all its children. Guards keep enforcing their leases. */
  public void sendToAllButGuards(Signal signal) {
    family.runningWithoutGuards().forEach(process -> signal.sendTo(process.pid()));
  }

  /** Sends SIGINT to the program and all its children, as Ctrl-C in a terminal does. */
  public void pressCtrlC() {
    Signal.INT.sendToGroup(pid());
  }

  /** Waits for the first child whose command line contains {@code text}. */
  public ProcessHandle awaitChild(String text) {
    return Waiting.present(
        "a child " + text + " of " + this,
        () ->
            family.running().stream().filter(child -> describe(child).contains(text)).findFirst());
  }

  private static String describe(ProcessHandle process) {
    return process.pid() + " " + process.info().commandLine().orElse("");
  }

  /** Returns the running processes of the program and its children, one line each. */
  public List<String> running() {
    return family.running().stream().map(Program::describe).toList();
  }

  /**
   * Returns the running processes of the program and its children, without guards. Waits for the
   * guard of a host, which ends shortly after the host.
   */
  public List<String> left() {
    List<String> left = family.runningWithoutGuards().stream().map(Program::describe).toList();
    if (left.isEmpty()) {
      awaitNoneLeft();
    }
    return left;
  }

  /** Waits until the program and all its children have ended. */
  public void awaitNoneLeft() {
    Waiting.until("the end of " + this + " and its children", () -> running().isEmpty());
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  @Override
  public String toString() {
    return name + ", pid " + pid();
  }

  @Override
  public void close() {
    family.close();
  }
}
