package io.rankmesh.internal.code;

import static java.util.Objects.requireNonNull;

import io.rankmesh.admin.Environment.CodeJar;
import io.rankmesh.internal.os.PrivateDirectory;
import java.io.Closeable;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.security.DigestInputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Jars on disk, named by the SHA-256 hash of their content. The size of the store is limited; the
 * least recently used jars are deleted first.
 *
 * <p>Each store has a directory of its own, which no other process uses at the same time. A later
 * process finds its jars. Stores of the same user on one machine share the content of jars through
 * hard links, and each store deletes only its own link. Not thread-safe, except for {@link #read}.
 */
public final class ContentStore implements AutoCloseable {
  private static final String JAR = ".jar";
  private static final String PART = ".part";

  private final Path directory;
  private final Closeable lock;
  private final long maxBytes;
  private final InstantSource clock;

  /** Sizes of the jars whose hashes were checked since the store was opened. */
  private final Map<String, Long> checked = new HashMap<>();

  private final Map<String, Part> parts = new HashMap<>();

  private ContentStore(Path directory, Closeable lock, long maxBytes, InstantSource clock) {
    this.directory = directory;
    this.lock = lock;
    this.maxBytes = maxBytes;
    this.clock = clock;
  }

  /**
   * Opens the first store below {@code parent} that no process uses. Deletes partial jars, and the
   * {@link ProgramFiles} of a host that has crashed.
   *
   * @param maxBytes maximum size of all jars. They also leave at least as much of the disk free as
   *     they take.
   * @param clock determines when a jar was last used
   */
  public static ContentStore open(Path parent, long maxBytes, InstantSource clock)
      throws IOException {
    PrivateDirectory.create(parent);
    for (int number = 0; ; number++) {
      Path directory = Files.createDirectories(parent.resolve("" + number));
      Optional<Closeable> lock = PrivateDirectory.lock(directory);
      if (lock.isPresent()) {
        for (Path part : PrivateDirectory.list(directory, "*" + PART)) {
          Files.delete(part);
        }
        PrivateDirectory.list(directory, ProgramFiles.PREFIX + "*").forEach(ProgramFiles::delete);
        return new ContentStore(directory, lock.get(), maxBytes, clock);
      }
    }
  }

  /**
   * Returns the file of a jar and marks it as used now; empty if the store does not have the jar.
   * Deletes a file whose content does not match the hash.
   */
  public Optional<Path> find(CodeJar jar) throws IOException {
    Path file = file(jar, JAR);
    if (jar.bytes() == 0 && Files.notExists(file)) {
      Files.createFile(file);
    }
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    long size = Files.size(file);
    if (checked.getOrDefault(jar.sha256(), -1L) != size) {
      if (!hash(file).equals(jar.sha256())) {
        Files.delete(file);
        return Optional.empty();
      }
      checked.put(jar.sha256(), size);
    }
    Files.setLastModifiedTime(file, FileTime.from(clock.instant()));
    return Optional.of(file);
  }

  /**
   * Adds a jar that another store on this machine has. Deletes other jars if there is not enough
   * room.
   *
   * @param inUse hashes of the jars that must not be deleted
   * @return whether the jar was added
   * @throws IOException if there is no room for the jar; the message states the reason
   */
  public boolean share(CodeJar jar, Set<String> inUse) throws IOException {
    Optional<Path> file = findIn(requireNonNull(directory.getParent()), jar);
    if (file.isEmpty()) {
      return false;
    }
    makeRoom(jar, inUse);
    try {
      Files.createLink(file(jar, JAR), file.get());
    } catch (IOException | UnsupportedOperationException e) {
      return false; // deleted in the meantime, or a file system without links
    }
    return find(jar).isPresent();
  }

  /** Returns the unchecked file of a jar in any store below {@code parent}, without opening one. */
  public static Optional<Path> findIn(Path parent, CodeJar jar) throws IOException {
    List<Path> stores = Files.isDirectory(parent) ? PrivateDirectory.list(parent, "*") : List.of();
    return stores.stream()
        .map(store -> store.resolve(jar.sha256() + JAR))
        .filter(Files::isRegularFile)
        .findFirst();
  }

  /**
   * Copies a jar from any file system to the disk of this store.
   *
   * @param inUse hashes of the jars that must not be deleted
   * @throws IOException also if there is no room for the jar, or the file has another content
   */
  public void add(CodeJar jar, Path file, Set<String> inUse) throws IOException {
    makeRoom(jar, inUse);
    Files.copy(file, file(jar, JAR), StandardCopyOption.REPLACE_EXISTING);
    checked.remove(jar.sha256());
    force(List.of(find(jar).orElseThrow(() -> new IOException(file + " is damaged"))));
  }

  /**
   * Starts writing a jar. Deletes other jars if there is not enough room.
   *
   * @param inUse hashes of the jars that must not be deleted
   * @throws IOException if there is no room for the jar; the message states the reason
   */
  public Part create(CodeJar jar, Set<String> inUse) throws IOException {
    makeRoom(jar, inUse);
    Part part = new Part(jar);
    parts.put(jar.sha256(), part);
    return part;
  }

  private void makeRoom(CodeJar jar, Set<String> inUse) throws IOException {
    record Stored(Path file, long bytes, FileTime used) {}
    List<Stored> deletable = new ArrayList<>();
    long needed = jar.bytes();
    long available = directory.toFile().getUsableSpace();
    for (Part part : parts.values()) {
      needed += part.jar.bytes();
      available += part.bytes;
    }
    for (Path file : PrivateDirectory.list(directory, "*" + JAR)) {
      needed += Files.size(file);
      available += Files.size(file);
      if (!inUse.contains(file.getFileName().toString().replace(JAR, ""))) {
        deletable.add(new Stored(file, Files.size(file), Files.getLastModifiedTime(file)));
      }
    }
    deletable.sort(Comparator.comparing(Stored::used));
    long limit = Math.min(maxBytes, available / 2);
    long free = limit - needed;
    if (free + deletable.stream().mapToLong(Stored::bytes).sum() < 0) {
      String remedy =
          limit == maxBytes
              ? "raise mesh.code.cache-size"
              : "free or enlarge the disk, because jars may take half of the space that is left for them";
      throw new IOException(
          "the cache in %s has no room for its %s bytes beside the jars in use; %s (currently %s bytes)"
              .formatted(directory, jar.bytes(), remedy, limit));
    }
    for (Stored oldest : deletable) {
      if (free < 0) {
        Files.delete(oldest.file());
        free += oldest.bytes();
      }
    }
  }

  private Path file(CodeJar jar, String suffix) {
    return directory.resolve(jar.sha256() + suffix);
  }

  /** Returns the SHA-256 hash of a file as hexadecimal digits. */
  static String hash(Path file) throws IOException {
    MessageDigest digest = sha256();
    try (InputStream in = new DigestInputStream(Files.newInputStream(file), digest)) {
      in.transferTo(OutputStream.nullOutputStream());
    }
    return HexFormat.of().formatHex(digest.digest());
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  /** Makes jars survive a power failure. */
  static void force(List<Path> files) throws IOException {
    for (Path file : files) {
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        channel.force(true);
      }
    }
  }

  /** Returns up to {@code max} bytes of a file. */
  public static byte[] read(Path file, long offset, int max) throws IOException {
    try (InputStream in = new FileInputStream(file.toFile())) {
      in.skip(offset);
      return in.readNBytes(max);
    }
  }

  /** Deletes partial jars, and makes the directory available to other processes. */
  @Override
  public void close() throws IOException {
    for (Part part : List.copyOf(parts.values())) {
      part.close();
    }
    lock.close();
  }

  /** A jar that is being written sequentially. */
  public final class Part implements AutoCloseable {
    private final CodeJar jar;
    private final MessageDigest digest = sha256();
    private final OutputStream file;
    private long bytes;

    private Part(CodeJar jar) throws IOException {
      this.jar = jar;
      this.file = new DigestOutputStream(Files.newOutputStream(file(jar, PART)), digest);
    }

    /** Returns the number of bytes that were written. */
    public long bytes() {
      return bytes;
    }

    public void append(byte[] next) throws IOException {
      file.write(next);
      bytes += next.length;
    }

    /**
     * Finishes writing, and adds the jar to the store if its content matches the hash.
     *
     * @return whether the jar was added
     */
    public boolean finish() throws IOException {
      boolean isIntact = HexFormat.of().formatHex(digest.digest()).equals(jar.sha256());
      if (isIntact) {
        Files.move(file(jar, PART), file(jar, JAR), StandardCopyOption.ATOMIC_MOVE);
        Files.setLastModifiedTime(file(jar, JAR), FileTime.from(clock.instant()));
        checked.put(jar.sha256(), bytes);
      }
      close();
      return isIntact;
    }

    /** Deletes the file unless the jar was added to the store. */
    @Override
    public void close() throws IOException {
      parts.remove(jar.sha256(), this);
      file.close();
      Files.deleteIfExists(file(jar, PART));
    }
  }
}
