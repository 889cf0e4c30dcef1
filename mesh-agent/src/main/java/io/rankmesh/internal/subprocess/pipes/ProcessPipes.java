package io.rankmesh.internal.subprocess.pipes;

import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.internal.os.NamedPipes;
import io.rankmesh.internal.time.AwakeClock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads the stdout and stderr of a process. Thread-safe. */
public final class ProcessPipes {
  private final Duration timeout;
  private final int stderrTailLines;
  private final OutputPump stdout;
  private final OutputPump stderr;
  private final CompletableFuture<Void> copied;
  private final ProcessOutput output;

  /**
   * Begins to read.
   *
   * @param timeout maximum time that {@link #finish} takes
   */
  public ProcessPipes(
      String name, NamedPipes pipes, ProcessOutput output, Duration timeout, int stderrTailLines)
      throws IOException {
    this.output = output;
    this.timeout = timeout;
    this.stderrTailLines = stderrTailLines;
    this.stdout = OutputPump.start(name + " stdout", pipes.openStdout(), Stream.STDOUT, output);
    this.stderr = OutputPump.start(name + " stderr", pipes.openStderr(), Stream.STDERR, output);
    this.copied = CompletableFuture.allOf(stdout.whenCopied(), stderr.whenCopied());
  }

  public ProcessOutput output() {
    return output;
  }

  /** Returns the last lines of stderr, oldest first. */
  public List<String> stderrTail() {
    return output.stderrTail(stderrTailLines);
  }

  /** Handles the exit of the process. Completes when its descendants have closed the pipes too. */
  public CompletableFuture<Void> exited() {
    output.exited();
    return copied.copy();
  }

  /**
   * Copies what is left in the pipes, and then closes the output.
   *
   * @return completes when that is done and echoed, or after the timeout. Copying then continues.
   */
  public CompletableFuture<Void> finish() {
    stdout.finish(timeout);
    stderr.finish(timeout);
    return AwakeClock.completeOnTimeout(
        copied.thenRun(output::close).thenCompose(closed -> output.whenEchoed()), null, timeout);
  }
}
