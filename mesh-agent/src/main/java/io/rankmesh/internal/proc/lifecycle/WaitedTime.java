package io.rankmesh.internal.proc.lifecycle;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;

/**
 * How long the actors of a proc have waited for their peers, according to their progress reports.
 * Includes reports that ended between two samples, such as those of short jobs. Thread-safe.
 */
public final class WaitedTime {
  private final List<ProgressReport> reports = new CopyOnWriteArrayList<>();
  private final AtomicReference<Optional<Long>> withdrawn = new AtomicReference<>(Optional.empty());

  void add(ProgressReport report) {
    reports.add(report);
  }

  /**
   * Stops sampling an actor's progress report, and drops its uncounted waiting time. Calls no user
   * code.
   */
  void remove(ProgressReport report) {
    reports.remove(report);
  }

  /**
   * Stops sampling an actor's progress report, and adds its uncounted waiting time to the next
   * sample.
   */
  void withdraw(ProgressReport report) {
    remove(report);
    report.takeWaitedNanos().ifPresent(rest -> withdrawn.updateAndGet(sum -> plus(sum, rest)));
  }

  /**
   * Returns the waiting time since the previous call; empty if no report has one. Current reports
   * overlap in time, so the longest wait counts. Calls user code.
   */
  public Optional<Long> takeNanos() {
    Optional<Long> ended = withdrawn.getAndSet(Optional.empty());
    if (reports.isEmpty()) {
      return ended;
    }
    return reports.stream()
        .flatMap(report -> report.takeWaitedNanos().stream())
        .max(Long::compare)
        .map(longest -> plus(ended, longest))
        .orElse(ended);
  }

  private static Optional<Long> plus(Optional<Long> sum, long more) {
    return Optional.of(sum.orElse(0L) + more);
  }
}
