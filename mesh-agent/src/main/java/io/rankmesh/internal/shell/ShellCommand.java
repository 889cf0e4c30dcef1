package io.rankmesh.internal.shell;

import io.rankmesh.internal.os.Processes;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Prepares a process as a shell would start it. The process has the {@link UserEnvironment}, its
 * own PATH is searched, and a script without a {@code #!} line is run by {@code sh}.
 *
 * <p>Ctrl-C in the terminal reaches only its parent. On Linux, it runs in a session of its own, and
 * no signal is blocked or ignored. Without {@code setsid}, it ignores SIGINT and SIGHUP instead.
 * The JDK can do none of this, so the command is prefixed with system tools. Each of them execs the
 * next, which keeps the process ID.
 *
 * <p>All strings are {@linkplain NativeText native}.
 */
public final class ShellCommand {
  /** The tool that runs a command in a new session. */
  public static final String NEW_SESSION = "/usr/bin/setsid";

  /** What {@code execvp} searches if PATH is not set. */
  private static final String DEFAULT_PATH = "/bin:/usr/bin";

  /**
   * Executes arguments that were encoded by {@link #escaped}. Only for bytes that the JDK can't
   * pass, because {@code sh} may drop variables with unusual names.
   */
  private static final List<String> UNESCAPE =
      List.of(
          "/bin/sh",
          "-c",
          """
          for mesh_word; do
            case $mesh_word in *\\\\*) mesh_word=$(printf %b. "$mesh_word"); mesh_word=${mesh_word%.}; esac
            shift; set -- "$@" "$mesh_word"
          done; exec "$@"
          """,
          "sh");

  private ShellCommand() {}

  /**
   * Returns a builder for a process. Blocks while it looks for the program.
   *
   * @param command the program and its arguments
   * @param variables variables to set in addition to the user's
   * @param directory working directory; by default, that of this JVM
   * @throws CommandException if the program does not exist or is not executable
   * @throws IOException if the directory or a variable can't be used
   */
  public static ProcessBuilder builder(
      List<String> command, Map<String, String> variables, Optional<String> directory)
      throws IOException {
    ProcessBuilder builder = new ProcessBuilder();
    UserEnvironment.restore(builder);
    for (Map.Entry<String, String> variable : variables.entrySet()) {
      if (!NativeText.isPassedUnchanged(variable.getKey() + variable.getValue())) {
        throw new IOException(
            "the variable %s is not valid %s, the encoding of its host"
                .formatted(variable.getKey(), NativeText.LOCALE));
      }
      builder.environment().put(variable.getKey(), variable.getValue());
    }
    if (directory.isPresent()) {
      if (!isAccessible(directory.get())) {
        throw new IOException(
            "the working directory " + directory.get() + " does not exist or is not accessible");
      }
      builder.directory(new File(directory.get()));
      builder.environment().put("PWD", builder.directory().getAbsolutePath());
    }
    // The JDK can't look for a program whose name it can't encode.
    if (NativeText.isPassedUnchanged(command.get(0))) {
      requireProgram(command.get(0), builder);
    }
    List<String> words = Stream.concat(Tools.get().prefix.stream(), command.stream()).toList();
    return builder.command(
        words.stream().allMatch(NativeText::isPassedUnchanged)
            ? words
            : Stream.concat(UNESCAPE.stream(), words.stream().map(ShellCommand::escaped)).toList());
  }

  /**
   * Returns a command that the kernel kills when the calling thread ends, which must also start it.
   * The command is unchanged on a system without {@code setpriv --pdeathsig}.
   */
  public static List<String> tiedToThisThread(List<String> command) throws IOException {
    return Tools.get().hasDeathSignal
        ? Stream.concat(deathSignal().stream(), command.stream()).toList()
        : command;
  }

  /**
   * Returns a command prefix that kills the process when this thread ends. Its path leads through
   * the thread's directory in /proc, so the start fails if the thread has ended before setpriv
   * runs.
   */
  private static List<String> deathSignal() throws IOException {
    Path thread = Path.of("/proc/thread-self").toRealPath(); // /proc/PID/task/TID
    return List.of("/usr/bin/setpriv", "--pdeathsig", "KILL", thread + "/../../../../usr/bin/env");
  }

  /** Returns whether a process can run in this directory. */
  public static boolean isAccessible(String directory) {
    File file = new File(directory);
    return file.isDirectory() && file.canExecute();
  }

  private static void requireProgram(String program, ProcessBuilder process)
      throws CommandException {
    File directory = process.directory();
    if (program.contains("/")) {
      requireExecutable(program, resolve(directory, program));
      return;
    }
    String path = process.environment().getOrDefault("PATH", DEFAULT_PATH);
    List<File> found =
        Stream.of(path.split(":", -1))
            .map(entry -> new File(resolve(directory, entry.isEmpty() ? "." : entry), program))
            .filter(File::isFile)
            .toList();
    if (found.isEmpty()) {
      String remedy =
          resolve(directory, program).isFile()
              ? "use ./" + program + " for the file in the working directory"
              : "give its path, or add its directory to the PATH of the job";
      throw CommandException.notFound(program, "command not found; " + remedy);
    }
    File first = found.stream().filter(File::canExecute).findFirst().orElse(found.get(0));
    requireExecutable(first.getPath(), first);
  }

  private static void requireExecutable(String name, File file) throws CommandException {
    if (!file.exists()) {
      throw CommandException.notFound(name, "No such file or directory");
    }
    if (file.isDirectory()) {
      throw CommandException.notExecutable(name, "Is a directory");
    }
    if (!file.canExecute()) {
      throw CommandException.notExecutable(name, "Permission denied; it is not executable");
    }
  }

  /**
   * @param directory null for the working directory of this JVM
   */
  private static File resolve(File directory, String path) {
    return path.startsWith("/") ? new File(path) : new File(directory, path);
  }

  /** Encodes a word in ASCII for {@code printf %b}. */
  private static String escaped(String word) {
    StringBuilder text = new StringBuilder();
    for (byte next : NativeText.bytes(word)) {
      if (next < 0 || next == '\\') {
        text.append("\\0%03o".formatted(next));
      } else {
        text.append((char) next);
      }
    }
    return text.toString();
  }

  /** The system tools, which are tried out when the first process needs them. */
  private static final class Tools {
    private static Optional<Tools> known = Optional.empty();

    final List<String> prefix = prefix();
    final boolean hasDeathSignal = new File("/proc/thread-self").exists() && works(deathSignal());

    private Tools() throws IOException {}

    /**
     * Returns the tools of this machine, which are detected once. Throws if no process can be
     * started, because every tool would then seem to be missing.
     */
    static synchronized Tools get() throws IOException {
      if (known.isEmpty()) {
        known = Optional.of(new Tools());
      }
      return known.get();
    }

    /** Returns the tools that this system has. The last one searches the PATH. */
    private static List<String> prefix() throws IOException {
      if (!new File(NEW_SESSION).canExecute()) {
        return List.of("/bin/sh", "-c", "trap '' HUP INT; exec \"$@\"", "sh");
      }
      List<List<String>> optional = new ArrayList<>();
      optional.add(List.of("/usr/bin/env", "--default-signal"));
      UserEnvironment.openFiles()
          .ifPresent(soft -> optional.add(List.of("/usr/bin/prlimit", "--nofile=" + soft + ":")));
      List<String> prefix = new ArrayList<>();
      for (List<String> tool : optional) {
        if (works(tool)) {
          prefix.addAll(tool);
        }
      }
      prefix.addAll(List.of(NEW_SESSION, "--"));
      return List.copyOf(prefix);
    }

    private static boolean works(List<String> tool) throws IOException {
      ProcessBuilder trial =
          new ProcessBuilder(Stream.concat(tool.stream(), Stream.of("/bin/true")).toList())
              .redirectOutput(Redirect.DISCARD)
              .redirectError(Redirect.DISCARD);
      return new File(tool.get(0)).canExecute() && Processes.await(Processes.start(trial)) == 0;
    }
  }
}
