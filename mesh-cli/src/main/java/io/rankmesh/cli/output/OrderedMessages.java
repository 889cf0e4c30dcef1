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
 * Prints the command's own messages in order, and delays a message about a rank's exit until that
 * rank's last output is printed. Exit reports can overtake output. Thread-safe.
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

  /**
   * Records that a new process of this rank has open output, so a message about its exit must wait.
   */
  synchronized void onStarted(ProcId proc) {
    ended.remove(proc);
  }

  /**
   * Records that all output of the rank's process is printed, and releases the message about its
   * exit.
   */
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
