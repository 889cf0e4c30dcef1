package io.rankmesh.cli.run;

import io.rankmesh.MeshProgram;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A control plane and hosts on this machine, as child processes. They exit when this JVM does, even
 * if it is killed.
 */
final class MeshProcesses implements AutoCloseable {
  private static final String MAIN = "io.rankmesh.cli.Main";
  private static final long TERMINATE_MS = 10_000;
  private static final long KILL_MS = 5000;
  private static final long READ_MS = 1000;
  private static final int ERROR_LINES = 20;
  private static final int SIGNAL_BASE = 128;

  /** Linux accepts arguments of up to 128 KiB. A character has up to 3 bytes. */
  private static final int LONG_ARGUMENT = 40_000;

  /**
   * Ports below the range from which the kernel assigns ports, so that it gives none of them to
   * another process before we bind it.
   */
  private static final int FIRST_PORT = 20_000;

  private static final int END_PORT = 32_000;

  /** Options that speed up startup but harm long-running programs. */
  private static final Pattern FAST_STARTUP = Pattern.compile("-XX:TieredStopAtLevel=.*|-Xss.*");

  private final List<Process> processes = new ArrayList<>();
  private final List<CompletableFuture<Void>> outputs = new ArrayList<>();
  private volatile boolean closed;

  /** Returns a port of the loopback address that is not in use. */
  static int freePort() {
    int port = ThreadLocalRandom.current().nextInt(FIRST_PORT, END_PORT);
    return isFree(port) ? port : freePort();
  }

  /** Returns this port if it is free and not 0, otherwise a free one. */
  static int freePort(int preferred) {
    return preferred != 0 && isFree(preferred) ? preferred : freePort();
  }

  private static boolean isFree(int port) {
    try (ServerSocket free = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return free.isBound();
    } catch (IOException inUse) {
      return false;
    }
  }

  /**
   * Starts a command of this program, and passes each line of its output to a consumer.
   *
   * @return completes when the process exits; fails if it exits abnormally before {@link #close}
   */
  synchronized CompletableFuture<Void> start(
      String name, Consumer<String> stdout, Consumer<String> stderr, List<String> arguments) {
    List<String> command = java(ManagementFactory.getRuntimeMXBean().getInputArguments());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), MAIN));
    command.addAll(arguments);
    try {
      ProcessBuilder builder = builder(command);
      builder.environment().put(MeshProgram.EXIT_WITH_PARENT, "true");
      Process process = launch(builder);
      ConcurrentLinkedDeque<String> errors = new ConcurrentLinkedDeque<>();
      outputs.add(forward(name, process.inputReader(), stdout, new ConcurrentLinkedDeque<>()));
      CompletableFuture<Void> read = forward(name, process.errorReader(), stderr, errors);
      outputs.add(read);
      return process
          .onExit()
          .thenCompose(exit -> read.completeOnTimeout(null, READ_MS, TimeUnit.MILLISECONDS))
          .thenRun(() -> onExit(name, process.exitValue(), List.copyOf(errors)));
    } catch (IOException e) {
      throw new IllegalStateException(name + " can't be started: " + e.getMessage(), e);
    }
  }

  /**
   * Starts a user's program, which inherits the standard streams of this process.
   *
   * @param arguments options, class path, main class and arguments
   */
  synchronized Process run(List<String> arguments) throws IOException {
    List<String> command =
        java(
            ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> !FAST_STARTUP.matcher(option).matches())
                .toList());
    command.addAll(arguments);
    return launch(builder(command).inheritIO());
  }

  /**
   * Returns a builder for a JVM. The JVM reads its arguments from a file if one of them may be too
   * long for the operating system, such as a class path with a thousand jars.
   */
  private static ProcessBuilder builder(List<String> java) throws IOException {
    if (java.stream().allMatch(argument -> argument.length() < LONG_ARGUMENT)) {
      return new ProcessBuilder(java);
    }
    Path file = Files.createTempFile("rankmesh-", ".args"); // only the user has access
    file.toFile().deleteOnExit();
    List<String> quoted =
        java.stream()
            .skip(1)
            .map(argument -> argument.replace("\\", "\\\\").replace("\"", "\\\""))
            .map(argument -> '"' + argument.replace("\n", "\\n") + '"')
            .toList();
    Files.write(file, quoted, Charset.forName(System.getProperty("sun.jnu.encoding")));
    return new ProcessBuilder(java.get(0), "@" + file);
  }

  private Process launch(ProcessBuilder builder) throws IOException {
    if (closed) {
      throw new IllegalStateException("interrupted");
    }
    Process process = builder.start();
    processes.add(process);
    return process;
  }

  /** Returns whether the processes are being terminated. */
  boolean isClosed() {
    return closed;
  }

  /**
   * Terminates the remaining processes, and kills those that have not exited after 10 s. Returns
   * when their children, such as the procs of hosts, have exited too, and all output has been read.
   * No process can be started afterwards.
   */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    CompletableFuture<Void> exited =
        CompletableFuture.allOf(
            processes.stream()
                .flatMap(
                    process -> Stream.concat(Stream.of(process.toHandle()), process.descendants()))
                .map(ProcessHandle::onExit)
                .toArray(CompletableFuture[]::new));
    processes.forEach(process -> process.toHandle().destroy());
    await(exited, TERMINATE_MS);
    processes.forEach(process -> process.toHandle().destroyForcibly());
    await(exited, KILL_MS);
    await(CompletableFuture.allOf(outputs.toArray(CompletableFuture[]::new)), READ_MS);
  }

  private static void await(CompletableFuture<Void> exited, long timeoutMs) {
    exited.copy().completeOnTimeout(null, timeoutMs, TimeUnit.MILLISECONDS).join();
  }

  /** Returns a command line with options of this JVM, such as its archive. */
  private static List<String> java(List<String> options) {
    List<String> command = new ArrayList<>();
    command.add(ProcessHandle.current().info().command().orElse("java"));
    command.add("-Dmesh.detection=patient");
    command.addAll(options);
    return command;
  }

  /** Forwards each line to the consumer, and retains the last few. */
  private CompletableFuture<Void> forward(
      String name,
      BufferedReader output,
      Consumer<String> consumer,
      ConcurrentLinkedDeque<String> last) {
    CompletableFuture<Void> drained = new CompletableFuture<>();
    Runnable reading =
        () -> {
          try (output) {
            output
                .lines()
                .forEach(
                    line -> {
                      consumer.accept(line);
                      last.add(line);
                      if (last.size() > ERROR_LINES) {
                        last.remove();
                      }
                    });
          } catch (IOException | UncheckedIOException e) {
            // The process has exited.
          } finally {
            drained.complete(null);
          }
        };
    Thread thread = new Thread(reading, "output of " + name);
    thread.setDaemon(true);
    thread.start();
    return drained;
  }

  private void onExit(String name, int code, List<String> errors) {
    if (!closed && code != 0) {
      boolean signaled = code > SIGNAL_BASE;
      Outcome outcome =
          signaled ? new Outcome.Signaled(code - SIGNAL_BASE) : new Outcome.Exited(code);
      throw new IllegalStateException(name + " " + new ProcExit(outcome, errors));
    }
  }
}
