package io.rankmesh.internal.subprocess;

import io.rankmesh.internal.concurrent.RetryingPool;
import io.rankmesh.internal.os.ProcessState;
import io.rankmesh.internal.subprocess.environment.ProcEnvironment;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Kills processes that a child has started and left running. They cannot be found through their
 * parent, because it has exited. They are identified by the environment variable {@link #MARK},
 * which they inherit and whose value is unique for each launch.
 *
 * <p>Requires {@code /proc} and does nothing without it. Does not find processes that have
 * overwritten their environment or changed their user. One scan of all processes serves all
 * children that exited before it.
 */
final class OrphanReaper {
  /** Identifies a launch. Not part of {@link ProcEnvironment}, which identifies the proc. */
  static final String MARK = "RANKMESH_LAUNCH";

  /**
   * Maximum number of scans. Processes that fork faster than they can be scanned are left running.
   */
  private static final int MAX_SCANS = 20;

  private final Map<String, CompletableFuture<Void>> exited = new HashMap<>();
  private final Executor executor = RetryingPool.of("orphan-reaper", 1);

  /**
   * Kills all processes that the exited child with this mark has left running. The returned future
   * completes afterwards.
   */
  synchronized CompletableFuture<Void> end(String mark) {
    if (exited.isEmpty()) {
      executor.execute(this::sweep);
    }
    return exited.computeIfAbsent(mark, m -> new CompletableFuture<>());
  }

  /** Finds the processes that the exited child with this mark has left running. */
  CompletableFuture<List<ProcessHandle>> find(String mark) {
    return CompletableFuture.supplyAsync(
        () ->
            ProcessHandle.allProcesses()
                .filter(process -> mark.equals(markOf(process.pid())))
                .toList(),
        executor);
  }

  private void sweep() {
    Map<String, CompletableFuture<Void>> marks = take();
    try {
      killAll(marks.keySet());
    } finally {
      marks.values().forEach(done -> done.complete(null));
    }
  }

  /** Kills the processes with these marks. Blocks, and needs no other thread. */
  private static void killAll(Set<String> marks) {
    for (int scans = 0; scans < MAX_SCANS && killMarked(marks); scans++) {
      Thread.onSpinWait();
    }
  }

  /**
   * Starts a process that has a mark. A start can fail after the fork, when the JDK gets no thread.
   * This method then kills the process, which only its mark identifies.
   */
  static Process start(String mark, ParentThreads.Launch<Process> start) throws IOException {
    try {
      return start.run();
    } catch (IOException e) {
      killAll(Set.of(mark));
      throw e;
    }
  }

  private synchronized Map<String, CompletableFuture<Void>> take() {
    Map<String, CompletableFuture<Void>> taken = Map.copyOf(exited);
    exited.clear();
    return taken;
  }

  /** Kills the marked processes. Returns false if none was found. */
  private static boolean killMarked(Set<String> marks) {
    return ProcessHandle.allProcesses()
            .filter(process -> marks.contains(markOf(process.pid())))
            .filter(ProcessHandle::destroyForcibly)
            .count()
        > 0;
  }

  /**
   * Returns the mark of a process; empty if it has none, has exited, or belongs to another user.
   * Root could read any environment, but another user can copy a mark, or make the read endless.
   */
  private static String markOf(long pid) {
    return ProcessState.isOwn(pid) ? ProcessState.variable(pid, MARK).orElse("") : "";
  }
}
