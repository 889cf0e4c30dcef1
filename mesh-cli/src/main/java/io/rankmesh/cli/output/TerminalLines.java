package io.rankmesh.cli.output;

import static java.util.Objects.requireNonNull;

import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The layout for a terminal. Output is delayed for one to two ticks, and the lines of one rank keep
 * their order.
 *
 * <p>With prefixes, identical lines of several ranks are folded: {@code train[0-7] | text}. A line
 * that is still unfinished after the delay, such as a prompt, is shown in parts. If another source
 * interrupts it, it continues on a new row. Progress bars, which redraw themselves with carriage
 * returns, share a row.
 */
final class TerminalLines implements Layout {
  private static final int MAX_DELAYED_PARTS = 1000;
  private static final int MAX_DELAYED_BYTES = 1024 * 1024;
  private static final int MAX_UNFINISHED_BYTES = 64 * 1024;
  private static final byte[] NOTHING = {};
  private static final byte[] CARRIAGE_RETURN = {'\r'};

  private final LineWriter writer;
  private final boolean hasPrefixes;
  private final Deque<Part> delayed = new ArrayDeque<>();
  private final Map<Source, Unfinished> unfinished = new LinkedHashMap<>();
  private final Set<Source> partlyShown = new HashSet<>();
  private long tick;
  private long delayedBytes;
  private Optional<Part> lastPrinted = Optional.empty();

  /**
   * A source's bytes that are not yet queued for printing, and the tick in which the first arrived.
   */
  private record Unfinished(ByteArrayOutputStream bytes, long tick) {}

  /**
   * A line or a part of one.
   *
   * @param source the first source that has written it
   * @param ranks all ranks that have written it
   * @param isContinuation whether it is not the first part of its line
   */
  private record Part(
      Source source, BitSet ranks, byte[] bytes, boolean isContinuation, long tick) {
    boolean isFrom(ProcId proc) {
      return ranks.get(proc.rank().value()) && source.proc().world().equals(proc.world());
    }

    boolean endsLine() {
      return bytes[bytes.length - 1] == '\n';
    }

    boolean canFold(Part line) {
      return !isContinuation
          && Arrays.equals(bytes, line.bytes)
          && source.stream() == line.source.stream()
          && source.proc().world().equals(line.source.proc().world());
    }

    boolean isProgressBar() {
      return !endsLine() && (bytes[0] == '\r' || bytes[bytes.length - 1] == '\r');
    }
  }

  TerminalLines(LineWriter writer, boolean hasPrefixes) {
    this.writer = writer;
    this.hasPrefixes = hasPrefixes;
  }

  @Override
  public void add(Source source, byte[] bytes) throws IOException {
    for (int from = 0; from < bytes.length; ) {
      int endOfLine = LineWriter.endOfLine(bytes, from);
      int to = endOfLine < 0 ? bytes.length : endOfLine;
      ByteArrayOutputStream line = unfinished(source);
      line.write(bytes, from, to - from);
      if (endOfLine > 0 || line.size() > MAX_UNFINISHED_BYTES) {
        cut(source);
      }
      while (delayed.size() > MAX_DELAYED_PARTS || delayedBytes > MAX_DELAYED_BYTES) {
        printOldest();
      }
      from = to;
    }
    writer.flush();
  }

  @Override
  public void end(Source source) throws IOException {
    if (unfinished.containsKey(source) || partlyShown.contains(source)) {
      add(source, new byte[] {'\n'});
    }
  }

  @Override
  public void tick() throws IOException {
    while (!delayed.isEmpty() && delayed.element().tick() < tick) {
      printOldest();
    }
    for (Source source : List.copyOf(unfinished.keySet())) {
      if (requireNonNull(unfinished.get(source)).tick() < tick) {
        print(takePart(source));
      }
    }
    tick++;
    writer.flush();
  }

  @Override
  public void flush() throws IOException {
    while (!delayed.isEmpty()) {
      printOldest();
    }
    writer.flush();
  }

  private ByteArrayOutputStream unfinished(Source source) {
    return unfinished
        .computeIfAbsent(source, first -> new Unfinished(new ByteArrayOutputStream(), tick))
        .bytes();
  }

  private Part takePart(Source source) {
    BitSet ranks = new BitSet();
    ranks.set(source.proc().rank().value());
    byte[] bytes = requireNonNull(unfinished.remove(source)).bytes().toByteArray();
    Part part = new Part(source, ranks, bytes, partlyShown.remove(source), tick);
    if (!part.endsLine()) {
      partlyShown.add(source);
    }
    return part;
  }

  /**
   * Queues a source's buffered bytes for printing. If an identical line is queued, only adds the
   * rank to that line's prefix.
   */
  private void cut(Source source) {
    Part part = takePart(source);
    Optional<Part> identical = identical(part);
    if (identical.isPresent()) {
      identical.get().ranks().or(part.ranks());
    } else {
      delayed.add(part);
      delayedBytes += part.bytes().length;
    }
  }

  /**
   * Returns the oldest queued line into which this identical line can be merged without reordering
   * its rank's output.
   */
  private Optional<Part> identical(Part line) {
    Optional<Part> oldest = Optional.empty();
    if (hasPrefixes && line.endsLine() && !line.isContinuation()) {
      for (Iterator<Part> parts = delayed.descendingIterator(); parts.hasNext(); ) {
        Part part = parts.next();
        if (part.isFrom(line.source().proc())) {
          break;
        } else if (part.canFold(line)) {
          oldest = Optional.of(part);
        }
      }
    }
    return oldest;
  }

  private void printOldest() throws IOException {
    Part part = delayed.remove();
    delayedBytes -= part.bytes().length;
    print(part);
  }

  private void print(Part part) throws IOException {
    Optional<Part> open = lastPrinted.filter(last -> writer.isLineOpen());
    boolean continuesRow = open.filter(last -> last.source().equals(part.source())).isPresent();
    if (!continuesRow && part.isContinuation() && part.bytes()[0] == '\n') {
      return; // other output has already ended this line
    }
    byte[] prefix = prefix(part);
    writer.reserve(prefix.length + part.bytes().length);
    boolean isAtLeftMargin = !continuesRow || endsWithCarriageReturn(open.get());
    if (!continuesRow && part.isProgressBar() && open.filter(Part::isProgressBar).isPresent()) {
      writer.write(CARRIAGE_RETURN);
    } else if (!continuesRow) {
      writer.endLine();
    }
    if (!continuesRow && part.bytes()[0] == '\n') {
      writer.write(prefix); // an empty line
    }
    writeWithPrefixes(part.bytes(), prefix, isAtLeftMargin);
    lastPrinted = Optional.of(part);
  }

  private static boolean endsWithCarriageReturn(Part part) {
    return part.bytes()[part.bytes().length - 1] == '\r';
  }

  /** Writes the prefix before all text that starts at the left margin. */
  private void writeWithPrefixes(byte[] bytes, byte[] prefix, boolean startsAtLeftMargin)
      throws IOException {
    int from = 0;
    for (int i = 0; i < bytes.length; i++) {
      boolean isAtLeftMargin = i == 0 ? startsAtLeftMargin : bytes[i - 1] == '\r';
      if (isAtLeftMargin && bytes[i] != '\r' && bytes[i] != '\n') {
        writer.write(bytes, from, i);
        writer.write(prefix);
        from = i;
      }
    }
    writer.write(bytes, from, bytes.length);
  }

  private byte[] prefix(Part part) {
    String ranks = part.source().proc().world() + "[" + RankSet.of(part.ranks().stream()) + "]";
    return hasPrefixes ? Source.prefix(ranks) : NOTHING;
  }
}
