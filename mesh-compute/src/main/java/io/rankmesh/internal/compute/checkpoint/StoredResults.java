package io.rankmesh.internal.compute.checkpoint;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.rankmesh.compute.CheckpointException;
import io.rankmesh.internal.os.PrivateDirectory;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the results of a {@code Compute.map} call in its checkpoint directory, so that a later run
 * can skip the finished items. Thread-safe; all methods may block, and throw {@link
 * CheckpointException}, as do the suppliers that they return.
 *
 * <p>Each run that computes something writes a file with the next number, and checks its {@link
 * Claim} before each write. One write can still arrive after the claim is lost, so a newer file has
 * precedence. The results in that write are as valid as the earlier ones of the same file.
 *
 * <p>A record has the index of an item, a digest of the item, a watermark (a lower bound for the
 * indexes of all later records), the result and a checksum. Records are in order of completion; the
 * watermark tells a reader when to stop searching a file for an item. A file ends at its first
 * incomplete or damaged record, so the items from there on are computed again.
 *
 * <p>If an item names files, their stamps precede its result, in a record with the complement of
 * its index. Earlier builds skip such a record, so the format has kept its version.
 */
public final class StoredResults {
  private static final Logger LOG = LoggerFactory.getLogger(StoredResults.class);
  static final Pattern RESULTS = Pattern.compile("map-([1-9][0-9]{0,17})\\.results");
  private static final int HEADER_BYTES = 3 * Long.BYTES + 2 * Integer.BYTES;
  private static final int BUFFER_BYTES = 64 << 10;

  private final CheckpointLocation location;
  private final ProvenanceFile provenance;
  private final Claim claim;
  private final List<Closeable> opened = new ArrayList<>();
  private @Nullable List<Reader> readers; // newest first; null until the claim is taken
  private @Nullable Writer writer; // null until the first result is added
  private boolean isClosed;

  /**
   * The result of an earlier run.
   *
   * @param stamps of the files that it depends on, if there are any and its build has stored them
   * @param timeMillis when that run stored its last result
   */
  public record Stored(
      Supplier<byte[]> result, Optional<Map<Long, Long>> stamps, long timeMillis) {}

  private record Found(long digest, Stored stored) {}

  private final class Reader {
    private final RandomAccessFile file;
    private final DataInputStream in;
    private final long size;
    private final long timeMillis;
    private Optional<Map<Long, Long>> stamps = Optional.empty(); // for the next record
    private final Map<Long, Found> ahead = new HashMap<>();
    private long position;
    private long watermark;

    Reader(Path path) throws IOException {
      this.file = keep(new RandomAccessFile(path.toFile(), "r"));
      this.in =
          keep(
              new DataInputStream(
                  new BufferedInputStream(new FileInputStream(path.toFile()), BUFFER_BYTES)));
      this.size = file.length();
      this.timeMillis = Files.getLastModifiedTime(path).toMillis();
    }

    @Nullable Found take(long index) throws IOException {
      while (watermark <= index && !ahead.containsKey(index)) {
        if (!readRecord(index)) {
          watermark = Long.MAX_VALUE;
        }
      }
      return ahead.remove(index);
    }

    private boolean readRecord(long wanted) throws IOException {
      long start = position + HEADER_BYTES;
      if (start > size) {
        return false;
      }
      long index = in.readLong();
      long digest = in.readLong();
      watermark = in.readLong();
      int length = in.readInt();
      position = start + length + Integer.BYTES;
      if (in.readInt() != ~length || length < 0 || position > size) {
        return false;
      }
      byte[] result = new byte[length];
      in.readFully(result);
      if (in.readInt() != checksum(header(index, digest, watermark, result), result)) {
        return false;
      }
      if (index >= wanted) {
        ahead.put(
            index,
            new Found(digest, new Stored(() -> read(file, start, length), stamps, timeMillis)));
      }
      stamps = index < 0 ? Optional.of(decode(result)) : Optional.empty();
      return true;
    }
  }

  private final class Writer {
    private final RandomAccessFile file;
    private final DataOutputStream out;
    private long position;

    Writer() throws IOException {
      provenance.record(claim);
      Path path = fileOf(claim.directory().numbers(RESULTS).stream().findFirst().orElse(0L) + 1);
      byte[] first = formatRecord();
      Path draft = Files.write(PrivateDirectory.newFile(claim.path().resolve("results")), first);
      this.position = first.length;
      Files.move(draft, path, StandardCopyOption.ATOMIC_MOVE);
      OutputStream checked =
          new FileOutputStream(path.toFile(), true) {
            @Override
            public void write(byte[] bytes, int from, int count) throws IOException {
              claim.requireHeld();
              super.write(bytes, from, count);
            }
          };
      this.out = new DataOutputStream(new BufferedOutputStream(keep(checked), BUFFER_BYTES));
      this.file = keep(new RandomAccessFile(path.toFile(), "r"));
    }

    Supplier<byte[]> add(byte[] header, byte[] result) throws IOException {
      out.write(header);
      out.write(result);
      out.writeInt(checksum(header, result));
      long start = position + HEADER_BYTES;
      int length = result.length;
      position = start + length + Integer.BYTES;
      return () -> read(file, start, length);
    }
  }

