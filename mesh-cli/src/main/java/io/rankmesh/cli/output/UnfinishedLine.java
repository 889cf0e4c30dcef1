package io.rankmesh.cli.output;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import io.rankmesh.internal.error.FileErrors;
import io.rankmesh.internal.os.TemporaryFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Optional;

/** The start of a line of any length. What exceeds a small buffer goes to an unlinked file. */
final class UnfinishedLine {
  static final int MAX_MEMORY_BYTES = 128 * 1024;

  private final ByteArrayOutputStream newest = new ByteArrayOutputStream();
  private Optional<FileChannel> overflow = Optional.empty();
  private long length;

  /** A temporary file can't be written. */
  static final class OverflowException extends IOException {
    private static final long serialVersionUID = 1;

    private OverflowException(IOException cause) {
      super(
          "a long line can't be buffered in %s: %s"
              .formatted(TemporaryFiles.directory(), FileErrors.reason(cause)),
          cause);
    }
  }

  long length() {
    return length;
  }

  void append(byte[] bytes, int from) throws OverflowException {
    newest.write(bytes, from, bytes.length - from);
    length += bytes.length - from;
    if (newest.size() > MAX_MEMORY_BYTES) {
      try {
        spill();
      } catch (IOException e) {
        throw new OverflowException(e);
      }
    }
  }

  private void spill() throws IOException {
    if (overflow.isEmpty()) {
      // On Unix, DELETE_ON_CLOSE unlinks the file at once.
      overflow =
          Optional.of(
              FileChannel.open(
                  TemporaryFiles.newFile("rankmesh-line-", ""), READ, WRITE, DELETE_ON_CLOSE));
    }
    ByteBuffer bytes = ByteBuffer.wrap(newest.toByteArray());
    while (bytes.hasRemaining()) {
      overflow.get().write(bytes);
    }
    newest.reset();
  }

  /** Writes the bytes and releases the file. The line can't be used afterwards. */
  void moveTo(LineWriter writer) throws IOException {
    if (overflow.isPresent()) {
      try (FileChannel file = overflow.get().position(0)) {
        ByteBuffer block = ByteBuffer.allocate(MAX_MEMORY_BYTES);
        while (file.read(block.clear()) > 0) {
          writer.write(block.array(), 0, block.position());
        }
      }
    }
    writer.write(newest.toByteArray());
  }
}
