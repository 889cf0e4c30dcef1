package io.rankmesh.cli.client;

import akka.Done;
import io.rankmesh.internal.os.Processes;
import io.rankmesh.internal.shell.ShellCommand;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Detects a broken pipe on stdout, for example after {@code | head -n 1}.
 *
 * <p>Java detects this only when it writes, which can be much later. GNU {@code tail -f} exits with
 * SIGPIPE immediately, so this class runs one on the same stdout. Without GNU tail, only failed
 * writes are detected.
 */
public final class OutputWatch implements AutoCloseable {
  private static final int SIGPIPE_EXIT_CODE = 141;

  private final CompletableFuture<Done> pipeBroken = new CompletableFuture<>();
  private Optional<Process> tail = Optional.empty();

  public OutputWatch() {
    String untilThisJvmExits = "--pid=" + ProcessHandle.current().pid();
    List<String> command = List.of("tail", "-f", untilThisJvmExits, "/dev/null");
    try {
      // Tie tail to this thread. With --pid alone, tail would keep the pipe open for as long as
      // this JVM is a zombie process.
      Process process =
          new ProcessBuilder(ShellCommand.tiedToThisThread(command))
              .redirectOutput(Redirect.INHERIT)
              .redirectError(Redirect.DISCARD)
              .start();
      tail = Optional.of(process);
      Processes.exitOf(process).thenAccept(this::onExit);
    } catch (IOException e) {
      // There is no tail on this machine.
    }
  }

  private void onExit(int code) {
    if (code == SIGPIPE_EXIT_CODE) {
      pipeBroken.complete(Done.getInstance());
    }
  }

  /** Completes when the reader has closed stdout. */
  public CompletableFuture<Done> whenPipeBroken() {
    return pipeBroken;
  }

  @Override
  public void close() {
    tail.ifPresent(Process::destroy);
  }
}
