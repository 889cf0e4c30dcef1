package io.rankmesh.internal.code;

import io.rankmesh.admin.CodeJar;
import io.rankmesh.internal.error.FileErrors;
import io.rankmesh.topology.ProcId;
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
 * Copies the files of a world into the {@link RankDirectory} of a process, and finds them there.
 * Each start of a process has its own copies, which it may change.
 */
public final class ProgramFiles {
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
   * Copies files to an empty directory. Their owner may execute them.
   *
   * @param stored the content of the files, in the same order
   */
  static void copy(List<CodeJar> files, List<Path> stored, Path directory) throws IOException {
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

  /** Deletes a file or directory on a best-effort basis. */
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
