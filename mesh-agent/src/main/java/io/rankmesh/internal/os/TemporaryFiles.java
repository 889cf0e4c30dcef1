package io.rankmesh.internal.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Creates private files in the temporary directory, which may be deleted at any time. */
public final class TemporaryFiles {
  private TemporaryFiles() {}

  /**
   * Returns the temporary directory, which may not exist. That is {@code java.io.tmpdir}, unless it
   * has its default on Linux, where the JVM ignores {@code TMPDIR}.
   */
  public static Path directory() {
    Path ofJvm = Path.of(System.getProperty("java.io.tmpdir"));
    return ofJvm.equals(Path.of("/tmp")) ? chosenBy(System.getenv()).orElse(ofJvm) : ofJvm;
  }

  /**
   * Returns the directory of {@code TMPDIR}, and creates it if necessary. Returns empty if it can't
   * be written, because batch systems pass on the variable of another machine.
   */
  public static Optional<Path> chosenBy(Map<String, String> variables) {
    String name = variables.getOrDefault("TMPDIR", "");
    try {
      return name.isEmpty()
          ? Optional.empty()
          : Optional.of(PrivateDirectory.createUnlessTaken(Path.of(name).toAbsolutePath()))
              .filter(Files::isWritable);
    } catch (IOException | InvalidPathException unusable) {
      return Optional.empty();
    }
  }

  /** Returns the temporary directory, and creates it if it does not exist. */
  public static Path root() throws IOException {
    return PrivateDirectory.createUnlessTaken(directory());
  }

  public static Path newFile(String prefix, String suffix) throws IOException {
    return Files.createTempFile(root(), prefix, suffix);
  }

  public static Path newDirectory(String prefix) throws IOException {
    return Files.createTempDirectory(root(), prefix);
  }
}
