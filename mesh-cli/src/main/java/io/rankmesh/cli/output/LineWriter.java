package io.rankmesh.cli.output;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes lines to a channel in batches. A batch ends with a line and fits into {@code PIPE_BUF},
 * unless one line is longer, so other processes that write to the same pipe can't split a line.
 * Blocks while the reader is behind. Not thread-safe.
 */
final class LineWriter {
  static final int PIPE_BUF = 4096;

  private static final int BUFFER_BYTES = 64 * 1024;
  private static final byte[] NEWLINE = {'\n'};
  private static final long MIN_BACKOFF_NANOS = TimeUnit.MICROSECONDS.toNanos(100);
  private static final long MAX_BACKOFF_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final WritableByteChannel channel;
  private final ByteBuffer batch = ByteBuffer.allocate(BUFFER_BYTES);
  private boolean isLineOpen;

  LineWriter(WritableByteChannel channel) {
    this.channel = channel;
  }

  /** Returns the index after the next newline, or -1 if there is none. */
  static int endOfLine(byte[] bytes, int from) {
    for (int i = from; i < bytes.length; i++) {
      if (bytes[i] == '\n') {
        return i + 1;
      }
    }
    return -1;
  }

  /** Returns whether the last line lacks its newline. */
  boolean isLineOpen() {
    return isLineOpen;
  }

  /** Writes a newline if the last line lacks it. */
  void endLine() throws IOException {
    if (isLineOpen) {
      write(NEWLINE);
    }
  }

  /** Starts a new batch unless a line of this length fits into the current one. */
  void reserve(long lineBytes) throws IOException {
    if (batch.position() + lineBytes > PIPE_BUF) {
      flush();
    }
  }

  void write(byte[] bytes) throws IOException {
    write(bytes, 0, bytes.length);
  }

  void write(byte[] bytes, int from, int to) throws IOException {
    for (int next = from; next < to; ) {
      if (!batch.hasRemaining()) {
        flush();
      }
      int length = Math.min(to - next, batch.remaining());
      batch.put(bytes, next, length);
      next += length;
      isLineOpen = bytes[next - 1] != '\n';
    }
  }

  void flush() throws IOException {
    batch.flip();
    try {
      while (batch.hasRemaining()) {
        writeSome();
      }
    } finally {
      batch.clear();
    }
  }

  /**
   * Writes at least one byte, retrying with a backoff. Another process can make a shared descriptor
   * non-blocking, and Java can't poll it.
   */
  private void writeSome() throws IOException {
    long backoffNanos = MIN_BACKOFF_NANOS;
    while (channel.write(batch) == 0) {
      LockSupport.parkNanos(backoffNanos);
      backoffNanos = Math.min(2 * backoffNanos, MAX_BACKOFF_NANOS);
    }
  }
}
