package io.rankmesh.internal.process.output;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * The last lines of a child's output, numbered from 0 since its start. Lines and characters are
 * limited, because they are sent in messages. The oldest lines are removed first. Thread-safe.
 */
public final class OutputLog {
  /** Maximum number of characters, with one more per line for its terminator. */
  static final int MAX_CHARS = 256 * 1024;

  /**
   * Maximum number of characters of a stderr tail: four lines of maximum length. Even at 6 bytes
   * per character (an escaped control character), the tail fits in Artery's frame of 256 KiB.
   */
  private static final int MAX_TAIL_CHARS = 4 * (OutputReader.MAX_LINE_BYTES + 1);

  private final int maxLines;
  private final int maxChars;
  private final AtomicLong places;
  private final Deque<Line> lines = new ArrayDeque<>();
  private int chars;
  private long next;
  private boolean closed;
  private Optional<Awaited> awaited = Optional.empty();

  private record Awaited(Pattern expression, CompletableFuture<Void> found) {}

  /**
   * Consecutive lines of the log.
   *
   * @param first number of the first line, or of the next line if {@code lines} is empty
   * @param hasMore whether the log already contains later lines
   */
  public record Part(long first, List<String> lines, boolean hasMore) {
    public Part {
      lines = List.copyOf(lines);
    }
  }

  /**
   * A line of the log.
   *
   * @param place position among the lines of all logs that share a counter, from 1
   * @param number number in this log, from 0
   */
  public record Line(long place, long number, String text) {}

  /** Creates a log of at most {@code maxLines} lines; 0 keeps none. */
  public OutputLog(int maxLines) {
    this(maxLines, new AtomicLong());
  }

  /**
   * Creates a log that shares a counter with other logs, so that their lines can be read in the
   * order in which they arrived.
   *
   * @param places number of lines that all these logs have received
   */
  public OutputLog(int maxLines, AtomicLong places) {
    this(maxLines, MAX_CHARS, places);
  }

  private OutputLog(int maxLines, int maxChars, AtomicLong places) {
    this.maxLines = maxLines;
    this.maxChars = maxChars;
    this.places = places;
  }

  /** Creates a log for the last lines of stderr, which are part of the report of an exit. */
  public static OutputLog stderrTail(int maxLines) {
    return new OutputLog(maxLines, MAX_TAIL_CHARS, new AtomicLong());
  }

  /** Appends a line, unless the log is closed. */
  public synchronized void add(String line) {
    if (closed) {
      return;
    }
    if (awaited.isPresent() && awaited.get().expression().matcher(line).find()) {
      awaited.get().found().complete(null);
      awaited = Optional.empty();
    }
    lines.addLast(new Line(places.incrementAndGet(), next, line));
    chars += size(line);
    next++;
    while (lines.size() > maxLines || chars > maxChars) {
      chars -= size(lines.removeFirst().text());
    }
  }

  /** Completes when a line that has not been discarded, or a later one, matches. */
  public synchronized CompletableFuture<Void> await(Pattern expression) {
    CompletableFuture<Void> found = new CompletableFuture<>();
    if (lines.stream().anyMatch(line -> expression.matcher(line.text()).find())) {
      found.complete(null);
    } else {
      awaited = Optional.of(new Awaited(expression, found));
    }
    return found;
  }

  /** Returns whether no line has ever been added. */
  public synchronized boolean isUnused() {
    return next == 0;
  }

  /** Ignores all further lines, even if another process still holds the pipe. */
  public synchronized void close() {
    closed = true;
  }

  /** Returns all lines that are still available, oldest first. */
  public synchronized List<String> lines() {
    return lines.stream().map(Line::text).toList();
  }

  /**
   * Returns the lines from number {@code from} on that are still available.
   *
   * @param from number of a line; a negative number counts lines back from the end
   * @param limit maximum number of characters; the first line is returned even if it is longer
   */
  public synchronized Part read(long from, int limit) {
    long oldest = next - lines.size();
    long first = Math.min(Math.max(from < 0 ? next + from : from, oldest), next);
    List<String> part = new ArrayList<>();
    int partChars = 0;
    var rest = lines.stream().skip(first - oldest).map(Line::text).iterator();
    while (rest.hasNext()) {
      String line = rest.next();
      partChars += size(line);
      if (!part.isEmpty() && partChars > limit) {
        break;
      }
      part.add(line);
    }
    return new Part(first, part, first + part.size() < next);
  }

  /**
   * Returns the lines with places in {@code after + 1 .. last} that are still available.
   *
   * @param limit maximum number of characters; the first line is returned even if it is longer
   */
  public synchronized List<Line> between(long after, long last, int limit) {
    if (lines.isEmpty() || lines.getLast().place() <= after) {
      return List.of();
    }
    List<Line> part = new ArrayList<>();
    int partChars = 0;
    for (Line line : lines) {
      if (line.place() > after) {
        partChars += size(line.text());
        if (line.place() > last || !part.isEmpty() && partChars > limit) {
          break;
        }
        part.add(line);
      }
    }
    return part;
  }

  /** Returns the places of the available lines up to {@code last}, in order. */
  public synchronized long[] placesUntil(long last) {
    return lines.stream().mapToLong(Line::place).filter(place -> place <= last).toArray();
  }

  private static int size(String line) {
    return line.length() + 1;
  }
}
