package io.rankmesh.internal.code;

import static java.util.Objects.requireNonNull;

import io.rankmesh.admin.CodeJar;
import io.rankmesh.internal.error.FileErrors;
import io.rankmesh.internal.os.PrivateDirectory;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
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
import java.util.UUID;

/**
 * Jars on disk, named by the SHA-256 hash of their content. The size of the store is limited; the
 * least recently used jars are deleted first.
 *
 * <p>Each store has a directory of its own, which no other process uses at the same time. A later
 * process finds its jars. Stores of the same user on one machine share the content of jars through
 * hard links, and each store deletes only its own link. Not thread-safe, except for {@link #read}.
 *
 * <p>The directory may be deleted at any time. The store then continues in a new one.
 */
public final class ContentStore implements AutoCloseable {
  private static final String JAR = ".jar";
  private static final String PART = ".part";

  /** Maximum number of attempts at an operation while someone is deleting the directory. */
  private static final int ATTEMPTS = 5;

  private final Path parent;
  private final long maxBytes;
  private final InstantSource clock;

  /** Sizes of the jars whose hashes were checked since the store was opened. */
  private final Map<String, Long> checked = new HashMap<>();

  private final Map<String, Part> parts = new HashMap<>();

  /**
   * The jars that are kept open, by hash, so that they can be restored if their files are deleted.
   */
  private final Map<String, FileChannel> pinned = new HashMap<>();

  private Path directory;
  private Optional<PrivateDirectory.Lock> lock = Optional.empty();

  private interface Operation<T> {
    T run() throws IOException;
  }

  private ContentStore(Path parent, long maxBytes, InstantSource clock) {
    this.parent = parent;
    this.directory = parent;
    this.maxBytes = maxBytes;
    this.clock = clock;
  }

  /**
   * Opens the first store below {@code parent} that no process uses. No other machine may use that
   * directory. Deletes partial jars.
   *
   * @param maxBytes maximum size of all jars. They also leave at least as much of the disk free as
   *     they take.
   * @param clock determines when a jar was last used
   */
  public static ContentStore open(Path parent, long maxBytes, InstantSource clock)
      throws IOException {
    ContentStore store = new ContentStore(parent, maxBytes, clock);
    store
        .locked(() -> PrivateDirectory.list(store.directory, "*" + PART))
        .forEach(ProgramFiles::delete);
    return store;
  }

  /**
   * Deletes the copies in each {@link RankDirectory} of the hosts that have crashed. Creates no
   * store.
   */
  static void deleteAbandonedCopies(Path parent) throws IOException {
    if (!PrivateDirectory.isPrivate(parent)) {
      return;
    }
    String receipts = "*" + RankDirectory.RECEIPT;
    for (Path store : PrivateDirectory.list(parent, "*")) {
      if (PrivateDirectory.isPrivate(store) && !PrivateDirectory.list(store, receipts).isEmpty()) {
        Optional<PrivateDirectory.Lock> abandoned = PrivateDirectory.claim(store);
        if (abandoned.isPresent()) {
          try (var _ = abandoned.get()) {
            PrivateDirectory.list(store, receipts).forEach(RankDirectory::deleteCopiesOf);
          }
        }
      }
    }
  }

