package io.rankmesh.internal.store;

import static java.util.Objects.requireNonNull;

import io.rankmesh.MeshException;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.membership.MeshVersion;
import io.rankmesh.internal.os.PrivateDirectory;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * The values that one node stores on its disk: a file for each name, in a directory that no other
 * process uses at the same time. Not thread-safe.
 *
 * <p>A file is replaced as a whole: the new content is written to a temporary file and forced to
 * the disk, and then the file is renamed. So a crash leaves the old value or the new one. Each file
 * has a checksum. A file that is corrupt or missing is refused, and never mistaken for an unknown
 * value.
 *
 * <p>The header of each file has the protocol of its value. A value of an earlier protocol is
 * migrated when it is read, so a store is valid with any mix of old and new files.
 */
public final class StoreDirectory implements AutoCloseable {
  private static final long MAGIC = 0x72616e6b6d657368L; // "rankmesh"

  /**
   * The size of a file's header: magic number, protocol, and the length and checksum of the
   * content.
   */
  private static final int HEADER = Long.BYTES + 3 * Integer.BYTES;

  private static final String TEMPORARY = ".tmp";
  private static final String LOCK = "lock";

  /**
   * An empty marker file, created once every value has been written. From then on, a missing file
   * is an error.
   */
  private static final String COMPLETE = "complete";

  /** The file that names the release which wrote the store, for error messages. */
  private static final String RELEASE = "release";

  private static final String START_EMPTY =
      "move the directory away, so that the node gets the state from the others. If no other has it, see `mesh restore --help`";

  private final Path directory;
  private final List<String> names;
  private final MeshVersion version;
  private final Disk disk;
  private final Map<String, byte[]> values = new LinkedHashMap<>();
  private final Set<String> unwritten = new LinkedHashSet<>();
  private Closeable lock;
  private boolean isReleaseWritten;

  /** The file operations of a flush. Tests override them to simulate a crash at each step. */
  interface Disk {
    default void replace(Path target, ByteBuffer all) throws IOException {
      StoreDirectory.replace(target, all);
    }

    default void force(Path directory) throws IOException {
      StoreDirectory.force(directory);
    }
  }

  private StoreDirectory(Path directory, List<String> names, MeshVersion version, Disk disk)
      throws IOException {
    this.disk = disk;
    this.directory = directory;
    this.names = names;
    this.version = version;
    this.lock = lock(directory);
  }

  /**
   * Creates or opens a directory, and reads all its values. Deletes temporary files that a crash
   * has left. The files of an earlier protocol are only replaced by the first {@link #flush}, so
   * the earlier version can still use the store of a node that has failed to join.
   *
   * @param names the names of all values
   * @param version the version of this program, which reads the values of its own protocol and of
   *     earlier ones
   * @throws MeshException if the directory can't be used, or if a file is corrupt, missing, from a
   *     later protocol or from another program; the message states the reason and the remedy
   */
  static StoreDirectory open(Path directory, List<String> names, MeshVersion version) {
    return open(directory, names, version, new Disk() {});
  }

  static StoreDirectory open(Path directory, List<String> names, MeshVersion version, Disk disk) {
    try {
      return new StoreDirectory(directory, names, version, disk).load();
    } catch (IOException e) {
      throw new MeshException(
          "store %s: %s; use another directory, or `off` to store nothing on disk"
              .formatted(directory, reason(e)));
    }
  }

  /** Returns whether a directory holds a control plane store, judging by its marker file. */
  public static boolean exists(Path directory) {
    return Files.exists(directory.resolve(COMPLETE));
  }

  private static Closeable lock(Path directory) throws IOException {
    PrivateDirectory.create(directory);
    return PrivateDirectory.lock(directory)
        .orElseThrow(() -> new IOException("another process is using the directory"));
  }

  /** Reads all values. Releases the lock if that fails. */
  private StoreDirectory load() throws IOException {
    try {
      values.putAll(read(directory, names, version));
      for (String name : values.keySet()) {
        if (protocolOf(directory.resolve(name)).orElse(0) < version.protocol()) {
          unwritten.add(name);
        }
      }
      for (Path left : PrivateDirectory.list(directory, "*" + TEMPORARY)) {
        Files.delete(left);
      }
      return this;
    } catch (IOException | MeshException e) {
      close();
      throw e;
    }
  }

  /**
   * Returns the values in a directory of any file system, in the current format, without locking or
   * changing it.
   *
   * @throws MeshException if a file is corrupt, missing or from a later protocol
   */
  static Map<String, byte[]> read(Path directory, List<String> names, MeshVersion version)
      throws IOException {
    requireNotNewer(directory, version);
    Map<String, byte[]> values = new LinkedHashMap<>();
    boolean isComplete = exists(directory);
    for (String name : names) {
      Path file = directory.resolve(name);
      if (Files.exists(file)) {
        values.put(name, content(file, Files.readAllBytes(file)));
      } else if (isComplete) {
        throw refusal(file, "the file is missing", START_EMPTY);
      }
    }
    return values;
  }

  /**
   * Returns the files of a store with these values, by name. Write them in this order, so that
   * {@link #open} refuses a half-written directory.
   */
  static Map<String, byte[]> files(Map<String, byte[]> values, MeshVersion version) {
    Map<String, byte[]> files = new LinkedHashMap<>();
    files.put(COMPLETE, new byte[0]);
    files.put(RELEASE, version.release().getBytes(StandardCharsets.UTF_8));
    values.forEach((name, value) -> files.put(name, withHeader(value, version).array()));
    return files;
  }

