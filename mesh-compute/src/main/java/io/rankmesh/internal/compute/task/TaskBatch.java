package io.rankmesh.internal.compute.task;

import io.rankmesh.internal.compute.collective.Fault;
import io.rankmesh.internal.compute.job.JobMember;
import io.rankmesh.internal.compute.job.JobMember.Outcome;
import io.rankmesh.internal.compute.task.TaskWorker.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The items that a {@link TaskWorker} shares with the thread that runs them. Thread-safe. */
final class TaskBatch {
  /**
   * Limits the total size of a batch's items, and that of its results. The last item or result may
   * exceed the limit.
   */
  static final int MAX_BYTES = 1 << 20;

  /** The assumed size of an exception with its stack trace. */
  static final int FAULT_BYTES = 4096;

  private final List<byte[]> items;
  private final long startNanos = System.nanoTime();

  // Guarded by "this".
  private final List<Outcome> unreported = new ArrayList<>();
  private int finished;
  private int end; // items from this index on do not run, and return to the TaskFarm
  private long resultBytes;
  private Optional<Fault> fatal = Optional.empty();

  TaskBatch(List<byte[]> items) {
    this.items = items;
    this.end = items.size();
  }

  /** Runs the items in order. After an interrupt, no further item starts. */
  void run(Function<byte[], Outcome> task) {
    for (int i = 0; !hasEnded(); i++) {
      onFinished(task.apply(items.get(i)));
    }
  }

  private synchronized void onFinished(Outcome outcome) {
    unreported.add(outcome);
    finished++;
    resultBytes +=
        outcome instanceof JobMember.Returned returned ? returned.result().length : FAULT_BYTES;
    if (resultBytes >= MAX_BYTES || Thread.currentThread().isInterrupted()) {
      end = finished;
    }
  }

  /**
   * Ends the batch with a fault that affects all items, such as a function that can't be loaded.
   */
  synchronized void fail(Fault fault) {
    fatal = Optional.of(fault);
    end = finished;
  }

  /** Returns the position in the batch of the item that is running. */
  synchronized Optional<Integer> current() {
    return hasEnded() ? Optional.empty() : Optional.of(finished);
  }

  synchronized boolean hasEnded() {
    return finished == end;
  }

  /**
   * Ends the batch after the item that is running. Returns the results that were not reported yet.
   */
  synchronized Report cut() {
    end = Math.min(end, finished + 1);
    Duration elapsed = Duration.ofNanos(System.nanoTime() - startNanos);
    Report report = new Report(List.copyOf(unreported), !hasEnded(), elapsed, fatal);
    unreported.clear();
    fatal = Optional.empty();
    return report;
  }
}