  /** Runs an operation in a directory that exists and belongs to this store. */
  private <T> T locked(Operation<T> operation) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        if (lock.isEmpty() || !lock.get().isHeld()) {
          lockFreeDirectory();
        }
        return operation.run();
      } catch (NoSuchFileException e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private void lockFreeDirectory() throws IOException {
    unlock();
    checked.clear();
    PrivateDirectory.createCache(parent);
    for (int number = 0; lock.isEmpty(); number++) {
      directory = parent.resolve("" + number);
      PrivateDirectory.createOrCheck(directory);
      lock = PrivateDirectory.claim(directory);
    }
  }

  private void unlock() throws IOException {
    if (lock.isPresent()) {
      lock.get().close();
      lock = Optional.empty();
    }
  }

  /**
   * Returns the file of a jar and marks it as used now; empty if the store does not have the jar.
   * Deletes a file whose content does not match the hash.
   */
  public Optional<Path> find(CodeJar jar) throws IOException {
    return locked(() -> findIntact(jar));
  }

  private Optional<Path> findIntact(CodeJar jar) throws IOException {
    Path file = file(jar);
    FileChannel content = pinned.get(jar.sha256());
    if (content != null && Files.notExists(file)) {
      FileErrors.naming(file, () -> Files.copy(Channels.newInputStream(content.position(0)), file));
      pin(jar, file); // frees the space of the deleted file
    }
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

  /** Keeps the file of a jar open, so that {@link #find} can restore it after a deletion. */
  void pin(CodeJar jar, Path file) throws IOException {
    FileChannel previous = pinned.put(jar.sha256(), FileChannel.open(file));
    if (previous != null) {
      previous.close();
    }
  }

  /** Closes the pinned files, except those with these hashes. */
  void unpinExcept(Set<String> inUse) throws IOException {
    for (String hash : List.copyOf(pinned.keySet())) {
      if (!inUse.contains(hash)) {
        requireNonNull(pinned.remove(hash)).close();
      }
    }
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
    return locked(() -> link(jar, inUse));
  }

  private boolean link(CodeJar jar, Set<String> inUse) throws IOException {
    Optional<Path> file = findIn(parent, jar);
    if (file.isEmpty()) {
      return false;
    }
    makeRoom(jar, inUse);
    try {
      Files.createLink(file(jar), file.get());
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
    Files.copy(file, file(jar), StandardCopyOption.REPLACE_EXISTING);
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
    Part part =
        locked(() -> {
          makeRoom(jar, inUse);
          return new Part(jar);
        });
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

  private Path file(CodeJar jar) {
    return directory.resolve(jar.sha256() + JAR);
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
        FileErrors.naming(file, () -> channel.force(true));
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

  /** Deletes partial jars, and releases the directory. */
  @Override
  public void close() throws IOException {
    for (Part part : List.copyOf(parts.values())) {
      part.close();
    }
    unpinExcept(Set.of());
    unlock();
  }

  /** A jar that is being written sequentially. */
  public final class Part implements AutoCloseable {
    private final CodeJar jar;
    private final MessageDigest digest = sha256();
    private final Path path;
    private final OutputStream file;
    private long bytes;

    private Part(CodeJar jar) throws IOException {
      this.jar = jar;
      this.path = directory.resolve(UUID.randomUUID() + PART);
      this.file = new DigestOutputStream(Files.newOutputStream(path), digest);
    }

    /** Returns the number of bytes that were written. */
    public long bytes() {
      return bytes;
    }

    public void append(byte[] next) throws IOException {
      FileErrors.naming(path, () -> file.write(next));
      bytes += next.length;
    }

    /**
     * Finishes writing, and adds the jar to the store unless it is damaged or was deleted.
     *
     * @return whether the jar was added
     */
    public boolean finish() throws IOException {
      boolean isIntact = HexFormat.of().formatHex(digest.digest()).equals(jar.sha256());
      boolean isAdded = isIntact && locked(this::publish);
      close();
      return isAdded;
    }

    private boolean publish() throws IOException {
      if (Files.notExists(path)) {
        return false;
      }
      Files.setLastModifiedTime(path, FileTime.from(clock.instant()));
      Files.move(path, file(jar), StandardCopyOption.ATOMIC_MOVE);
      checked.put(jar.sha256(), bytes);
      return true;
    }

    /** Deletes the file unless the jar was added to the store. */
    @Override
    public void close() throws IOException {
      parts.remove(jar.sha256(), this);
      file.close();
      Files.deleteIfExists(path);
    }
  }
}
