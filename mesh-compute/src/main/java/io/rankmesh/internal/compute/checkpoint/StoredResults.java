package io.rankmesh.internal.compute.checkpoint;

import io.rankmesh.compute.CheckpointException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The results of a map in its checkpoint directory. Thread-safe; all methods may block, and throw
 * {@link CheckpointException}.
 *
 * <p>Each run that computes something writes a file of its own, with records in the order of their
 * items: the index, a digest of the item, the result and a checksum. A later run reads all files
 * side by side. A file ends at its first incomplete or damaged record, so the items from there on
 * are computed again.
 */
public final class StoredResults {
  private static final Logger LOG = LoggerFactory.getLogger(StoredResults.class);
  private static final String PREFIX = "map-results-";
  private static final int HEADER_BYTES = 2 * Long.BYTES + 2 * Integer.BYTES;
  private static final int BUFFER_BYTES = 64 << 10;

  private final Path directory;
  private final MessageDigest sha256;
  private @Nullable List<Reader> readers; // from the first item on
  private @Nullable DataOutputStream out; // from the first new result on
  private boolean isClosed;

  private static final class Reader {
    private final DataInputStream in;
    private long remaining;
    private long index = -1;
    private long digest;
    private byte[] result = {};

    Reader(Path file) throws IOException {
      this.remaining = Files.size(file);
      this.in =
          new DataInputStream(
              new BufferedInputStream(new FileInputStream(file.toFile()), BUFFER_BYTES));
    }

    void advanceTo(long item) throws IOException {
      while (index < item) {
        if (!readRecord()) {
          index = Long.MAX_VALUE;
          result = new byte[0];
          in.close();
        }
      }
    }

    private boolean readRecord() throws IOException {
      remaining -= HEADER_BYTES + Integer.BYTES;
      if (remaining < 0) {
        return false;
      }
      index = in.readLong();
      digest = in.readLong();
      int length = in.readInt();
      remaining -= length;
      if (in.readInt() != ~length || length < 0 || remaining < 0) {
        return false;
      }
      result = new byte[length];
      in.readFully(result);
      return in.readInt() == checksum(header(index, digest, result), result);
    }
  }

  /** Does not touch the directory yet. */
  public StoredResults(Path directory) {
    this.directory = directory;
    try {
      this.sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("each JDK has SHA-256", e);
    }
  }

  /** Returns what identifies a serialized item. */
  public synchronized long digest(byte[] item) {
    return ByteBuffer.wrap(sha256.digest(item)).getLong();
  }

  /** Returns the stored result of an item. Call it in the order of the items. */
  public synchronized Optional<byte[]> find(long index, long digest) {
    try {
      for (Reader reader : isClosed ? List.<Reader>of() : readers()) {
        reader.advanceTo(index);
        if (reader.index == index && reader.digest != digest) {
          throw new CheckpointException(
              "item %s is not the one whose result is stored in %s; give the map the same items as before, or another directory"
                  .formatted(index, directory));
        } else if (reader.index == index) {
          return Optional.of(reader.result);
        }
      }
      return Optional.empty();
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  private List<Reader> readers() throws IOException {
    if (readers == null) {
      readers = new ArrayList<>();
      try (DirectoryStream<Path> files =
          Files.newDirectoryStream(Files.createDirectories(directory), PREFIX + "*")) {
        for (Path stored : files) {
          readers.add(new Reader(stored));
        }
      }
    }
    return readers;
  }

  /** Adds a result. Call it in the order of the items. */
  public synchronized void add(long index, long digest, byte[] result) {
    try {
      if (out == null) {
        var file = new FileOutputStream(directory.resolve(PREFIX + UUID.randomUUID()).toFile());
        out = new DataOutputStream(new BufferedOutputStream(file, BUFFER_BYTES));
      }
      byte[] header = header(index, digest, result);
      out.write(header);
      out.write(result);
      out.writeInt(checksum(header, result));
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  /** Passes the added results to the operating system, so that they outlast this process. */
  public synchronized void flush() {
    try {
      if (out != null) {
        out.flush();
      }
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  /** Closes the files. */
  public synchronized void close() {
    isClosed = true;
    try {
      for (Reader reader : readers == null ? List.<Reader>of() : readers) {
        reader.in.close();
      }
      if (out != null) {
        out.close();
      }
    } catch (IOException e) {
      LOG.warn("{}", unusable(e).getMessage());
    }
  }

  private static byte[] header(long index, long digest, byte[] result) {
    return ByteBuffer.allocate(HEADER_BYTES)
        .putLong(index)
        .putLong(digest)
        .putInt(result.length)
        .putInt(~result.length) // a damaged length must show before it is allocated
        .array();
  }

  private static int checksum(byte[] header, byte[] result) {
    CRC32C checksum = new CRC32C();
    checksum.update(header);
    checksum.update(result);
    return (int) checksum.getValue();
  }

  private CheckpointException unusable(IOException e) {
    return new CheckpointException(
        "cannot use the checkpoint directory %s: %s; check the free space and the permissions"
            .formatted(directory, e),
        e);
  }
}
