package io.rankmesh.internal.process;

import io.rankmesh.internal.os.OomKills;
import io.rankmesh.internal.process.environment.JvmCommand;
import io.rankmesh.internal.process.output.OutputForwarder;
import io.rankmesh.internal.process.output.OutputLog;
import io.rankmesh.internal.process.output.OutputReader;
import io.rankmesh.internal.process.output.OutputSink;
import io.rankmesh.internal.shell.ShellCommand;
import io.rankmesh.topology.ProcId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Starts the processes of procs and forwards their output. Ensures that no process outlives this
 * JVM ({@link ChildGuard}), and that no descendant outlives the process that started it ({@link
 * OrphanReaper}). Thread-safe.
 */
public final class ProcLauncher implements AutoCloseable {
  private final OutputForwarder output;
  private final Duration outputTimeout;
  private final int stderrTailLines;
  private final ChildGuard unleased;
  private final OrphanReaper orphans = new OrphanReaper();
  private final OomKills oomKills = OomKills.ofThisCgroup();

  /**
   * Creates a launcher that forwards the output of children to {@code sink}.
   *
   * @param outputTimeout maximum time that children, and their exits, wait for a blocked sink
   * @param stderrTailLines number of stderr lines in an exit; together they have at most 16,384
   *     characters
   * @param orphanGrace time in whole seconds that children get to exit after this JVM has exited,
   *     and again after SIGTERM
   */
  public ProcLauncher(
      OutputSink sink, Duration outputTimeout, int stderrTailLines, Duration orphanGrace) {
    this.output = new OutputForwarder(sink, outputTimeout);
    this.outputTimeout = outputTimeout;
    this.stderrTailLines = stderrTailLines;
    this.unleased = new ChildGuard(orphanGrace, () -> GuardProcess.FOREVER);
  }

  /** Starts a process that needs no lease. */
  public ChildProcess launch(
      ProcId proc,
      List<String> command,
      Map<String, String> variables,
      Optional<String> directory,
      OutputLog log)
      throws IOException {
    return launch(proc, command, variables, directory, log, Optional.empty());
  }

  /**
   * Starts a process as a {@link ShellCommand}. Blocks for a few milliseconds, so call this method
   * on a dispatcher for blocking calls.
   *
   * @param proc the proc that the process belongs to; identifies its output
   * @param command the program and its arguments, passed on without a shell
   * @param variables environment variables to set in addition to those of the host
   * @param directory working directory; by default, that of the host
   * @param log stores the lines that the process writes to stdout and stderr
   * @param term the process runs only during this term; empty if it needs no lease
   * @throws IOException if the program does not exist or may not be executed, or if the system
   *     cannot create another process; the message states the reason in one line
   */
  public ChildProcess launch(
      ProcId proc,
      List<String> command,
      Map<String, String> variables,
      Optional<String> directory,
      OutputLog log,
      Optional<LeaseTerm> term)
      throws IOException {
    ProcessBuilder builder = ShellCommand.builder(command, variables, directory);
    ChildGuard guard = term.map(LeaseTerm::guard).orElse(unleased);
    String mark = guard.prepare();
    builder.environment().put(OrphanReaper.MARK, mark);
    Process process;
    try {
      if (term.isPresent()) {
        term.get().require();
      }
      process = JvmCommand.start(builder);
    } catch (IOException e) {
      guard.forget(mark);
      String reason = String.valueOf(e.getMessage()).lines().collect(Collectors.joining(" "));
      throw new IOException(reason, e);
    }
    if (term.filter(LeaseTerm::hasExpired).isPresent()) { // this JVM was paused during the fork
      process.toHandle().destroyForcibly();
    } else {
      register(guard, mark, process.toHandle(), proc);
    }
    ChildProcess child = watch(process, new ProcessOwner(proc, log), mark);
    child.exit().thenRun(() -> guard.forget(mark));
    return child;
  }

  /**
   * Terminates the remaining processes within seconds. Must not be called while a launch is in
   * progress.
   */
  @Override
  public void close() {
    unleased.close();
  }

  private void register(ChildGuard guard, String mark, ProcessHandle process, ProcId proc) {
    try {
      guard.watch(mark, process);
    } catch (IOException e) {
      String why = "this process may outlive its host, because it has no guard: " + e.getMessage();
      output.line(proc, OutputSink.Stream.STDERR, why);
    }
  }

  private ChildProcess watch(Process process, ProcessOwner owner, String mark) {
    boolean watched = false;
    try {
      OutputLog tail = OutputLog.stderrTail(stderrTailLines);
      CompletableFuture<Void> stdout =
          OutputReader.start(
              owner.proc() + " stdout",
              process.getInputStream(),
              line -> {
                owner.log().add(line);
                output.line(owner.proc(), OutputSink.Stream.STDOUT, line);
              });
      CompletableFuture<Void> stderr =
          OutputReader.start(
              owner.proc() + " stderr",
              process.getErrorStream(),
              line -> {
                tail.add(line);
                owner.log().add(line);
                output.line(owner.proc(), OutputSink.Stream.STDERR, line);
              });
      CompletableFuture<Void> forwarded =
          CompletableFuture.allOf(stdout, stderr).thenCompose(read -> output.flush());
      ChildProcess child =
          new ChildProcess(process, owner, forwarded, outputTimeout, orphans, mark, tail, oomKills);
      watched = true;
      return child;
    } finally {
      if (!watched) { // its output cannot be read: do not leave it untracked
        process.destroyForcibly();
      }
    }
  }
}
