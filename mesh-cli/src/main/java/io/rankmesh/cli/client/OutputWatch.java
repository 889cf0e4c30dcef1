package io.rankmesh.cli.client;

import akka.Done;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.ProcessBuilder.Redirect;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Detects that nobody reads stdout any longer, for example after {@code | head -n 1}.
 *
 * <p>Java detects this only when it writes, which can be much later. GNU {@code tail -f} ends with
 * SIGPIPE at once, so a process of it shares stdout with this program. Without GNU tail, only
 * failed writes are detected.
 */
public final class OutputWatch implements AutoCloseable {
  private static final int SIGPIPE_EXIT_CODE = 141;

  private final CompletableFuture<Done> unread = new CompletableFuture<>();
  private Optional<Process> tail = Optional.empty();

  public OutputWatch() {
    String untilThisJvmEnds = "--pid=" + ProcessHandle.current().pid();
    try {
      Process process =
          new ProcessBuilder("tail", "-f", untilThisJvmEnds, "/dev/null")
              .redirectOutput(Redirect.INHERIT)
              .redirectError(Redirect.DISCARD)
              .start();
      tail = Optional.of(process);
      process.onExit().thenAccept(ended -> onExit(ended.exitValue()));
    } catch (IOException e) {
      // There is no tail on this machine.
    }
  }

  private void onExit(int code) {
    if (code == SIGPIPE_EXIT_CODE) {
      unread.complete(Done.getInstance());
    }
  }

  /** Completes when nobody reads stdout any longer. */
  public CompletableFuture<Done> whenUnread() {
    return unread;
  }

  /** Returns whether nobody reads stdout any longer, or writing to it has failed. */
  boolean isUnread(PrintWriter stdout) {
    return unread.isDone() || stdout.checkError();
  }

  @Override
  public void close() {
    tail.ifPresent(Process::destroy);
  }
}