  /** Creates the store. The first {@link #find} claims the directory. */
  public StoredResults(CheckpointLocation location) {
    this.location = location;
    this.provenance = new ProvenanceFile(location);
    this.claim = new Claim(location.directory(), Claim.newRun());
  }

  private Path fileOf(long number) {
    return Path.of(location.path(), "map-" + number + ".results");
  }

  /**
   * Returns the result that an earlier run has stored for an input item of {@code Compute.map}, if
   * any. Call it with ascending indexes.
   */
  public synchronized Optional<Stored> find(long index, long digest) {
    try {
      Optional<Stored> result = Optional.empty();
      for (Reader reader : isClosed ? List.<Reader>of() : readers()) {
        Found found = reader.take(index);
        if (found != null && result.isEmpty()) {
          if (found.digest() != digest) {
            throw new CheckpointException(
                "item %s is not the one whose result is stored in %s; give the map the same items as before, or another directory"
                    .formatted(index, location.path()));
          }
          result = Optional.of(found.stored());
        }
      }
      return result;
    } catch (IOException e) {
      throw claim.unusable(e);
    }
  }

  private List<Reader> readers() throws IOException {
    if (readers == null) {
      List<Reader> all = new ArrayList<>();
      location.create();
      claim.take(() -> provenance.check(!claim.directory().numbers(RESULTS).isEmpty()));
      for (long number : claim.directory().numbers(RESULTS)) {
        all.add(new Reader(fileOf(number)));
      }
      claim.requireHeld(); // a run that has taken over might have written one of these files
      if (all.isEmpty()) {
        location.logFreshStart();
      } else {
        location.logResumption("the stored results of a map");
      }
      readers = all;
    }
    return readers;
  }

  /**
   * Appends the result for one input item of {@code Compute.map} to this run's file. Call {@link
   * #find} first.
   *
   * @param watermark a lower bound for the {@code index} of all later calls
   * @param stamps of the files that the result depends on
   * @return a supplier that reads the result back, valid after {@link #flush}
   */
  public synchronized Supplier<byte[]> add(
      long index, long digest, long watermark, byte[] result, Map<Long, Long> stamps) {
    try {
      if (writer == null) {
        writer = new Writer();
      }
      if (!stamps.isEmpty()) {
        byte[] encoded = encode(stamps);
        writer.add(header(~index, digest, Math.min(index, watermark), encoded), encoded);
      }
      return writer.add(header(index, digest, watermark, result), result);
    } catch (IOException e) {
      throw claim.unusable(e);
    }
  }

  /** Passes the added results to the operating system, so that they outlast this process. */
  public synchronized void flush() {
    try {
      if (writer != null) {
        writer.out.flush();
      }
    } catch (IOException e) {
      throw claim.unusable(e);
    }
  }

  private synchronized byte[] read(RandomAccessFile file, long start, int length) {
    try {
      byte[] result = new byte[length];
      file.seek(start);
      file.readFully(result);
      return result;
    } catch (IOException e) {
      throw claim.unusable(e);
    }
  }

  private <T extends Closeable> T keep(T file) {
    opened.add(file);
    return file;
  }

  /** Closes the files, and drops the results that were not flushed. */
  public synchronized void close() {
    isClosed = true;
    for (Closeable file : opened) {
      try {
        file.close();
      } catch (IOException e) {
        LOG.warn("{}", claim.directory().unusable(e).getMessage());
      }
    }
  }

  /**
   * Returns the first record of a file, whose index and digest spell the line of its {@link
   * Format}. No item has that index, so the files that lack this record are read in the same way.
   */
  private static byte[] formatRecord() {
    ByteBuffer line = ByteBuffer.allocate(2 * Long.BYTES);
    line.put(0, Format.MAP_RESULTS.line().getBytes(US_ASCII));
    byte[] none = {};
    byte[] header = header(line.getLong(), line.getLong(), 0, none);
    ByteBuffer record = ByteBuffer.allocate(HEADER_BYTES + Integer.BYTES);
    return record.put(header).putInt(checksum(header, none)).array();
  }

  private static byte[] encode(Map<Long, Long> stamps) {
    ByteBuffer bytes = ByteBuffer.allocate(2 * Long.BYTES * stamps.size());
    stamps.forEach((file, stamp) -> bytes.putLong(file).putLong(stamp));
    return bytes.array();
  }

  private static Map<Long, Long> decode(byte[] encoded) {
    Map<Long, Long> stamps = new HashMap<>();
    for (ByteBuffer bytes = ByteBuffer.wrap(encoded); bytes.hasRemaining(); ) {
      stamps.put(bytes.getLong(), bytes.getLong());
    }
    return stamps;
  }

  private static byte[] header(long index, long digest, long watermark, byte[] result) {
    return ByteBuffer.allocate(HEADER_BYTES)
        .putLong(index)
        .putLong(digest)
        .putLong(watermark)
        .putInt(result.length)
        .putInt(~result.length) // lets a reader detect a damaged length before it allocates
        .array();
  }

  private static int checksum(byte[] header, byte[] result) {
    CRC32C checksum = new CRC32C();
    checksum.update(header);
    checksum.update(result);
    return (int) checksum.getValue();
  }
}