  /**
   * Refuses a directory with any file of a later protocol. Call this before judging its other
   * files, which a later protocol may name or write differently.
   *
   * @throws MeshException if there is such a file
   */
  public static void requireNotNewer(Path directory, MeshVersion version) {
    try {
      for (Path file : PrivateDirectory.list(directory, "*")) {
        int protocol = protocolOf(file).orElse(version.protocol());
        if (protocol > version.protocol()) {
          throw newer(file, "has protocol %s, and this is %s".formatted(protocol, version));
        }
      }
    } catch (IOException _) {
      // A new node has no directory yet. Any other error is reported when the values are read.
    }
  }

  /** Returns the protocol in the header of a file; empty if no such header can be read. */
  private static OptionalInt protocolOf(Path file) {
    // Closing the lock file would release this process's lock on it.
    if (file.endsWith(LOCK) || !Files.isRegularFile(file)) {
      return OptionalInt.empty();
    }
    try (DataInputStream header = new DataInputStream(Files.newInputStream(file))) {
      return header.readLong() == MAGIC ? OptionalInt.of(header.readInt()) : OptionalInt.empty();
    } catch (IOException _) {
      return OptionalInt.empty();
    }
  }

  /**
   * Returns the error about a file of a newer version.
   *
   * @param evidence completes the sentence "The file ..."
   */
  static MeshException newer(Path file, String evidence) {
    String writer;
    try {
      writer = "mesh " + Files.readString(file.resolveSibling(RELEASE));
    } catch (IOException _) {
      writer = "mesh";
    }
    return refusal(
        file,
        "the file is from a newer version of Rankmesh: it " + evidence,
        "use the build of %s that wrote it, or a later one".formatted(writer));
  }

  /** Returns the error about an intact file whose value can't be decoded. */
  static MeshException unreadable(Path file, Throwable cause) {
    String reason = String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
    return refusal(
        file, "this version can't read the file: " + reason, "start the version that wrote it");
  }

  private static byte[] content(Path file, byte[] all) {
    ByteBuffer header = ByteBuffer.wrap(all);
    if (all.length < HEADER || header.getLong() != MAGIC) {
      throw refusal(file, "the file is corrupt, or is not a control plane file", START_EMPTY);
    }
    int protocol = header.getInt();
    int length = header.getInt();
    int checksum = header.getInt();
    byte[] content = Arrays.copyOfRange(all, HEADER, all.length);
    if (content.length != length || checksum(content) != checksum) {
      throw refusal(file, "the file is corrupt (checksum mismatch)", START_EMPTY);
    }
    try {
      return protocol <= Protocol2.NUMBER ? Protocol2.migrate(content) : content;
    } catch (IOException e) {
      throw unreadable(file, e);
    }
  }

  /** Returns an error about a file that can't be used. */
  public static MeshException refusal(Path file, String reason, String remedy) {
    return new MeshException("store %s: %s; %s".formatted(file, reason, remedy));
  }

  private static int checksum(byte[] content) {
    CRC32C checksum = new CRC32C();
    checksum.update(content);
    return (int) checksum.getValue();
  }

  Path path() {
    return directory;
  }

  /** Returns the stored values by name, without those that were never stored. */
  Map<String, byte[]> values() {
    return Map.copyOf(values);
  }

  /** Replaces a value. The next {@link #flush} writes it. The array must not be changed. */
  void put(String name, byte[] value) {
    if (!Arrays.equals(values.put(name, value), value)) {
      unwritten.add(name);
    }
  }

  /**
   * Writes the changed values. A crash may keep any subset of them. After a failure, the next call
   * writes the rest. If the directory was deleted, it is created again with all values.
   *
   * @throws IOException if not all values are on the disk
   */
  void flush() throws IOException {
    if (unwritten.isEmpty()) {
      return;
    }
    if (Files.notExists(directory.resolve(LOCK))) {
      lock.close();
      lock = lock(directory);
      unwritten.addAll(values.keySet());
      isReleaseWritten = false;
    }
    if (!isReleaseWritten) {
      Files.writeString(directory.resolve(RELEASE), version.release());
      isReleaseWritten = true;
    }
    for (String name : unwritten) {
      disk.replace(directory.resolve(name), withHeader(requireNonNull(values.get(name)), version));
    }
    disk.force(directory);
    if (values.keySet().containsAll(names) && Files.notExists(directory.resolve(COMPLETE))) {
      disk.replace(directory.resolve(COMPLETE), ByteBuffer.allocate(0));
      disk.force(directory);
    }
    unwritten.clear();
  }

  private static ByteBuffer withHeader(byte[] content, MeshVersion version) {
    ByteBuffer all = ByteBuffer.allocate(HEADER + content.length);
    all.putLong(MAGIC).putInt(version.protocol()).putInt(content.length).putInt(checksum(content));
    return all.put(content).flip();
  }

  /** Replaces the content of a file atomically. */
  public static void replace(Path target, ByteBuffer all) throws IOException {
    Path temporary = target.resolveSibling(target.getFileName() + TEMPORARY);
    try (FileChannel file =
        FileChannel.open(
            temporary,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      while (all.hasRemaining()) {
        file.write(all);
      }
      file.force(true);
    }
    Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Makes renamed files survive a power failure. */
  public static void force(Path directory) throws IOException {
    if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      try (FileChannel entries = FileChannel.open(directory, StandardOpenOption.READ)) {
        entries.force(true);
      }
    }
  }

  /** Returns why an operation has failed, without the name of the exception. */
  public static String reason(IOException e) {
    if (e instanceof AccessDeniedException denied) {
      return "no permission for " + denied.getFile();
    }
    if (e instanceof NoSuchFileException missing) {
      return missing.getFile() + " does not exist";
    }
    return Throwables.message(e);
  }

  @Override
  public void close() {
    try {
      lock.close();
    } catch (IOException e) {
      // Ignore the error, because the lock is released anyway when this process exits.
    }
  }
}
