package io.rankmesh.it.program;

import io.rankmesh.testing.Processes;
import io.rankmesh.testing.Waiting;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A program's process and all its descendants. With {@code /proc}, this includes those whose
 * parents have exited: each inherits a variable in its environment.
 */
final class ProcessTree implements AutoCloseable {
  private static final String MARK = "MESH_IT_RUN";

  /** A variable of a host's guard, which the commands that the guard runs inherit. */
  private static final String GUARD = "MESH_GUARD=";

  private static final int MAX_ENVIRONMENT_BYTES = 1 << 20;

  private final String id = UUID.randomUUID().toString();
  private final byte[] buffer = new byte[MAX_ENVIRONMENT_BYTES];
  private final Process root;

  /** Starts the program. */
  ProcessTree(ProcessBuilder builder) throws IOException {
    builder.environment().put(MARK, id);
    root = builder.start();
  }

  Process root() {
    return root;
  }

  /** Returns the running processes. */
  List<ProcessHandle> running() {
    Stream<ProcessHandle> related =
        root.isAlive()
            ? Stream.concat(Stream.of(root.toHandle()), root.descendants())
            : Stream.empty();
    return Stream.concat(related, ProcessHandle.allProcesses().filter(this::isMarked))
        .distinct()
        .filter(Processes::isRunning)
        .toList();
  }

  /** Returns the running processes, without guards and their commands. */
  List<ProcessHandle> runningWithoutGuards() {
    return running().stream()
        .filter(process -> environment(process).filter(text -> !text.contains(GUARD)).isPresent())
        .toList();
  }

  /** Kills all processes, including those that start meanwhile, and waits until they are gone. */
  @Override
  public void close() {
    Waiting.until(
        "the end of process " + root.pid() + " and its descendants",
        () -> {
          List<ProcessHandle> running = running();
          running.forEach(ProcessHandle::destroyForcibly);
          return running.isEmpty() && !root.isAlive();
        });
  }

  private boolean isMarked(ProcessHandle process) {
    return environment(process).filter(text -> text.contains(MARK + "=" + id)).isPresent();
  }

  /** Reads only once, because a process may exit or run another program between two reads. */
  private Optional<String> environment(ProcessHandle process) {
    try (InputStream file = new FileInputStream("/proc/" + process.pid() + "/environ")) {
      int length = file.read(buffer);
      return length > 0
          ? Optional.of(new String(buffer, 0, length, StandardCharsets.ISO_8859_1))
          : Optional.empty();
    } catch (IOException e) {
      return Optional.empty(); // the process has exited, or belongs to another user
    }
  }
}
