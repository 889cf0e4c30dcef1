package io.rankmesh.internal.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Creates private files in {@code java.io.tmpdir}, which may be deleted at any time. */
public final class TemporaryFiles {
  private TemporaryFiles() {}

  /** Returns {@code java.io.tmpdir}, and creates it if it does not exist. */
  public static Path root() throws IOException {
    return PrivateDirectory.createUnlessTaken(Path.of(System.getProperty("java.io.tmpdir")));
  }

  public static Path newFile(String prefix, String suffix) throws IOException {
    return Files.createTempFile(root(), prefix, suffix);
  }

  public static Path newDirectory(String prefix) throws IOException {
    return Files.createTempDirectory(root(), prefix);
  }
}
