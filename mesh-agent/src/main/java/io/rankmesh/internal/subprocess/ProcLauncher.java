package io.rankmesh.internal.subprocess;

import io.rankmesh.internal.os.NamedPipes;
import io.rankmesh.internal.os.OomKills;
import io.rankmesh.internal.os.Processes;
import io.rankmesh.internal.shell.JvmOptions;
import io.rankmesh.internal.shell.ShellCommand;
import io.rankmesh.internal.shell.UserEnvironment;
import io.rankmesh.internal.subprocess.pipes.ProcessOutput;
import io.rankmesh.internal.subprocess.pipes.ProcessPipes;
import io.rankmesh.topology.ProcId;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the processes of procs and reads their output. Ensures that no process outlives this JVM
 * ({@link ParentThreads}, {@link ChildGuard}), and that no descendant outlives the process that
 * started it ({@link OrphanReaper}). Thread-safe.
 */
public final class ProcLauncher implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ProcLauncher.class);

  private final Duration outputTimeout;
  private final int stderrTailLines;
  private final ChildGuard unleased = new ChildGuard(() -> GuardProcess.FOREVER);
  private final ParentThreads parents = new ParentThreads(Duration.ofMinutes(1));
  private final OrphanReaper reaper = new OrphanReaper();
  private final OomKills oomKills = OomKills.ofThisCgroup();

  /**
   * Creates a launcher.
   *
   * @param outputTimeout maximum time that the exit of a child waits for its output
   * @param stderrTailLines number of stderr lines in an exit; together they have at most 16,384
   *     characters
   */
  public ProcLauncher(Duration outputTimeout, int stderrTailLines) {
    this.outputTimeout = outputTimeout;
    this.stderrTailLines = stderrTailLines;
  }

  /**
   * Starts a process as a {@link ShellCommand}. Blocks for a few milliseconds, so call this method
   * on a dispatcher for blocking calls.
   *
   * @param proc the proc that the process belongs to; identifies its output
   * @param command the program and its arguments, passed on without a shell
   * @param variables environment variables to set in addition to those of the host
   * @param directory working directory; by default, that of the host
   * @param output receives what the process writes to stdout and stderr
   * @param period the process runs only during this period; empty if it needs no lease
   * @throws IOException if the program does not exist or may not be executed, or if the system
   *     cannot create another process within a minute; the message states the reason in one line
   */
  public ChildProcess launch(
      ProcId proc,
      List<String> command,
      Map<String, String> variables,
      Optional<String> directory,
      ProcessOutput output,
      Optional<LeasePeriod> period)
      throws IOException {
    return parents.run(
        () -> start(proc, ShellCommand.builder(command, variables, directory), output, period),
        ChildProcess::kill);
  }

  private ChildProcess start(
      ProcId proc, ProcessBuilder builder, ProcessOutput output, Optional<LeasePeriod> period)
      throws IOException {
    ChildGuard guard = period.map(LeasePeriod::guard).orElse(unleased);
    String mark = guard.prepare();
    builder.environment().put(OrphanReaper.MARK, mark);
    Process process = null;
    try (NamedPipes named = new NamedPipes(builder)) {
      ProcessPipes pipes =
          new ProcessPipes(proc.toString(), named, output, outputTimeout, stderrTailLines);
      if (period.isPresent()) {
        period.get().require();
      }
      process = OrphanReaper.start(mark, () -> ParentThreads.fork(builder));
      Orphans orphans = new Orphans(process.pid(), reaper, mark, pipes);
      if (period
          .filter(LeasePeriod::hasExpired)
          .isPresent()) { // this JVM was paused during the fork
        process.toHandle().destroyForcibly();
      } else {
        register(guard, mark, process.toHandle(), proc);
      }
      ChildProcess child = new ChildProcess(process, pipes, orphans, oomKills);
      child.exit().thenRun(() -> guard.forget(mark));
      return child;
    } catch (IOException | OutOfMemoryError e) { // the JVM may be unable to start a thread
      if (process != null) {
        process.destroyForcibly();
      }
      guard.forget(mark);
      throw e;
    }
  }

  /**
   * Runs a short command in the way that {@link #launch} does, and blocks until it has exited.
   *
   * @throws IOException if it can't be started, or fails
   */
  public void tryOut(List<String> command) throws IOException {
    int code =
        parents.run(
            () -> {
              ProcessBuilder builder =
                  ShellCommand.builder(
                      command,
                      JvmOptions.withoutAgents(UserEnvironment.variables()),
                      Optional.empty());
              new NamedPipes(builder).close();
              return Processes.await(
                  ParentThreads.fork(
                      builder.redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD)));
            },
            exited -> {});
    if (code != 0) {
      throw new IOException(command.get(0) + " has exited with code " + code);
    }
  }

  /** Kills the remaining processes. Must not be called while a launch is in progress. */
  @Override
  public void close() {
    unleased.close();
    parents.close();
  }

  private void register(ChildGuard guard, String mark, ProcessHandle process, ProcId proc) {
    try {
      guard.watch(mark, process);
    } catch (IOException e) {
      LOG.warn("proc {} may outlive its host, because it has no guard: {}", proc, e.getMessage());
    }
  }
}
