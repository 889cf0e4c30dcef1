package io.rankmesh.cli.application;

import io.rankmesh.protocol.time.WallClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Scanner;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/** An application's jar. Its manifest may refer to other jars; a Spring Boot jar contains them. */
final class ApplicationJar implements AutoCloseable {
  private static final String BOOT_CLASSES = "BOOT-INF/classes/";
  private static final String BOOT_LIBRARIES = "BOOT-INF/lib/";
  private static final Attributes.Name BOOT_MAIN_CLASS = new Attributes.Name("Start-Class");

  private static final FileAttribute<?> PRIVATE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

  /** How long unpacked files are kept after their last use. */
  private static final Duration RETENTION = Duration.ofDays(30);

  /** A shared lock on the unpacked files, held until this JVM exits. */
  private static Optional<FileChannel> inUse = Optional.empty();

  private final Path file;
  private final JarFile jar;

  /**
   * @throws IllegalArgumentException if the file is not a jar
   */
  ApplicationJar(Path file) {
    this.file = file;
    try {
      this.jar = new JarFile(file.toFile());
    } catch (IOException e) {
      throw new IllegalArgumentException(file + ": can't be read as a jar: " + e.getMessage(), e);
    }
  }

  /** Returns the jar, the jars that it refers to, and the jars that it contains. */
  Set<Path> classPath() throws IOException {
    Set<Path> files = new LinkedHashSet<>();
    addTo(files);
    return files;
  }

  private void addTo(Set<Path> files) throws IOException {
    List<JarEntry> classes = entries(BOOT_CLASSES);
    files.add(classes.isEmpty() ? file : unpackClasses(classes));
    for (JarEntry library : entries(BOOT_LIBRARIES)) {
      files.add(
          unpack(
              Long.toHexString(library.getCrc()),
              library.getName().substring(BOOT_LIBRARIES.length()),
              out -> copy(library, out)));
    }
    Scanner referred = new Scanner(attribute(Attributes.Name.CLASS_PATH).orElse(""));
    while (referred.hasNext()) {
      URI location = file.toUri().resolve(referred.next());
      if ("file".equals(location.getScheme()) && Files.exists(Path.of(location))) {
        add(Path.of(location), files);
      }
    }
  }

  private static void add(Path referred, Set<Path> files) throws IOException {
    if (Files.isDirectory(referred)) {
      files.add(referred);
    } else if (!files.contains(referred)) {
      try (ApplicationJar other = new ApplicationJar(referred)) {
        other.addTo(files);
      }
    }
  }

  /** Returns the main class that the manifest names. */
  Optional<String> mainClass() throws IOException {
    Optional<String> bootClass = attribute(BOOT_MAIN_CLASS);
    return bootClass.isPresent() ? bootClass : attribute(Attributes.Name.MAIN_CLASS);
  }

  private Optional<String> attribute(Attributes.Name name) throws IOException {
    return Optional.ofNullable(jar.getManifest())
        .map(Manifest::getMainAttributes)
        .map(attributes -> attributes.getValue(name));
  }

  private List<JarEntry> entries(String directory) {
    return jar.stream()
        .filter(entry -> !entry.isDirectory() && entry.getName().startsWith(directory))
        .toList();
  }

  /** Copies the classes to a separate jar. */
  private Path unpackClasses(List<JarEntry> classes) throws IOException {
    CRC32 content = new CRC32();
    for (JarEntry entry : classes) {
      content.update((entry.getName() + entry.getCrc()).getBytes(StandardCharsets.UTF_8));
    }
    return unpack(
        Long.toHexString(content.getValue()),
        file.getFileName().toString(),
        out -> {
          try (JarOutputStream target = new JarOutputStream(out)) {
            for (JarEntry entry : classes) {
              target.putNextEntry(new JarEntry(entry.getName().substring(BOOT_CLASSES.length())));
              copy(entry, target);
            }
          }
        });
  }

  private void copy(JarEntry entry, OutputStream target) throws IOException {
    try (InputStream content = jar.getInputStream(entry)) {
      content.transferTo(target);
    }
  }

  /** Writes the content of a file. */
  private interface Content {
    void writeTo(OutputStream target) throws IOException;
  }

  /**
   * Returns a file in the user's cache, writing it first if it is missing. The script {@code mesh}
   * has checked that the cache is private.
   */
  private static Path unpack(String version, String name, Content content) throws IOException {
    String cache = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
    String user = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));
    Path home = cache.isEmpty() ? Path.of(user, ".cache") : Path.of(cache);
    Path unpacked = home.resolve(Path.of("rankmesh", "unpacked"));
    use(unpacked);
    Path target = unpacked.resolve(Path.of(version, name));
    if (Files.exists(target)) {
      Files.setLastModifiedTime(target, FileTime.from(WallClock.now()));
    } else {
      Files.createDirectories(target.getParent(), PRIVATE);
      Path part = Files.createTempFile(target.getParent(), name, ".part");
      try (OutputStream out = Files.newOutputStream(part)) {
        content.writeTo(out);
      }
      Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
    }
    return target;
  }

  /**
   * Prevents other processes from deleting unpacked files until this one exits. Deletes stale files
   * first if no other process holds the lock.
   */
  private static synchronized void use(Path unpacked) throws IOException {
    if (inUse.isEmpty()) {
      Files.createDirectories(unpacked, PRIVATE);
      FileChannel lock =
          FileChannel.open(
              unpacked.resolve("lock"),
              StandardOpenOption.CREATE,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE);
      inUse = Optional.of(lock);
      try (FileLock exclusive = lock.tryLock()) {
        if (exclusive != null) {
          deleteOld(unpacked);
        }
      }
      lock.lock(0, Long.MAX_VALUE, true);
    }
  }

  /** Deletes the files that have not been used recently. */
  static void deleteOld(Path unpacked) throws IOException {
    Instant oldest = WallClock.now().minus(RETENTION);
    try (Stream<Path> files = Files.walk(unpacked, 2)) {
      for (Path file : files.filter(path -> path.toString().matches(".*\\.(jar|part)")).toList()) {
        if (Files.getLastModifiedTime(file).toInstant().isBefore(oldest)) {
          Files.delete(file);
          file.getParent().toFile().delete(); // if it is empty now
        }
      }
    }
  }

  @Override
  public void close() throws IOException {
    jar.close();
  }
}
