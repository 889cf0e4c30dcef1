package io.rankmesh.internal.code;

import static java.util.Objects.requireNonNull;

import io.rankmesh.admin.CodeJar;
import io.rankmesh.internal.error.FileErrors;
import io.rankmesh.internal.os.TemporaryFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedOutputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * The jars of a class path, or the files of a program, ready to be shipped. A directory becomes a
 * temporary jar, which is deleted on close.
 */
public final class ClassPathJars implements AutoCloseable {
  /** The earliest time that a jar can store without a time zone. */
  private static final LocalDateTime NO_TIME = LocalDateTime.of(1980, 1, 1, 0, 0);

  private final List<CodeJar> jars = new ArrayList<>();
  private final Map<String, Path> byHash = new HashMap<>();
  private final Map<String, Path> directories = new HashMap<>(); // by hash
  private final List<Path> temporary = new ArrayList<>();

  private ClassPathJars() {}

  /**
   * Reads the jars and directories of a class path.
   *
   * @throws IOException if an entry cannot be read; the message names it
   */
  public static ClassPathJars of(List<Path> classPath) throws IOException {
    ClassPathJars jars = new ClassPathJars();
    try {
      for (Path entry : classPath) {
        jars.add(entry.toAbsolutePath().normalize());
      }
      return jars;
    } catch (IOException e) {
      jars.close();
      throw e;
    }
  }

  private void add(Path entry) throws IOException {
    if (!Files.exists(entry)) {
      throw new IOException(entry + " does not exist");
    }
    boolean isDirectory = Files.isDirectory(entry);
    Path file = isDirectory ? pack(entry) : entry;
    String name = entry.getFileName() + (isDirectory ? "/" : "");
    CodeJar jar = new CodeJar(name, ContentStore.hash(file), Files.size(file));
    jars.add(jar);
    byHash.put(jar.sha256(), file);
    if (isDirectory) {
      directories.put(jar.sha256(), entry);
    }
  }

  private Path pack(Path directory) throws IOException {
    Path file = TemporaryFiles.newFile("rankmesh-", ".jar");
    temporary.add(file);
    try (OutputStream out = Files.newOutputStream(file)) {
      FileErrors.naming(file, () -> write(directory, out));
    }
    return file;
  }

  /**
   * Writes the content of a directory as a jar. The same content results in the same jar, so times
   * are left out and nothing is compressed. Symbolic links are followed.
   */
  static void write(Path directory, OutputStream out) throws IOException {
    List<Path> all;
    try (Stream<Path> found = Files.walk(directory, FileVisitOption.FOLLOW_LINKS)) {
      all = found.filter(path -> !path.equals(directory)).toList();
    }
    Map<String, Path> byName = new TreeMap<>();
    for (Path path : all) {
      String name = directory.relativize(path).toString().replace('\\', '/');
      byName.put(Files.isDirectory(path) ? name + "/" : name, path);
    }
    ZipOutputStream jar = new ZipOutputStream(out);
    for (Map.Entry<String, Path> file : byName.entrySet()) {
      CheckedOutputStream content =
          new CheckedOutputStream(OutputStream.nullOutputStream(), new CRC32());
      ZipEntry entry = new ZipEntry(file.getKey());
      entry.setTimeLocal(NO_TIME);
      entry.setMethod(ZipEntry.STORED);
      entry.setSize(entry.isDirectory() ? 0 : Files.copy(file.getValue(), content));
      entry.setCrc(content.getChecksum().getValue());
      jar.putNextEntry(entry);
      if (!entry.isDirectory()) {
        Files.copy(file.getValue(), jar);
      }
      jar.closeEntry();
    }
    jar.finish();
  }

  /** Returns the jars in the order of the class path. */
  public List<CodeJar> jars() {
    return List.copyOf(jars);
  }

  /** Returns the file with the content of one of these jars. Replaces a deleted temporary jar. */
  public Path file(CodeJar jar) throws IOException {
    Path file = requireNonNull(byHash.get(jar.sha256()));
    Path directory = directories.get(jar.sha256());
    if (directory != null && Files.notExists(file)) {
      file = pack(directory);
      byHash.put(jar.sha256(), file);
    }
    return file;
  }

  /** Deletes the temporary jars. */
  @Override
  public void close() throws IOException {
    for (Path file : temporary) {
      Files.deleteIfExists(file);
    }
  }
}
