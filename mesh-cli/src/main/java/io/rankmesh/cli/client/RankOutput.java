package io.rankmesh.cli.client;

import akka.Done;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.io.PrintStream;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Prints the output of ranks, each line prefixed with its rank. Identical lines from several ranks
 * are printed once: {@code train[0-7] | text}.
 *
 * <p>Each line is buffered for 100 to 200 ms to collect identical ones. The lines of one rank keep
 * their order. Thread-safe.
 */
public final class RankOutput implements AutoCloseable {
  private static final long DELAY_MS = 100;
  private static final int MAX_BUFFERED = 1000;

  /** Longer prefixes are not aligned. */
  private static final int MAX_WIDTH = 24;

  private final Executor delayed;
  private final boolean isAligned;
  private final Deque<Line> buffered = new ArrayDeque<>();
  private final CompletableFuture<Done> pipeBroken = new CompletableFuture<>();
  private boolean isScheduled;
  private int width; // of the prefixes, if they are aligned

  /** A line that has not been printed, and the ranks that have written it. */
  private record Line(WorldId world, BitSet ranks, PrintStream stream, String text) {
    private boolean isFrom(ProcId proc) {
      return world.equals(proc.world()) && ranks.get(proc.rank().value());
    }

    private boolean isEqual(ProcId proc, PrintStream otherStream, String otherText) {
      return stream == otherStream && text.equals(otherText) && world.equals(proc.world());
    }
  }

  public RankOutput() {
    this(false);
  }

  /**
   * @param isAligned whether to pad the prefixes to one width, for human readers
   */
  public RankOutput(boolean isAligned) {
    this(CompletableFuture.delayedExecutor(DELAY_MS, TimeUnit.MILLISECONDS), isAligned);
  }

  /**
   * @param delayed runs a task after the buffering delay
   */
  RankOutput(Executor delayed, boolean isAligned) {
    this.delayed = delayed;
    this.isAligned = isAligned;
  }

  public synchronized void add(ProcId proc, PrintStream stream, String text) {
    Line equal = null;
    for (Iterator<Line> lines = buffered.descendingIterator(); lines.hasNext(); ) {
      Line line = lines.next();
      if (line.isFrom(proc)) {
        break;
      }
      equal = line.isEqual(proc, stream, text) ? line : equal;
    }
    if (equal == null) {
      equal = new Line(proc.world(), new BitSet(), stream, text);
      buffered.add(equal);
    }
    equal.ranks().set(proc.rank().value());
    if (buffered.size() > MAX_BUFFERED) {
      print(MAX_BUFFERED / 2);
    }
    scheduleFlush();
  }

  /** Schedules one task that prints all lines buffered so far. */
  private void scheduleFlush() {
    if (!isScheduled && !buffered.isEmpty()) {
      isScheduled = true;
      Line last = buffered.getLast();
      delayed.execute(() -> printUntil(last));
    }
  }

  private synchronized void printUntil(Line last) {
    isScheduled = false;
    int lines = 0;
    for (Line line : buffered) {
      lines++;
      if (line == last) {
        print(lines);
        break;
      }
    }
    scheduleFlush();
  }

  /** Prints the oldest lines, with one write for consecutive lines to the same stream. */
  private void print(int lines) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < lines; i++) {
      Line line = buffered.remove();
      String ranks = line.world() + "[" + RankSet.of(line.ranks().stream()) + "]";
      if (isAligned && ranks.length() <= MAX_WIDTH) {
        width = Math.max(width, ranks.length());
      }
      text.append(ranks).append(" ".repeat(Math.max(0, width - ranks.length())));
      text.append(" | ").append(line.text()).append(System.lineSeparator());
      if (i + 1 == lines || buffered.element().stream() != line.stream()) {
        line.stream().print(text);
        if (line.stream().checkError()) {
          pipeBroken.complete(Done.getInstance());
        }
        text.setLength(0);
      }
    }
  }

  /** Completes when lines can't be written, for example after {@code | head -n 1}. */
  public CompletableFuture<Done> whenPipeBroken() {
    return pipeBroken;
  }

  /** Prints all buffered lines. */
  public synchronized void flush() {
    print(buffered.size());
  }

  @Override
  public void close() {
    flush();
  }
}
