package io.rankmesh.internal.process.output;

import io.rankmesh.admin.RankOutput.Stream;
import io.rankmesh.protocol.time.AwakeClock;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads the stdout and stderr of a process. Thread-safe. */
public final class ProcessPipes {
  private final Duration timeout;
  private final int stderrTailLines;
  private final CompletableFuture<InputStream> stdoutPipe = new CompletableFuture<>();
  private final CompletableFuture<InputStream> stderrPipe = new CompletableFuture<>();
  private final OutputPump stdout;
  private final OutputPump stderr;
  private final CompletableFuture<Void> copied;
  private final ProcessOutput output;

  /**
   * Starts the threads before the process, so that they are ready however soon it exits. The caller
   * must then call {@link #connect} or {@link #cancel}.
   *
   * @param timeout maximum time that {@link #finish} takes
   */
  public ProcessPipes(String name, ProcessOutput output, Duration timeout, int stderrTailLines) {
    this.output = output;
    this.timeout = timeout;
    this.stderrTailLines = stderrTailLines;
    this.stdout = OutputPump.start(name + " stdout", stdoutPipe, Stream.STDOUT, output);
    this.stderr = OutputPump.start(name + " stderr", stderrPipe, Stream.STDERR, output);
    this.copied = CompletableFuture.allOf(stdout.whenCopied(), stderr.whenCopied());
  }

  /** Begins to read. */
  public void connect(Process process) {
    stdoutPipe.complete(process.getInputStream());
    stderrPipe.complete(process.getErrorStream());
  }

  /** Ends the threads, because the process could not be started. */
  public void cancel() {
    stdoutPipe.complete(InputStream.nullInputStream());
    stderrPipe.complete(InputStream.nullInputStream());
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
    return copied
        .thenRun(output::close)
        .thenCompose(closed -> output.whenEchoed())
        .acceptEither(AwakeClock.after(timeout), first -> {});
  }
}
