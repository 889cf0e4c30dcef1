package io.rankmesh.cli.application;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/** The libraries of the mesh. They precede those of an application on every class path. */
final class MeshLibraries {
  private static final Pattern JAR_NAME = Pattern.compile("(.+?)-(\\d.*)\\.jar");
  private static final Pattern PATCH = Pattern.compile("(\\d+\\.\\d+)\\.(\\d{1,6})");
  private static final Pattern POM = Pattern.compile("META-INF/maven/.+/pom\\.properties");

  private final Path directory;

  /** A version of a library, and the jar that contains it. */
  private record Library(String name, String version, Path jar) {}

  MeshLibraries(Path directory) {
    this.directory = directory;
  }

  static MeshLibraries ofDistribution() {
    return new MeshLibraries(ClassPath.distribution().resolve("lib"));
  }

  /** Returns whether the mesh has the same version of this library. */
  boolean has(Path library) {
    return Files.exists(directory.resolve(library.getFileName()));
  }

  /** Returns a warning that names each library of which the mesh has another version. */
  Optional<String> warningAbout(List<Path> classPath) throws IOException {
    if (!Files.isDirectory(directory)) {
      return Optional.empty(); // the command runs from its classes, as in an IDE
    }
    Map<String, Library> provided = new HashMap<>();
    for (Path jar : ClassPath.jarsIn(directory)) {
      byFileName(jar).ifPresent(library -> provided.put(library.name(), library));
    }
    Set<String> hidden = new TreeSet<>();
    for (Path file : classPath) {
      for (Library wanted : librariesIn(file)) {
        Library used = provided.get(wanted.name());
        if (used != null && !replaces(used.version(), wanted.version()) && overlap(used, wanted)) {
          hidden.add(
              "%s %s instead of %s".formatted(used.name(), used.version(), wanted.version()));
        }
      }
    }
    return hidden.isEmpty()
        ? Optional.empty()
        : Optional.of(
            ("the application runs with the mesh's version of these libraries: %s. Build it with"
                    + " the mesh's versions, or relocate its own with the Shade or Shadow plugin")
                .formatted(String.join(", ", hidden)));
  }

  /** Returns whether a version is the wanted one, or a later patch release of it. */
  private static boolean replaces(String used, String wanted) {
    Matcher have = PATCH.matcher(used);
    Matcher want = PATCH.matcher(wanted);
    return used.equals(wanted)
        || (have.matches()
            && want.matches()
            && have.group(1).equals(want.group(1))
            && Integer.parseInt(have.group(2)) > Integer.parseInt(want.group(2)));
  }

  /**
   * Returns the libraries in a jar. Reads Maven's metadata, because the jar may have been renamed
   * or merged from several.
   */
  private static List<Library> librariesIn(Path file) throws IOException {
    if (Files.isDirectory(file)) {
      return List.of();
    }
    List<Library> libraries = new ArrayList<>();
    try (ZipFile jar = new ZipFile(file.toFile())) {
      for (ZipEntry entry : jar.stream().filter(MeshLibraries::isPom).toList()) {
        Properties pom = new Properties();
        try (InputStream in = jar.getInputStream(entry)) {
          pom.load(in);
        }
        libraries.add(new Library(pom.getProperty("artifactId"), pom.getProperty("version"), file));
      }
    } catch (ZipException e) {
      return List.of(); // the JVM ignores such a file too
    }
    byFileName(file)
        .filter(named -> libraries.stream().noneMatch(other -> named.name().equals(other.name())))
        .ifPresent(libraries::add);
    return List.copyOf(libraries);
  }

  private static boolean isPom(ZipEntry entry) {
    return POM.matcher(entry.getName()).matches();
  }

  private static Optional<Library> byFileName(Path jar) {
    Matcher name = JAR_NAME.matcher(jar.getFileName().toString());
    return name.matches()
        ? Optional.of(new Library(name.group(1), name.group(2), jar))
        : Optional.empty();
  }

  /** Returns whether two libraries have a class in common, and not merely the same name. */
  private static boolean overlap(Library one, Library other) throws IOException {
    try (ZipFile first = new ZipFile(one.jar().toFile());
        ZipFile second = new ZipFile(other.jar().toFile())) {
      return first.stream()
          .map(ZipEntry::getName)
          .filter(name -> name.endsWith(".class") && !name.endsWith("-info.class"))
          .filter(name -> !name.startsWith("META-INF/"))
          .anyMatch(name -> second.getEntry(name) != null);
    }
  }
}
