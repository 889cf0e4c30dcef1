package io.rankmesh.internal.code;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/** The files that a jar adds to the class path with {@code Class-Path} in its manifest. */
public final class ManifestClassPath {
  private ManifestClassPath() {}

  /** Returns a class path with the existing files that its jars add, directly or indirectly. */
  public static List<Path> expand(List<Path> classPath) throws IOException {
    Set<Path> all = new LinkedHashSet<>();
    for (Path entry : classPath) {
      expand(entry.toAbsolutePath().normalize(), all);
    }
    return List.copyOf(all);
  }

  private static void expand(Path entry, Set<Path> into) throws IOException {
    if (into.add(entry) && Files.isRegularFile(entry)) {
      for (Path named : of(entry)) {
        if (Files.exists(named)) {
          expand(named, into);
        }
      }
    }
  }

  /**
   * Returns the files in their order, whether or not they exist.
   *
   * @throws IOException if the jar cannot be read or names a file that is not a path
   */
  private static List<Path> of(Path jar) throws IOException {
    List<Path> files = new ArrayList<>();
    for (String name : names(jar)) {
      try {
        files.add(Path.of(jar.toUri().resolve(new URI(name))).normalize());
      } catch (URISyntaxException | IllegalArgumentException e) {
        throw new IOException("the manifest of " + jar + " names " + name, e);
      }
    }
    return files;
  }

  private static List<String> names(Path jar) throws IOException {
    try (JarFile file = new JarFile(jar.toFile(), false)) {
      return Optional.ofNullable(file.getManifest())
          .map(Manifest::getMainAttributes)
          .map(attributes -> attributes.getValue(Attributes.Name.CLASS_PATH))
          .map(text -> List.of(text.trim().split("\\s+")))
          .orElse(List.of());
    }
  }
}
