package io.rankmesh.internal.code;

import io.rankmesh.admin.CodeJar;
import io.rankmesh.internal.error.FileErrors;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The directories in which processes get the files of their world. A program runs in its directory.
 * Each start of a process has its own copies, which it may change.
 *
 * <p>The directories are inside the {@link ContentStore} of the node. If the node crashes, the next
 * one deletes them.
 */
public final class ProgramFiles {
  /** Prefix of the directory names. */
  static final String PREFIX = "run-";

  /** Environment variable with the directory of a JVM proc; empty if it has no files. */
  public static final String DIRECTORY = "MESH_FILES";

  private ProgramFiles() {}

  /**
   * Returns a file of a proc.
   *
   * @param variables the environment variables of its JVM
   * @throws IllegalArgumentException if it has no such file
   */
  public static Path find(ProcId proc, Map<String, String> variables, String name) {
    String directory = variables.getOrDefault(DIRECTORY, "");
    String[] listed = new File(directory).list();
    List<String> names =
        directory.isEmpty() || listed == null ? List.of() : Stream.of(listed).sorted().toList();
    if (!directory.isEmpty() && listed == null) {
      throw new IllegalArgumentException(
          "%s has lost its files, because %s was deleted; restart the rank to get new copies"
              .formatted(proc, directory));
    }
    if (!names.contains(name)) {
      throw new IllegalArgumentException(
          "%s has no file named %s; its files are %s. Ship one to JVM procs with withFile(..) of the WorldSpec, or with `mesh run --file PATH`"
              .formatted(proc, name, names));
    }
    return Path.of(directory, name);
  }

  /**
   * Copies files to a new directory. Their owner may execute them.
   *
   * @param stored the content of the files, in the same order
   * @return the directory
   */
  public static Path copy(ProcIncarnation proc, List<CodeJar> files, List<Path> stored)
      throws IOException {
    Path directory = Files.createDirectory(directory(proc, stored));
    for (int i = 0; i < files.size(); i++) {
      String name = files.get(i).name();
      try (InputStream content = Files.newInputStream(stored.get(i))) {
        if (name.endsWith("/")) {
          unpack(content, Files.createDirectory(inside(directory, name)));
        } else {
          write(content, inside(directory, name));
        }
      }
    }
    return directory;
  }

  private static Path directory(ProcIncarnation proc, List<Path> stored) {
    return stored.get(0).resolveSibling(PREFIX + proc.agentName());
  }

  private static void unpack(InputStream content, Path directory) throws IOException {
    ZipInputStream jar = new ZipInputStream(content);
    for (ZipEntry entry = jar.getNextEntry(); entry != null; entry = jar.getNextEntry()) {
      Path file = inside(directory, entry.getName());
      if (entry.isDirectory()) {
        Files.createDirectories(file);
      } else {
        write(jar, file);
      }
    }
  }

  private static Path inside(Path directory, String name) throws IOException {
    Path file = directory.resolve(name).normalize();
    if (!file.startsWith(directory) || file.equals(directory)) {
      throw new IOException("invalid file name: " + name);
    }
    return file;
  }

  private static void write(InputStream content, Path file) throws IOException {
    FileErrors.naming(file, () -> Files.copy(content, file));
    file.toFile().setExecutable(true);
  }

  /**
   * Deletes the directory of a process that has exited.
   *
   * @param stored the content of its files
   */
  public static void delete(ProcIncarnation proc, List<Path> stored) {
    delete(directory(proc, stored));
  }

  /** Deletes a file or directory on a best-effort basis. The next node retries. */
  static void delete(Path path) {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      File[] inside = path.toFile().listFiles();
      if (inside != null) { // null if the program has made the directory unreadable
        for (File file : inside) {
          delete(file.toPath());
        }
      }
    }
    path.toFile().delete();
  }
}
