package io.rankmesh.internal.os;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.error.FileErrors;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.StreamSupport;

/** Directories for keys, state and code. Only the user of this process has access to them. */
public final class PrivateDirectory {
  /**
   * The lock files that this JVM has locked. File locks exclude only other processes, and closing a
   * second channel to a file would release its lock.
   */
  private static final Set<Path> LOCKED = ConcurrentHashMap.newKeySet();

  private static final String ROOT = "root";
  private static final boolean POSIX =
      FileSystems.getDefault().supportedFileAttributeViews().contains("posix");

  /** The lock of a directory. */
  public static final class Lock implements Closeable {
    private final Path file;
    private final FileChannel channel;
    private final Optional<Object> inode;

    private Lock(Path file, FileChannel channel) {
      this.file = file;
      this.channel = channel;
      this.inode = inode(file);
    }

    /** Returns false once the lock file was deleted, even if another one has taken its place. */
    public boolean isHeld() {
      return inode.isPresent() && inode.equals(inode(file));
    }

    private static Optional<Object> inode(Path file) {
      try {
        Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return Optional.of(key == null ? file : key); // fileKey() is null on Windows
      } catch (IOException deleted) {
        return Optional.empty();
      }
    }

    @Override
    public void close() throws IOException {
      channel.close();
      LOCKED.remove(file);
    }
  }

  private PrivateDirectory() {}

  /** Returns the directory {@code rankmesh} in the user's cache directory. */
  public static Path ofUserCache() {
    String cache = System.getenv("XDG_CACHE_HOME");
    String home = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
    return cache != null && Path.of(cache).isAbsolute()
        ? Path.of(cache, "rankmesh")
        : Path.of(home, ".cache", "rankmesh");
  }

  /**
   * Creates the directory if it does not exist, and denies other users access.
   *
   * @throws IOException if it cannot be created, or others may have written to it; the message
   *     states the reason
   */
  public static void create(Path directory) throws IOException {
    if (!createOrCheck(directory)) {
      throw new IOException(directory + " is owned or writable by other users");
    }
    restrict(directory);
  }

  /**
   * Like {@link #create}, but also checks the user's cache directory if the new directory is inside
   * it. The cache may be in {@code /tmp}, where another user could recreate it after a deletion.
   */
  public static void createCache(Path directory) throws IOException {
    if (directory.startsWith(ofUserCache())) {
      createUnlessTaken(requireNonNull(ofUserCache().getParent()));
    }
    if (directory.endsWith(Platform.MACHINE)) { // the owner of the parent could replace it
      create(requireNonNull(directory.getParent()));
    }
    create(directory);
  }

  /**
   * Creates a private directory if it does not exist. An existing one may be shared, as {@code
   * /tmp} is.
   *
   * @throws IOException also if another user owns it, and anybody could have created it
   */
  public static Path createUnlessTaken(Path directory) throws IOException {
    Path parent = directory.toAbsolutePath().getParent();
    if (!createOrCheck(directory)
        && !isOwn(directory)
        && !owner(directory).equals(ROOT)
        && parent != null
        && !allowsAtMost(parent, "rwxrwxr-x")) {
      throw new IOException(
          directory + " is owned by another user; delete it, or choose a directory of your own");
    }
    return directory;
  }

