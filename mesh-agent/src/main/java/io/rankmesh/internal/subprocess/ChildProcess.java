package io.rankmesh.internal.subprocess;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.Signal;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.internal.os.OomKills;
import io.rankmesh.internal.os.Processes;
import io.rankmesh.internal.os.Signals;
import io.rankmesh.internal.subprocess.pipes.ProcessOutput;
import io.rankmesh.internal.subprocess.pipes.ProcessPipes;
import io.rankmesh.internal.time.WallClock;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A process that {@link ProcLauncher} started.
 *
 * <p>The standard input of a JVM proc is a pipe that stays open while this JVM runs. The child
 * detects the exit of its host by EOF on this pipe, even if the host was killed ({@link
 * ParentWatch}).
 */
public final class ChildProcess {
  private static final Logger LOG = LoggerFactory.getLogger(ChildProcess.class);
  private static final Outcome SIGKILL = new Outcome.Signaled(9);

  /**
   * A program that still runs this long after printing an exception is assumed to have handled it.
   */
  private static final Duration SLOW_EXIT = Duration.ofSeconds(15);

  private final ProcessHandle handle;
  private final ProcessTree tree;
  private final Process process;
  private final CompletionStage<ProcExit> exit;
  private final ProcessPipes pipes;
  private final Orphans orphans;
  private final OomKills oomKills;
  private final long oomKillsBefore;

  private volatile boolean isStoppedByHost;
  private volatile Optional<Instant> exitedAt = Optional.empty();

  /**
   * Monitors a process.
   *
   * @param oomKills the processes that were killed by the OOM killer
   */
  ChildProcess(Process process, ProcessPipes pipes, Orphans orphans, OomKills oomKills) {
    this.process = process;
    this.oomKills = oomKills;
    this.oomKillsBefore = oomKills.count();
    this.handle = process.toHandle();
    this.tree = new ProcessTree(handle);
    this.pipes = pipes;
    this.orphans = orphans;
    this.exit =
        Processes.exitOf(process)
            .thenCompose(exited -> {
              exitedAt = isStoppedByHost ? Optional.empty() : Optional.of(WallClock.now());
              return tree.whenStopped();
            })
            .thenCompose(exited -> orphans.end(process.exitValue() == 0))
            .exceptionally(this::onNotCleanedUp)
            .thenCompose(alone -> pipes.finish())
            .exceptionally(this::onNotCleanedUp)
            .thenApply(read -> exitNow())
            .minimalCompletionStage();
  }

  private @Nullable Void onNotCleanedUp(Throwable failure) {
    LOG.warn("{} has exited, but may have left processes or output behind", this, failure);
    return null;
  }

  private ProcExit exitNow() {
    Outcome outcome = Outcome.of(process.exitValue());
    if (outcome.equals(SIGKILL) && exitedAt.isPresent() && oomKills.explains(oomKillsBefore)) {
      outcome = new Outcome.OutOfMemory();
    }
    return new ProcExit(outcome, pipes.stderrTail(), exitedAt);
  }

  public boolean isAlive() {
    return Processes.isRunning(handle);
  }

  public long pid() {
    return handle.pid();
  }

  public ProcessOutput output() {
    return pipes.output();
  }

  /** Closes the standard input of the process. */
  public void closeInput() {
    write(new byte[0]);
  }

  /**
   * Writes to the standard input of the process. Blocks while the process does not read.
   *
   * @param bytes empty to close the input
   * @return false if the process has exited or closed its input
   */
  public boolean write(byte[] bytes) {
    try {
      if (bytes.length == 0) {
        process.getOutputStream().close();
      } else {
        process.getOutputStream().write(bytes);
        process.getOutputStream().flush();
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Requests a heartbeat from a JVM proc ({@link ParentWatch}). Does not block, because the pipe
   * has room for thousands of requests.
   */
  public void requestHeartbeat() {
    try {
      process.getOutputStream().write(0);
      process.getOutputStream().flush();
    } catch (IOException e) {
      // The process has exited.
    }
  }

  /**
   * Returns the exit of the process. The stage always completes normally. It completes after the
   * process has exited, its output has been read, and its remaining descendants have been killed.
   * Blocked output and filters ({@link Orphans}) delay it for a limited time. Dependent actions
   * must not block.
   */
  public CompletionStage<ProcExit> exit() {
    return exit;
  }

  /** Returns a warning about the processes that were killed after its {@link #exit}, if any. */
  public Optional<String> orphanWarning() {
    return orphans.warning();
  }

  /** Returns the last lines that the process has written to stderr so far, oldest first. */
  public List<String> stderrTail() {
    return pipes.stderrTail();
  }

  /**
   * Returns whether the process has just printed an exception. A program may then close its
   * connections long before it exits, so that its peers seem to fail first.
   */
  public boolean isFailing() {
    return output().sinceStderr().compareTo(SLOW_EXIT) < 0 && StackTrace.isAtEnd(stderrTail());
  }

  /**
   * Sends SIGTERM to the process and its descendants, so that a program behind a shell receives it
   * too. The exit is reported when all of them have exited. Only the first call has an effect.
   * Blocks for a few milliseconds.
   */
  public void terminate() {
    isStoppedByHost = isStoppedByHost || isAlive();
    orphans.stop();
    tree.terminate();
  }

  /** Sends SIGKILL to the process and its descendants. Blocks for a few milliseconds. */
  public void kill() {
    isStoppedByHost = isStoppedByHost || isAlive();
    orphans.stop();
    tree.kill();
  }

  /**
   * Sends a signal to the process or its whole tree, as {@link Signal} specifies. Blocks for a few
   * milliseconds.
   *
   * @throws IOException if the system cannot create the process that sends it
   */
  public void signal(Signal signal) throws IOException {
    if (signal == Signal.STOP || signal == Signal.CONT || signal == Signal.KILL) {
      tree.signal(signal.name());
    } else if (isAlive()) {
      Signals.send(List.of(pid()), signal.name());
    }
  }

  @Override
  public String toString() {
    return "process " + pid();
  }
}
