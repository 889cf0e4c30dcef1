package io.rankmesh.internal.os;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rankmesh.admin.RankOutput;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Splits one stream of {@link RankOutput.Bytes} into lines of text, in bounded memory. Thread-safe.
 *
 * <p>Lines end with {@code \n} or {@code \r\n}. Text before another {@code \r} is dropped, as a
 * terminal overwrites it. A line of more than 4096 bytes is delivered in pieces, split between
 * characters. Malformed UTF-8 is replaced.
 */
public final class LineDecoder {
  static final int MAX_LINE_BYTES = 4096;

  /** Number of checks after which an unfinished line is delivered although it is still changing. */
  static final int MAX_CHECKS = 10;

  private final Consumer<String> lines;
  private final byte[] line = new byte[MAX_LINE_BYTES];
  private int lineBytes;
  private boolean insideLine; // a piece of the line has been delivered
  private final Executor later;
  private boolean checkIsPlanned;
  private boolean changedSinceCheck;
  private int checks; // how often the unfinished line has been checked

  /** Creates a decoder that holds back an unfinished line until {@link #end}. */
  public LineDecoder(Consumer<String> lines) {
    this(lines, check -> {});
  }

  /**
   * Creates a decoder that also delivers unfinished lines, and checks for them periodically. A line
   * that has not changed since the last check, such as a prompt, is delivered at once. A line that
   * keeps changing, such as a progress bar, is delivered at every tenth check.
   *
   * @param later runs the next check after a fixed interval
   */
  public LineDecoder(Consumer<String> lines, Executor later) {
    this.lines = lines;
    this.later = later;
  }

  /** Delivers the lines that these bytes complete. */
  public synchronized void accept(byte[] bytes) {
    for (byte next : bytes) {
      if (next == '\n') {
        endLine();
      } else {
        append(next);
      }
    }
    changedSinceCheck = true;
    planCheck();
  }

  private void planCheck() {
    if (lineBytes > 0 && !checkIsPlanned) {
      checkIsPlanned = true;
      later.execute(this::checkUnfinished);
    }
  }

  private synchronized void checkUnfinished() {
    checkIsPlanned = false;
    checks++;
    if (!changedSinceCheck || checks == MAX_CHECKS) {
      checks = 0;
      deliverPiece();
    } else {
      changedSinceCheck = false;
      planCheck();
    }
  }

  /** Handles the end of the stream. Text after the last line terminator is delivered as a line. */
  public synchronized void end() {
    if (lineBytes > 0) {
      endLine();
    }
  }

  private void append(byte next) {
    if (endsWithReturn()) {
      lineBytes = 0;
    } else if (lineBytes == line.length) {
      deliverPiece();
    }
    line[lineBytes++] = next;
  }

  private void deliverPiece() {
    int cut = endsWithReturn() ? lineBytes - 1 : cutBetweenCharacters();
    if (cut > 0) {
      lines.accept(new String(line, 0, cut, UTF_8));
      System.arraycopy(line, cut, line, 0, lineBytes - cut);
      lineBytes -= cut;
      insideLine = true;
    }
  }

  private void endLine() {
    int textBytes = endsWithReturn() ? lineBytes - 1 : lineBytes;
    boolean handedOnAlready = insideLine && textBytes == 0;
    lineBytes = 0;
    checks = 0;
    insideLine = false;
    if (!handedOnAlready) {
      lines.accept(new String(line, 0, textBytes, UTF_8));
    }
  }

  private boolean endsWithReturn() {
    return lineBytes > 0 && line[lineBytes - 1] == '\r';
  }

  /** Returns the length of the buffered text without an incomplete last character. */
  private int cutBetweenCharacters() {
    for (int last = lineBytes - 1; last >= Math.max(0, lineBytes - 3); last--) {
      int leadingOnes = Integer.numberOfLeadingZeros(~(line[last] << 24));
      boolean continuesCharacter = leadingOnes == 1;
      if (!continuesCharacter) {
        boolean complete = leadingOnes > 4 || last + leadingOnes <= lineBytes;
        return complete ? lineBytes : last;
      }
    }
    return lineBytes;
  }
}
