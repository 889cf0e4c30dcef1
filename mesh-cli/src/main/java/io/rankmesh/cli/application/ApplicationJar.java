package io.rankmesh.cli.application;

import io.rankmesh.internal.os.Platform;
import io.rankmesh.internal.os.PrivateDirectory;
import io.rankmesh.internal.shell.NestedJars;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Scanner;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/** An application's jar. Its manifest may refer to other jars; a Spring Boot jar contains them. */
final class ApplicationJar implements AutoCloseable {
  private static final String BOOT_CLASSES = "BOOT-INF/classes";
  private static final String BOOT_LIBRARIES = "BOOT-INF/lib/";
  private static final Attributes.Name BOOT_MAIN_CLASS = new Attributes.Name("Start-Class");

  private static final NestedJars NESTED =
      new NestedJars(PrivateDirectory.ofUserCache().resolve(Platform.MACHINE));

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
    files.add(entries(BOOT_CLASSES + "/").isEmpty() ? file : NESTED.unpack(file, BOOT_CLASSES));
    for (JarEntry library : entries(BOOT_LIBRARIES)) {
      files.add(NESTED.unpack(file, library.getName()));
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

  @Override
  public void close() throws IOException {
    jar.close();
  }
}
