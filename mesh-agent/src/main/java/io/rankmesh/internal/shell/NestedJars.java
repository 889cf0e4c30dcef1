package io.rankmesh.internal.shell;

import io.rankmesh.internal.error.FileErrors;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.internal.time.WallClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Unpacks the libraries and classes of a jar such as Spring Boot's, which a JVM can't read in
 * place. The processes of a user share the files, and delete those that are no longer used.
 * Thread-safe.
 */
public final class NestedJars {
  /** How long unpacked files are kept after their last use. */
  private static final Duration RETENTION = Duration.ofDays(30);

  /** A shared lock on each directory, held until this JVM exits. */
  private static final Map<Path, FileChannel> IN_USE = new HashMap<>();

  /** Where each file that this JVM has unpacked came from. */
  private static final Map<Path, Origin> ORIGINS = new ConcurrentHashMap<>();

  private final Path cache;
  private final Path directory;

  private record Origin(NestedJars cache, Path jar, String entry) {}

  /** Writes the content of a file. */
  private interface Content {
    void writeTo(OutputStream target) throws IOException;
  }

  /**
   * @param cache the directory below which files are kept, of this machine alone; created when it
   *     is first needed
   */
  public NestedJars(Path cache) {
    this.cache = cache;
    this.directory = cache.resolve("unpacked").toAbsolutePath().normalize();
  }

  /**
   * Returns an entry of a jar as a jar of its own.
   *
   * @param name a jar such as {@code BOOT-INF/lib/a.jar}, or a directory such as {@code
   *     BOOT-INF/classes}
   */
  public Path unpack(Path file, String name) throws IOException {
    try (ZipFile jar = new ZipFile(file.toFile())) {
      ZipEntry library = jar.getEntry(name);
      Path unpacked =
          library == null || library.isDirectory()
              ? unpackDirectory(jar, name + "/")
              : cached(library.getCrc(), name, out -> copy(jar, library, out));
      ORIGINS.put(unpacked, new Origin(this, file, name));
      return unpacked;
    } catch (IOException e) {
      throw new IOException(
          ("can't unpack %s of %s: %s; if the cache is the cause, set XDG_CACHE_HOME or"
                  + " mesh.code.cache-directory to a directory of your own")
              .formatted(name, file, Throwables.message(e)),
          e);
    }
  }

  /** Returns an entry of a class path. Unpacks it again if it was deleted from the cache. */
  public static Path restore(Path file) throws IOException {
    Origin origin = ORIGINS.get(file);
    if (origin == null) {
      return file;
    }
    PrivateDirectory.createCache(origin.cache().cache);
    return Files.exists(file) ? file : origin.cache().unpack(origin.jar(), origin.entry());
  }

  private Path unpackDirectory(ZipFile jar, String prefix) throws IOException {
    List<? extends ZipEntry> entries =
        jar.stream()
            .filter(entry -> entry.getName().startsWith(prefix) && !entry.getName().equals(prefix))
            .toList();
    CRC32 version = new CRC32();
    for (ZipEntry entry : entries) {
      version.update((entry.getName() + entry.getCrc()).getBytes(StandardCharsets.UTF_8));
    }
    return cached(
        version.getValue(),
        jar.getName(),
        out -> {
          try (ZipOutputStream target = new ZipOutputStream(out)) {
            for (ZipEntry entry : entries) {
              target.putNextEntry(new ZipEntry(entry.getName().substring(prefix.length())));
              copy(jar, entry, target);
            }
          }
        });
  }

  private static void copy(ZipFile jar, ZipEntry entry, OutputStream target) throws IOException {
    try (InputStream content = jar.getInputStream(entry)) {
      content.transferTo(target);
    }
  }

  /** Returns a file in the cache, writing it first if it is missing. */
  private Path cached(long version, String name, Content content) throws IOException {
    synchronized (IN_USE) {
      PrivateDirectory.createCache(cache);
      lock();
      Path target =
          directory.resolve(Long.toHexString(version)).resolve(Path.of(name).getFileName());
      if (Files.exists(target)) {
        Files.setLastModifiedTime(target, FileTime.from(WallClock.now()));
      } else {
        Path part = Files.createTempFile(Files.createDirectories(target.getParent()), "", ".part");
        try (OutputStream out = Files.newOutputStream(part)) {
          FileErrors.naming(part, () -> content.writeTo(out));
        }
        Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
      }
      return target;
    }
  }

  /**
   * Prevents other processes from deleting unpacked files until this one exits. Deletes stale files
   * first if no other process holds the lock.
   */
  private void lock() throws IOException {
    if (!IN_USE.containsKey(directory)) {
      FileChannel lock =
          FileChannel.open(
              Files.createDirectories(directory).resolve("lock"),
              StandardOpenOption.CREATE,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE);
      IN_USE.put(directory, lock);
      try {
        deleteOldIfUnused(lock);
        lock.lock(0, Long.MAX_VALUE, true);
      } catch (IOException noLocks) {
        // On a file system without locks, no process deletes unpacked files.
      }
    }
  }

  private void deleteOldIfUnused(FileChannel lock) throws IOException {
    try (FileLock exclusive = lock.tryLock()) {
      if (exclusive != null) {
        deleteOld();
      }
    } catch (FileSystemException undeletable) {
      // The next process tries again.
    }
  }

  private void deleteOld() throws IOException {
    Instant oldest = WallClock.now().minus(RETENTION);
    try (Stream<Path> files = Files.walk(directory, 2)) {
      for (Path file :
          files.filter(path -> path.toString().matches(".*\\.([jw]ar|part)")).toList()) {
        if (Files.getLastModifiedTime(file).toInstant().isBefore(oldest)) {
          Files.delete(file);
          file.toFile().getParentFile().delete(); // fails unless the directory is now empty
        }
      }
    }
  }
}