  /** Creates the directory if it does not exist. Returns false if others can write to it. */
  public static boolean createOrCheck(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      Files.createDirectories(directory, permissions("rwx------"));
    }
    return !POSIX || (isTrusted(directory) && allowsAtMost(directory, "rwxr-xr-x"));
  }

  /** Removes all permissions of other users from a file or directory. */
  public static void restrict(Path path) throws IOException {
    restrict(path, "rwx------");
  }

  /**
   * Restricts a file's permissions, so that other users have no more access to it than they have to
   * the given directory.
   */
  public static void restrictTo(Path directory, Path file) throws IOException {
    restrict(file, ofParent(directory.resolve(file.getFileName())));
  }

  private static void restrict(Path path, String atMost) throws IOException {
    if (POSIX) {
      Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(path);
      if (permissions.retainAll(PosixFilePermissions.fromString(atMost))) {
        Files.setPosixFilePermissions(path, permissions);
      }
    }
  }

  /**
   * Creates a file that gives other users no more access than its directory does. The umask alone
   * may let them write to it.
   */
  public static Path newFile(Path file) throws IOException {
    return Files.createFile(file, permissions(ofParent(file).replace('x', '-')));
  }

  /** Creates a directory that gives other users no more access than its parent does. */
  public static void newDirectory(Path directory) throws IOException {
    Files.createDirectory(directory, permissions(ofParent(directory)));
  }

  private static String ofParent(Path entry) throws IOException {
    Path parent = requireNonNull(entry.toAbsolutePath().getParent());
    return POSIX
        ? "rwx" + PosixFilePermissions.toString(Files.getPosixFilePermissions(parent)).substring(3)
        : "rwx------";
  }

  /** Opens a file for reading and writing. If it is new, only the user has access to it. */
  private static FileChannel open(Path file) throws IOException {
    return FileChannel.open(
        file,
        Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
        permissions("rw-------"));
  }

  /** Returns whether this is a directory, not a link, to which only the user has access. */
  public static boolean isPrivate(Path directory) throws IOException {
    return Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)
        && (!POSIX || (isOwn(directory) && allowsAtMost(directory, "rwx------")));
  }

  /** Returns whether root provides the file to this user, and at most one group can read it. */
  public static boolean isSharedByRoot(Path file) throws IOException {
    Path directory = file.getParent();
    return directory != null
        && !user().equals(ROOT)
        && owner(file).equals(ROOT)
        && allowsAtMost(file, "rw-r-----")
        && owner(directory).equals(ROOT)
        && allowsAtMost(directory, "rwxr-xr-x");
  }

  /** Returns the name of the user, or the ID of a user without a name, as in many containers. */
  public static String user() {
    try {
      return Files.getOwner(Path.of("/proc/self")).getName();
    } catch (IOException notLinux) {
      return System.getProperty("user.name");
    }
  }

  /** Returns the files in a directory whose names match a pattern such as {@code *.jar}. */
  public static List<Path> list(Path directory, String glob) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
      return StreamSupport.stream(files.spliterator(), false).toList();
    } catch (DirectoryIteratorException e) {
      throw e.getCause();
    }
  }

  /**
   * Locks an existing directory. The lock is released when it is closed or when this process exits
   * for any reason.
   *
   * @return empty if the directory is already locked, in this JVM or by another process
   * @throws IOException also if the file system has no locks
   */
  public static Optional<Lock> lock(Path directory) throws IOException {
    return lock(directory, channel -> channel.tryLock() != null);
  }

  /**
   * Locks a directory that only this machine uses, even if its file system has no working locks.
   * The lock file records the process that holds the lock, and another process can take the lock
   * only after that one has exited.
   */
  public static Optional<Lock> claim(Path directory) throws IOException {
    return lock(directory, PrivateDirectory::signIfAbandoned);
  }

  private static boolean signIfAbandoned(FileChannel channel) throws IOException {
    boolean hasLocks = true;
    try {
      if (channel.tryLock() == null) {
        return false;
      }
    } catch (IOException noLocks) {
      hasLocks = false;
    }
    String holder = new String(Channels.newInputStream(channel).readNBytes(100), US_ASCII);
    if (Processes.isOtherRunning(holder) || (!hasLocks && Processes.isHidden(holder))) {
      return false;
    }
    try {
      channel.truncate(0).write(US_ASCII.encode(Processes.identityOf(ProcessHandle.current())));
    } catch (IOException diskIsFull) {
      // The file then names no holder, so only its lock protects the directory.
    }
    return true;
  }

  private interface Locking {
    boolean tryLock(FileChannel channel) throws IOException;
  }

  private static Optional<Lock> lock(Path directory, Locking locking) throws IOException {
    Path file = directory.resolve("lock").toAbsolutePath().normalize();
    if (!LOCKED.add(file)) {
      return Optional.empty();
    }
    FileChannel channel;
    try {
      channel = open(file);
    } catch (IOException e) {
      LOCKED.remove(file);
      throw e;
    }
    Lock lock = new Lock(file, channel);
    boolean isLocked = false;
    try {
      isLocked = locking.tryLock(channel);
      return isLocked ? Optional.of(lock) : Optional.empty();
    } catch (IOException e) {
      throw new IOException("%s can't be locked (%s)".formatted(file, FileErrors.reason(e)), e);
    } finally {
      if (!isLocked) {
        lock.close();
      }
    }
  }

  /**
   * Returns whether the user owns a file, and the user or root owns a symbolic link to it. The
   * owner of a link can redirect it at any time.
   */
  private static boolean isTrusted(Path path) throws IOException {
    return (isOwn(path) || owner(path).equals(ROOT)) && isOwn(path.toRealPath());
  }

  private static boolean isOwn(Path path) throws IOException {
    return owner(path).equals(user());
  }

  private static String owner(Path path) throws IOException {
    return Files.getOwner(path, LinkOption.NOFOLLOW_LINKS).getName();
  }

  private static boolean allowsAtMost(Path path, String permissions) throws IOException {
    return PosixFilePermissions.fromString(permissions)
        .containsAll(Files.getPosixFilePermissions(path));
  }

  private static FileAttribute<?>[] permissions(String permissions) {
    FileAttribute<?> posix =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions));
    return POSIX ? new FileAttribute<?>[] {posix} : new FileAttribute<?>[0];
  }
}
