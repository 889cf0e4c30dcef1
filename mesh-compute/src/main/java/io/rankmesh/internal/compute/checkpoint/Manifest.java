package io.rankmesh.internal.compute.checkpoint;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rankmesh.topology.Shape;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The table of contents of a checkpoint. Its file has a line for each entry, and ends with its own
 * checksum.
 *
 * @param shape the shape of the job
 * @param ranks the ranks of the job in its world, such as {@code 0-3}
 * @param entries the states and the saved files, sorted by name
 */
record Manifest(long number, Shape shape, String ranks, List<Entry> entries) {
  static final String NAME = "manifest";

  /** The subdirectory with the files that the ranks have saved. */
  static final String FILES = "files";

  /** The largest single read or write. The JDK caches a direct buffer as large as each transfer. */
  static final int CHUNK_BYTES = 256 << 10;

  private static final int HEADER_LINES = 3;
  private static final ThreadLocal<ByteBuffer> CHUNK =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(CHUNK_BYTES));

  /**
   * A file with its CRC-32C, or a directory.
   *
   * @param name relative to the checkpoint, with slashes; that of a directory ends with one
   */
  record Entry(String name, long size, long checksum) {
    static Entry ofDirectory(String name) {
      return new Entry(name + "/", 0, 0);
    }

    /** Reads a whole file outside the heap, passes it on in chunks, and returns its entry. */
    static Entry scan(String name, FileChannel file, Sink sink) throws IOException {
      CRC32C checksum = new CRC32C();
      ByteBuffer chunk = CHUNK.get();
      long size = 0;
      while (file.read(chunk.clear(), size) > 0) {
        size += chunk.position();
        checksum.update(chunk.flip());
        sink.accept(chunk.rewind());
      }
      return new Entry(name, size, checksum.getValue());
    }

    boolean isDirectory() {
      return name.endsWith("/");
    }
  }

  /** Takes the next part of a file. The buffer is reused afterwards. */
  interface Sink {
    Sink NONE = chunk -> {};

    void accept(ByteBuffer chunk) throws IOException;
  }

  /** Returns the name of the file with the state of a rank. */
  static String stateOf(int index) {
    return "rank-" + index;
  }

  static long checksum(byte[] bytes) {
    CRC32C checksum = new CRC32C();
    checksum.update(bytes);
    return checksum.getValue();
  }

  /** Returns the content of the file, which is ASCII. */
  String text() {
    StringBuilder text = new StringBuilder();
    text.append(Format.CHECKPOINT.line() + number + " " + encode(ranks) + "\n" + shape + "\n");
    entries.forEach(file ->
        text.append(file.size() + " " + file.checksum() + " " + encode(file.name()) + "\n"));
    return text + Long.toString(checksum(text.toString().getBytes(UTF_8))) + "\n";
  }

  private static String encode(String name) {
    return URLEncoder.encode(name, UTF_8).replace("%2F", "/");
  }

  /** Parses {@link #text}. Returns empty if it was altered, or belongs to another checkpoint. */
  static Optional<Manifest> parse(String text, long number) {
    List<String> lines = text.lines().toList();
    try {
      List<Entry> entries = new ArrayList<>();
      for (String line : lines.subList(HEADER_LINES, lines.size() - 1)) {
        String[] fields = line.split(" ", 3);
        String name = URLDecoder.decode(fields[2], UTF_8);
        entries.add(new Entry(name, Long.parseLong(fields[0]), Long.parseLong(fields[1])));
      }
      String ranks = URLDecoder.decode(lines.get(1).split(" ", 2)[1], UTF_8);
      return Optional.of(new Manifest(number, Shape.parse(lines.get(2)), ranks, entries))
          .filter(parsed -> parsed.text().equals(text));
    } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
      return Optional.empty();
    }
  }
}
