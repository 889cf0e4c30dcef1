package io.rankmesh.internal.process.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Reads one output stream of a child until EOF, so that the child never blocks on a full pipe, and
 * splits it into lines of text, in bounded memory.
 *
 * <p>Lines end with {@code \n} or {@code \r\n}. Text before another {@code \r} is dropped, as a
 * terminal overwrites it. A line of more than 4096 bytes is delivered in pieces, split between
 * characters. So is a line that is not terminated in time: a prompt when nothing has followed for a
 * moment, and a progress bar every few seconds. Malformed UTF-8 is replaced. The consumer of the
 * lines must not throw exceptions.
 */
public final class OutputReader {
  static final int MAX_LINE_BYTES = 4096;

  /**
   * Interval at which an unfinished line is checked. The line is delivered if nothing was added
   * since the last check. Programs write the pieces of a line faster than this.
   */
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  /** Number of checks after which an unfinished line is delivered although it is still changing. */
  static final int MAX_CHECKS = 10;

  private static final int BUFFER_BYTES = 8192;

  // Small, because each child has two of these threads.
  private static final long STACK_BYTES = 256 * 1024;

  private final Consumer<String> lines;
  private final byte[] line = new byte[MAX_LINE_BYTES];
  private int lineBytes;
  private boolean insideLine; // a piece of the line has been delivered
  private final Executor later;
  private boolean checkIsPlanned;
  private boolean changedSinceCheck;
  private int checks; // of the current line

  /**
   * @param later runs the next check of an unfinished line, after a fixed interval
   */
  OutputReader(Consumer<String> lines, Executor later) {
    this.lines = lines;
    this.later = later;
  }

  /**
   * Starts a thread that reads the output. The returned future completes at the end of the stream,
   * after the last line.
   */
  public static CompletableFuture<Void> start(
      String threadName, InputStream output, Consumer<String> lines) {
    CompletableFuture<Void> exited = new CompletableFuture<>();
    OutputReader reader =
        new OutputReader(
            lines, CompletableFuture.delayedExecutor(CHECK_INTERVAL.toMillis(), MILLISECONDS));
    Runnable reading =
        () -> {
          try {
            reader.readToEnd(output);
          } finally {
            exited.complete(null);
          }
        };
    Thread thread = new Thread(null, reading, threadName, STACK_BYTES);
    thread.setDaemon(true);
    thread.start();
    return exited;
  }

  // When a process has exited, the JDK closes its pipes as soon as it acquires the stream's
  // monitor. If this thread is not inside read at that moment, a grandchild that is still writing
  // is killed by SIGPIPE. Holding the monitor prevents this, unless the process exited within the
  // milliseconds before this thread acquired the monitor.
  private void readToEnd(InputStream output) {
    try (output) {
      synchronized (output) {
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int count = output.read(buffer); count >= 0; count = output.read(buffer)) {
          accept(buffer, count);
        }
      }
    } catch (IOException e) {
      // A pipe that cannot be read is treated as closed.
    }
    end();
  }

  synchronized void accept(byte[] bytes, int count) {
    for (int i = 0; i < count; i++) {
      if (bytes[i] == '\n') {
        endLine();
      } else {
        append(bytes[i]);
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
  synchronized void end() {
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
