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
 * Prints the output of ranks, with the rank in front of each line. Equal lines of several ranks are
 * printed once: {@code train[0-7] | text}.
 *
 * <p>Each line waits 100 to 200 ms for equal lines. The lines of one rank keep their order.
 * Thread-safe.
 */
public final class RankOutput implements AutoCloseable {
  private static final long DELAY_MS = 100;
  private static final int MAX_WAITING = 1000;

  /** Longer names of ranks are not aligned. */
  private static final int MAX_WIDTH = 24;

  private final Executor later;
  private final boolean isAligned;
  private final Deque<Line> waiting = new ArrayDeque<>();
  private final CompletableFuture<Done> unread = new CompletableFuture<>();
  private boolean isPlanned;
  private int width; // of the names, if they are aligned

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
   * @param isAligned whether the lines are aligned: a column for people, not for programs
   */
  public RankOutput(boolean isAligned) {
    this(CompletableFuture.delayedExecutor(DELAY_MS, TimeUnit.MILLISECONDS), isAligned);
  }

  /**
   * @param later runs a task after the time that a line waits for equal lines
   */
  RankOutput(Executor later, boolean isAligned) {
    this.later = later;
    this.isAligned = isAligned;
  }

  public synchronized void add(ProcId proc, PrintStream stream, String text) {
    Line equal = null;
    for (Iterator<Line> lines = waiting.descendingIterator(); lines.hasNext(); ) {
      Line line = lines.next();
      if (line.isFrom(proc)) {
        break;
      }
      equal = line.isEqual(proc, stream, text) ? line : equal;
    }
    if (equal == null) {
      equal = new Line(proc.world(), new BitSet(), stream, text);
      waiting.add(equal);
    }
    equal.ranks().set(proc.rank().value());
    if (waiting.size() > MAX_WAITING) {
      print(MAX_WAITING / 2);
    }
    plan();
  }

  /** Plans to print the lines that are waiting now. One task serves all of them. */
  private void plan() {
    if (!isPlanned && !waiting.isEmpty()) {
      isPlanned = true;
      Line last = waiting.getLast();
      later.execute(() -> printUntil(last));
    }
  }

  private synchronized void printUntil(Line last) {
    isPlanned = false;
    int lines = 0;
    for (Line line : waiting) {
      lines++;
      if (line == last) {
        print(lines);
        break;
      }
    }
    plan();
  }

  /** Prints the oldest lines, those to the same stream at once. */
  private void print(int lines) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < lines; i++) {
      Line line = waiting.remove();
      String ranks = line.world() + "[" + RankSet.of(line.ranks().stream()) + "]";
      if (isAligned && ranks.length() <= MAX_WIDTH) {
        width = Math.max(width, ranks.length());
      }
      text.append(ranks).append(" ".repeat(Math.max(0, width - ranks.length())));
      text.append(" | ").append(line.text()).append(System.lineSeparator());
      if (i + 1 == lines || waiting.element().stream() != line.stream()) {
        line.stream().print(text);
        if (line.stream().checkError()) {
          unread.complete(Done.getInstance());
        }
        text.setLength(0);
      }
    }
  }

  /** Completes when lines can't be written, for example after {@code | head -n 1}. */
  public CompletableFuture<Done> whenUnread() {
    return unread;
  }

  /** Prints the lines that are still waiting. */
  public synchronized void flush() {
    print(waiting.size());
  }

  @Override
  public void close() {
    flush();
  }
}
