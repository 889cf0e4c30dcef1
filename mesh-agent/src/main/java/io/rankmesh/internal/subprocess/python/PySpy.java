package io.rankmesh.internal.subprocess.python;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.rankmesh.internal.os.ProcessState;
import io.rankmesh.internal.os.Processes;
import io.rankmesh.internal.os.TemporaryFiles;
import io.rankmesh.internal.shell.UserEnvironment;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs py-spy in its non-blocking mode. It never suspends a process, so it can be killed at any
 * time, but the dump of a running process may fail.
 */
record PySpy(Path program) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * The file name of a frame that CPython puts below a constructor once it has optimized the call.
   * Tracebacks omit it, and it would make equal stacks differ.
   */
  private static final String CONSTRUCTOR_SHIM = "__init__";

  private static final int ROOT = 0;
  private static final int WRITABLE_BY_ALL = 02;

  /**
   * The sticky bit of a file mode. In a sticky directory, such as /tmp, only the owner of a file
   * can replace it.
   */
  private static final int STICKY = 01000;

  /**
   * A dump has failed. The message names the cause and the remedy, and is the same on all ranks.
   */
  static final class Unavailable extends Exception {
    private static final long serialVersionUID = 1L;

    Unavailable(String message) {
      super(message, null, false, false);
    }
  }

  /**
   * Searches the directory of a process's interpreter, its PATH, and the PATH of the host. The
   * first is most likely to support that version of Python. The process chooses the first two, and
   * may have fewer privileges than the host, so only a {@linkplain #ifProtected protected} file
   * counts there.
   */
  static PySpy find(long pid) throws Unavailable {
    Optional<PySpy> found =
        ProcessState.ofOnly(pid)
            .filter(process -> process.state() != 'D') // reading its memory might never end
            .flatMap(process ->
                in(Stream.concat(
                        ProcessState.programDirectories(pid).stream(),
                        directories(ProcessState.variable(pid, "PATH").orElse(""))))
                    .flatMap(file -> ifProtected(file).stream())
                    .findFirst())
            .or(() ->
                in(directories(UserEnvironment.variables().getOrDefault("PATH", ""))).findFirst())
            .map(PySpy::new);
    return found.orElseThrow(() ->
        new Unavailable(
            "py-spy was not found; run \"pip install py-spy\" on the host, in the"
                + " environment of the program; if other users can modify that environment,"
                + " put py-spy on the PATH of the host"));
  }

  private static Stream<String> directories(String path) {
    return Stream.of(path.split(File.pathSeparator)).filter(entry -> entry.startsWith("/"));
  }

  private static Stream<Path> in(Stream<String> directories) {
    return directories
        .map(directory -> new File(directory, "py-spy"))
        .filter(file -> file.isFile() && file.canExecute())
        .map(File::toPath);
  }

  /**
   * Returns the real path of a file if it and its directories belong to root or the host's user,
   * and are not world-writable. The same applies to a symbolic link to it.
   */
  private static Optional<Path> ifProtected(Path file) {
    try {
      List<Object> owners = List.of(ROOT, Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
      Path named = requireNonNull(file.getParent()).toRealPath().resolve(file.getFileName());
      Path real = named.toRealPath();
      for (Path start : List.of(named, real)) {
        for (Path path = start; path != null; path = path.getParent()) {
          Object owner = Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS);
          int mode = (int) Files.getAttribute(path, "unix:mode");
          if (!owners.contains(owner) || (mode & (WRITABLE_BY_ALL | STICKY)) == WRITABLE_BY_ALL) {
            return Optional.empty();
          }
        }
      }
      return Optional.of(real);
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Returns the threads of a process, the main thread first. Blocks for at most the timeout. */
  List<PythonThread> dump(long pid, Duration timeout) throws Unavailable {
    try {
      Path output = TemporaryFiles.newFile("mesh-py-spy", ".json"); // a read of a pipe could hang
      try {
        int exitCode = run(pid, output, timeout);
        String text = new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
        if (exitCode != 0) {
          throw failure(text.lines().findFirst().orElse("exit code " + exitCode));
        }
        return threads(pid, JSON.readTree(text));
      } finally {
        Files.delete(output);
      }
    } catch (IOException e) {
      throw failure(String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
    }
  }

  private int run(long pid, Path output, Duration timeout) throws IOException, Unavailable {
    ProcessBuilder builder =
        new ProcessBuilder(
                program.toString(), "dump", "--json", "--nonblocking", "--pid", Long.toString(pid))
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().remove("RUST_LOG");
    Process process = Processes.start(builder);
    try {
      if (process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        return process.exitValue();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    List<ProcessHandle> wrapped = process.descendants().toList();
    process.destroyForcibly();
    wrapped.forEach(ProcessHandle::destroyForcibly);
    throw outOfTime();
  }

  static Unavailable outOfTime() {
    return new Unavailable(
        "py-spy ran out of time; select fewer ranks, or raise mesh.client.inspect-timeout");
  }

  private static Unavailable failure(String error) {
    if (error.matches("(?i).*(permission denied: try|operation not permitted).*")) {
      return new Unavailable(
          "py-spy may not read their memory; set the sysctl kernel.yama.ptrace_scope to 0, or give"
              + " py-spy the capability CAP_SYS_PTRACE");
    }
    String cause = error.replaceFirst("^Error: ", "").replaceAll("0x\\p{XDigit}+", "0x...");
    return new Unavailable(
        "py-spy failed ("
            + cause
            + "); if it does not support this Python, run \"pip install --upgrade py-spy\"");
  }

  private static List<PythonThread> threads(long pid, JsonNode dump) throws Unavailable {
    List<PythonThread> threads = new ArrayList<>();
    for (JsonNode thread : dump) {
      List<PythonThread.Frame> frames = new ArrayList<>();
      for (JsonNode frame : thread.path("frames")) {
        String file = frame.path("filename").asText();
        if (file.equals(CONSTRUCTOR_SHIM)) {
          continue;
        }
        frames.add(
            new PythonThread.Frame(
                frame.path("name").asText(),
                file,
                frame.path("short_filename").asText(file),
                frame.path("line").asInt()));
      }
      String name = thread.path("thread_name").asText("");
      boolean isMain = thread.path("os_thread_id").asLong() == pid || name.equals("MainThread");
      if (!frames.isEmpty()) {
        threads.add(
            isMain ? 0 : threads.size(),
            new PythonThread(
                name.isEmpty() ? isMain ? "MainThread" : "without a name" : name,
                thread.path("active").asBoolean(),
                frames));
      }
    }
    if (threads.isEmpty()) {
      throw new Unavailable("they run no Python code at the moment");
    }
    return threads;
  }
}
