package io.rankmesh.internal.compute.task;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.os.TemporaryFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A temporary file for results of {@code Compute.map} that must wait for a slower, earlier item.
 * Used only if there is no checkpoint directory. Thread-safe; all methods may block.
 */
final class SpillFile {
  private static final Logger LOG = LoggerFactory.getLogger(SpillFile.class);
  private static final long MAX_BYTES = 1L << 30;

  private @Nullable FileChannel file; // null until the first result is added
  private long end;
  private int unread;

  /**
   * Writes a result, and returns a supplier that reads it back once. Returns empty if the file is
   * full or can't be written.
   */
  synchronized Optional<Supplier<byte[]>> add(byte[] result) {
    long start = unread == 0 ? 0 : end;
    int length = result.length;
    if (start + length > MAX_BYTES) {
      return Optional.empty();
    }
    try {
      if (file == null) {
        file =
            FileChannel.open(
                TemporaryFiles.newFile("rankmesh-", ".results"),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
      }
      new ByteArrayInputStream(result).transferTo(Channels.newOutputStream(file.position(start)));
    } catch (IOException e) {
      LOG.debug("the results of a map stay in memory", e);
      return Optional.empty();
    }
    end = start + length;
    unread++;
    return Optional.of(() -> take(start, length));
  }

  private synchronized byte[] take(long start, int length) {
    try {
      unread--;
      return Channels.newInputStream(requireNonNull(file).position(start)).readNBytes(length);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  synchronized void close() {
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException e) {
      LOG.debug("cannot close the temporary file of a map", e);
    }
  }
}
