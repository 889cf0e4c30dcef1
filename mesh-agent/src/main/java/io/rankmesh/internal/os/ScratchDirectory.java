package io.rankmesh.internal.os;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * A private temporary directory that is deleted when it is closed, or when the JVM exits. It is
 * locked until then, so that {@link #deleteAbandoned} can tell it from that of a process that was
 * killed. Thread-safe.
 */
public final class ScratchDirectory implements AutoCloseable {
  /** Another process may take a new directory for an abandoned one, until that is locked. */
  private static final int MAX_CREATIONS = 100;

  /**
   * Marks the directories of this JVM, which are never probed. If another class loader has locked
   * one, a failed attempt to lock it would release that lock.
   */
  private static final String OWN =
      ProcessHandle.current().pid()
          + "-"
          + ManagementFactory.getRuntimeMXBean().getStartTime()
          + "-";

  private static final Set<ScratchDirectory> OPEN = ConcurrentHashMap.newKeySet();
  private static volatile boolean isExiting;

  private final Path path;
  private final PrivateDirectory.Lock lock;
  private boolean isDeletedOnExit;

  static {
    try {
      Runtime.getRuntime().addShutdownHook(new Thread(ScratchDirectory::onExit, "mesh-scratch"));
    } catch (IllegalStateException shutdownHasBegun) {
      isExiting = true;
    }
  }

  private ScratchDirectory(Path path, PrivateDirectory.Lock lock) {
    this.path = path;
    this.lock = lock;
  }

  /** Creates a directory whose name starts with the prefix, and deletes the abandoned ones. */
  public static ScratchDirectory create(String prefix) throws IOException {
    deleteAbandoned(prefix);
    for (int creations = 0; creations < MAX_CREATIONS; creations++) {
      Optional<ScratchDirectory> created =
          claim(TemporaryFiles.newDirectory(ofMachine(prefix) + OWN));
      if (created.isPresent()) {
        OPEN.add(created.get());
        if (isExiting) {
          created.get().deleteAllOnExit();
        }
        return created.get();
      }
    }
    throw new IOException("another process keeps deleting the new directory");
  }

  /** Deletes what killed processes of this user and machine have left, as far as possible. */
  public static void deleteAbandoned(String prefix) {
    for (Path directory : list(TemporaryFiles.directory(), ofMachine(prefix) + "*")) {
      boolean isOwn = String.valueOf(directory.getFileName()).startsWith(ofMachine(prefix) + OWN);
      try {
        if (!isOwn && PrivateDirectory.isPrivate(directory)) {
          claim(directory).ifPresent(ScratchDirectory::close);
        }
      } catch (IOException | OverlappingFileLockException e) {
        // Someone else is deleting it.
      }
    }
  }

  private static List<Path> list(Path directory, String glob) {
    try {
      return PrivateDirectory.list(directory, glob);
    } catch (IOException missingOrUnreadable) {
      return List.of();
    }
  }

  /** Names the machine, because the locks of a shared file system may be local to each machine. */
  private static String ofMachine(String prefix) {
    return prefix + Platform.MACHINE + "-";
  }

  private static Optional<ScratchDirectory> claim(Path directory) throws IOException {
    try {
      Optional<PrivateDirectory.Lock> lock = PrivateDirectory.claim(directory);
      if (lock.isPresent() && !lock.get().isHeld()) {
        lock.get().close();
        return Optional.empty();
      }
      return lock.map(held -> new ScratchDirectory(directory, held));
    } catch (NoSuchFileException deleted) {
      return Optional.empty();
    }
  }

  /** Returns the directory. The name {@code lock} in it is taken. */
  public Path path() {
    return path;
  }

  /** Creates a subdirectory and its parents, unless they exist. */
  public synchronized Path newDirectory(Path name) throws IOException {
    Path directory = path;
    for (Path part : name) {
      directory = directory.resolve(part);
      if (!Files.isDirectory(directory)) {
        Files.createDirectory(deletedIfExiting(directory));
      }
    }
    return directory;
  }

  /** Creates an empty file and its parents. Replaces an existing file. */
  public synchronized Path newFile(Path name) throws IOException {
    Path parent = name.getParent() == null ? path : newDirectory(name.getParent());
    Path file = parent.resolve(requireNonNull(name.getFileName()));
    Files.deleteIfExists(file);
    return Files.createFile(deletedIfExiting(file));
  }

  private Path deletedIfExiting(Path file) {
    if (isDeletedOnExit) {
      file.toFile().deleteOnExit();
    }
    return file;
  }

  /**
   * Leaves the deletion to the JDK, which waits for all shutdown hooks, because those of the
   * application may still read the files. The JDK never forgets a name, so it gets them only now.
   */
  private static void onExit() {
    isExiting = true;
    OPEN.forEach(ScratchDirectory::deleteAllOnExit);
  }

  private synchronized void deleteAllOnExit() {
    isDeletedOnExit = true;
    tree(path).forEach(file -> file.toFile().deleteOnExit());
  }

  /** Returns each directory before its content. */
  private static Stream<Path> tree(Path top) {
    List<Path> content =
        Files.isDirectory(top, LinkOption.NOFOLLOW_LINKS) ? list(top, "*") : List.of();
    return Stream.concat(Stream.of(top), content.stream().flatMap(ScratchDirectory::tree));
  }

  /** Deletes the directory, as far as possible. */
  @Override
  public synchronized void close() {
    tree(path).toList().reversed().forEach(file -> file.toFile().delete());
    OPEN.remove(this);
    try {
      lock.close();
    } catch (IOException e) {
      // The lock ends with this process.
    }
  }
}
