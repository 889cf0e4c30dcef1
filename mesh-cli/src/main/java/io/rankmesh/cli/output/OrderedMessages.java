package io.rankmesh.cli.output;

import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Keeps the command's own messages in order, and holds one about an exited rank back until the last
 * output of that rank has been printed. The two travel on different paths. Thread-safe.
 */
final class OrderedMessages {
  private final Consumer<String> print;
  private final Executor afterMaxDelay;
  private final Queue<Report> waiting = new ArrayDeque<>();

  /** The ranks whose output has ended, but whose exit has not been reported. */
  private final Set<ProcId> ended = new HashSet<>();

  private static final class Report {
    private final String text;
    private Optional<ProcId> awaited;

    Report(String text, Optional<ProcId> awaited) {
      this.text = text;
      this.awaited = awaited;
    }
  }

  /**
   * @param print must not block
   * @param maxDelay how long a message may wait for output
   */
  OrderedMessages(Consumer<String> print, Duration maxDelay) {
    this.print = print;
    this.afterMaxDelay = Background.after(maxDelay, Runnable::run);
  }

  synchronized void add(String text) {
    waiting.add(new Report(text, Optional.empty()));
    printReady();
  }

  synchronized void addAfter(ProcId proc, String text) {
    if (ended.remove(proc)) {
      add(text);
    } else {
      Report report = new Report(text, Optional.of(proc));
      waiting.add(report);
      afterMaxDelay.execute(() -> release(report));
    }
  }

  /** A process of this rank has output that has not ended. */
  synchronized void onStarted(ProcId proc) {
    ended.remove(proc);
  }

  /** All output of a process of this rank has been printed. */
  synchronized void onEnded(ProcId proc) {
    waiting.stream()
        .filter(report -> report.awaited.equals(Optional.of(proc)))
        .findFirst()
        .ifPresentOrElse(this::release, () -> ended.add(proc));
  }

  /** Prints all messages without waiting any longer. */
  synchronized void flush() {
    waiting.forEach(report -> report.awaited = Optional.empty());
    printReady();
  }

  private synchronized void release(Report report) {
    report.awaited = Optional.empty();
    printReady();
  }

  private void printReady() {
    while (!waiting.isEmpty() && waiting.element().awaited.isEmpty()) {
      print.accept(waiting.remove().text);
    }
  }
}
