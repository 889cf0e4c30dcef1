package io.rankmesh.internal.subprocess;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rankmesh.internal.concurrent.RetryingPool;
import io.rankmesh.internal.concurrent.Threads;
import io.rankmesh.internal.os.Processes;
import io.rankmesh.internal.shell.ShellCommand;
import io.rankmesh.internal.time.WallClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Supplier;

/**
 * One run of {@code guard.sh}, whose header describes its input. A separate thread writes that
 * input, so that a paused guard never blocks the host. Thread-safe.
 */
final class GuardProcess {
  /** A lease of at least this length has no deadline, so its guard needs no renewals. */
  static final Duration FOREVER = Duration.ofDays(100);

  private static final String SCRIPT = script();
  private static final Path UPTIME = Path.of("/proc/uptime");
  private static final boolean HAS_UPTIME = Files.isReadable(UPTIME);
  private static final long TICK_MS = 10;

  /**
   * Maximum number of input lines queued for the guard. A guard that falls further behind is
   * killed.
   */
  private static final int MAX_QUEUED_LINES = 100_000;

  /**
   * How long the thread that writes to the guard may be idle before it ends. This exceeds the
   * interval between lease renewals, so that a renewal never has to wait for a new thread.
   */
  private static final Duration WRITER_IDLE = Duration.ofMinutes(1);

  private final String mark = UUID.randomUUID().toString();
  private final Supplier<Duration> lease;
  private final Process process;
  private final ThreadPoolExecutor writer;
  private String deadline;

  /** Starts a guard. It knows its deadline even if this JVM is paused before it sends a line. */
  GuardProcess(String marks, Supplier<Duration> lease) throws IOException {
    this.lease = lease;
    this.deadline = currentDeadline();
    List<String> command = new ArrayList<>();
    if (Files.isExecutable(Path.of(ShellCommand.NEW_SESSION))) {
      command.add(ShellCommand.NEW_SESSION); // not paused with the host's process group
    }
    command.addAll(List.of("/bin/sh", "-c", SCRIPT, "mesh-guard", deadline));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put(OrphanReaper.MARK, mark);
    builder.environment().put("MESH_GUARD", marks); // other users can read arguments
    builder.redirectError(ProcessBuilder.Redirect.DISCARD);
    this.process = OrphanReaper.start(mark, () -> Processes.start(builder));
    this.writer =
        RetryingPool.of(
            1,
            WRITER_IDLE,
            new LinkedBlockingQueue<>(MAX_QUEUED_LINES),
            task -> Threads.daemon("guard-input", task));
    writer.setRejectedExecutionHandler((line, full) -> process().toHandle().destroyForcibly());
  }

  Process process() {
    return process;
  }

  /** Returns the {@link OrphanReaper#MARK} of the guard's own processes. */
  String mark() {
    return mark;
  }

  void add(long pid) {
    send("+ " + pid);
  }

  void remove(long pid) {
    send("- " + pid);
  }

  /** Sends the current deadline of the lease. */
  synchronized void renew() throws IOException {
    String next = currentDeadline();
    if (!next.equals(deadline)) {
      deadline = next;
      send("@ " + next);
    }
  }

  /**
   * Returns the end of the lease in the guard's ticks. Reads the clock first, so that a pause can
   * only shorten the lease.
   */
  private String currentDeadline() throws IOException {
    long nowTicks =
        HAS_UPTIME
            ? Long.parseLong(Files.readString(UPTIME).split(" ", 2)[0].replace(".", ""))
            : WallClock.now().toEpochMilli() / TICK_MS;
    Duration remaining = lease.get();
    return remaining.compareTo(FOREVER) >= 0
        ? "never"
        : Long.toString(nowTicks + remaining.toMillis() / TICK_MS);
  }

  /** Returns whether the guard has reached a deadline. It reports this before it kills. */
  boolean hasExpired() {
    try {
      return process.getInputStream().available() > 0;
    } catch (IOException closed) {
      return false;
    }
  }

  /** Tells the guard to exit without searching for processes. */
  void dismiss() {
    send("exit");
  }

  /** Makes the guard act as if this JVM had exited. */
  void closeInput() {
    write(OutputStream::close);
  }

  private void send(String line) {
    write(input -> {
      input.write((line + "\n").getBytes(UTF_8));
      input.flush();
    });
  }

  private interface Write {
    void to(OutputStream input) throws IOException;
  }

  private void write(Write write) {
    writer.execute(() -> {
      try {
        write.to(process.getOutputStream());
      } catch (IOException e) {
        // The guard has exited. Its replacement is notified of all children.
      }
    });
  }

  /** Returns the script without comments and indentation, because {@code ps} shows it. */
  private static String script() {
    try (InputStream in = GuardProcess.class.getResourceAsStream("guard.sh")) {
      if (in == null) {
        throw new IllegalStateException("guard.sh is not on the class path");
      }
      return new String(in.readAllBytes(), UTF_8).replaceAll("(?m)^ *(#.*\n)?", "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
