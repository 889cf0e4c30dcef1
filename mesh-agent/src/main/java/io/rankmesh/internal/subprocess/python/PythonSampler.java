package io.rankmesh.internal.subprocess.python;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.RetryingPool;
import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.os.ProcessState;
import io.rankmesh.internal.subprocess.python.PySpy.Unavailable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;

/**
 * Samples the Python processes of one rank for about a second. Each dump is a task of its own in a
 * queue for the whole JVM, so all ranks get their first dump before any gets its second.
 *
 * <p>The main process is the outermost one that runs the user's code and does not just wait for its
 * only child, as wrappers and launchers do. The other processes are dumped once.
 */
public final class PythonSampler {
  private static final Pattern INTERPRETER = Pattern.compile("python[\\d.]*[a-z]?");

  /** When samples are due. The intervals differ, so that they don't match a program's steps. */
  private static final List<Long> DUE_MS = List.of(0L, 130L, 360L, 530L, 810L, 1000L);

  /**
   * The time limit for all samples, as a multiple of the request's timeout. That timeout alone
   * would be too short on a busy machine. The limit must stay below five timeouts, which is how
   * long the client waits.
   */
  private static final int TIMEOUTS = 3;

  private static final int MAX_PROCESSES = 32;
  private static final int MAX_FAILURES = 3;

  /**
   * Runs the dumps. Its queue needs no limit, because a task ends at once after its request's
   * deadline.
   */
  private static final Executor DUMPS = pool();

  private final Deque<Long> unread;
  private final Duration timeout;
  private final long startNanos = System.nanoTime();
  private final long deadlineNanos;
  private final CompletableFuture<Void> done = new CompletableFuture<>();

  // Guarded by "this", which is never held during a dump.
  private final PythonSamples samples;
  private Unavailable failure = PySpy.outOfTime();

  // Accessed by one task at a time.
  private final List<Dump> launchers = new ArrayList<>();
  private Optional<Long> main = Optional.empty();
  private int failures;

  private record Dump(ProcessState process, List<PythonThread> threads) {}

  private PythonSampler(
      List<Long> processes, Duration timeout, long deadlineNanos, boolean allFrames) {
    this.samples = new PythonSamples(allFrames);
    this.unread = new ArrayDeque<>(processes);
    this.timeout = timeout;
    this.deadlineNanos = deadlineNanos;
  }

  private static Executor pool() {
    int threads = Math.min(16, Math.max(4, Runtime.getRuntime().availableProcessors()));
    return RetryingPool.of("mesh-py-spy", threads);
  }

  /**
   * Adds the Python stacks to the description of a program, or the reason why there are none.
   *
   * @param pid the process that the host has started
   * @param startNanos when the timeout began, as a value of {@link System#nanoTime}
   * @param allFrames whether stacks include the frames of libraries
   * @return the program, followed by its other threads. Completes within three times the timeout.
   */
  public static CompletableFuture<List<Activity>> describe(
      long pid, Activity.Program program, long startNanos, Duration timeout, boolean allFrames) {
    List<Long> processes =
        ProcessState.of(pid)
            .map(unwrapped -> interpreters(unwrapped.pid()))
            .filter(found -> !found.isEmpty())
            .orElseGet(() -> interpreters(pid));
    if (processes.isEmpty()) {
      return CompletableFuture.completedFuture(List.of(program));
    }
    PythonSampler sampler =
        new PythonSampler(processes, timeout, startNanos + TIMEOUTS * timeout.toNanos(), allFrames);
    sampler.schedule(0);
    return Background.completeOnTimeout(sampler.done, null, sampler.remaining())
        .thenApply(ended -> sampler.result(program));
  }

  private static List<Long> interpreters(long root) {
    return ProcessState.tree(root).stream()
        .filter(process -> INTERPRETER.matcher(ProcessState.executable(process)).matches())
        .limit(MAX_PROCESSES)
        .toList();
  }

  private Duration remaining() {
    return Duration.ofNanos(deadlineNanos - System.nanoTime());
  }

  private synchronized List<Activity> result(Activity.Program program) {
    return samples.size() > 0
        ? samples.activities(program)
        : List.of(program.withoutStack(Throwables.message(failure)));
  }

  private void schedule(long delayMs) {
    CompletableFuture.runAsync(this::step, Background.after(Duration.ofMillis(delayMs), DUMPS))
        .exceptionally(defect -> {
          done.completeExceptionally(defect);
          return null;
        });
  }

  private void step() {
    if (done.isDone()) {
      return;
    }
    Optional<Long> next = Optional.ofNullable(unread.peek()).or(() -> main);
    if (next.isEmpty() || failures >= MAX_FAILURES || samples.size() >= DUE_MS.size()) {
      done.complete(null);
      return;
    }
    try {
      add(dump(next.get()));
      failures = 0;
      unread.poll();
    } catch (Unavailable e) {
      onFailure(e);
    }
    if (unread.isEmpty() && main.isEmpty() && !launchers.isEmpty()) {
      // No process runs the user's own code, so the program is an installed package.
      add(launchers.remove(0), true);
    }
    if (main.isPresent()) {
      launchers.forEach(other -> add(other, false));
      launchers.clear();
    }
    int taken = samples.size();
    long dueMs = unread.isEmpty() && taken < DUE_MS.size() ? DUE_MS.get(taken) : 0;
    schedule(Math.max(0, dueMs - NANOSECONDS.toMillis(System.nanoTime() - startNanos)));
  }

  /**
   * Dumps the threads of a process. The time is limited, so that a hanging dump does not starve
   * other ranks.
   */
  private Dump dump(long pid) throws Unavailable {
    Duration limit = Collections.min(List.of(timeout.dividedBy(2), remaining()));
    List<PythonThread> threads = PySpy.find(pid).dump(pid, limit);
    return new Dump(
        ProcessState.ofOnly(pid).orElseThrow(() -> new Unavailable("they have exited")), threads);
  }

  private synchronized void onFailure(Unavailable cause) {
    failure = cause;
    if (++failures >= MAX_FAILURES && !unread.isEmpty()) {
      unread.remove();
      failures = 0;
    }
  }

  private void add(Dump dump) {
    boolean runsUserCode = dump.threads().get(0).usersFrame().isPresent();
    if (main.isEmpty() && !runsUserCode) {
      launchers.add(dump);
    } else {
      add(dump, main.isEmpty() || main.get() == dump.process().pid());
    }
  }

  private synchronized void add(Dump dump, boolean isMain) {
    ProcessState process = dump.process();
    if (isMain) {
      main = Optional.of(process.pid());
      samples.add(
          new PythonSamples.Sample(
              dump.threads(), process, process.doing(Optional.empty()), process.isBlocked()));
    } else {
      samples.addSubprocess(dump.threads(), process.isSuspended());
    }
  }
}
