package io.rankmesh.cli.application;

import static java.util.Objects.requireNonNull;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Parses and formats class paths. */
public final class ClassPath {
  private static final String ALL_JARS = "*";

  private ClassPath() {}

  /**
   * Expands class paths to their files.
   *
   * @param texts class paths; {@code lib/*} stands for all jars in {@code lib}
   * @throws IllegalArgumentException if a file does not exist
   */
  public static List<Path> parse(List<String> texts) {
    return entries(texts).flatMap(entry -> filesOf(entry).stream()).toList();
  }

  /** Like {@link #parse(List)}, but skips an unusable entry as {@code java} does, and warns. */
  static List<Path> parse(List<String> texts, Consumer<String> messages) {
    List<Path> files = new ArrayList<>();
    for (Path entry : entries(texts).toList()) {
      try {
        files.addAll(filesOf(entry));
      } catch (IllegalArgumentException unusable) {
        messages.accept("warning: " + unusable.getMessage());
      }
    }
    return files;
  }

  /**
   * Returns whether a file can be an entry of a class path, which has no way to escape its
   * separator.
   */
  static boolean canList(Path file) {
    return !file.toString().contains(File.pathSeparator);
  }

  private static Stream<Path> entries(List<String> texts) {
    return texts.stream()
        .flatMap(text -> Stream.of(text.split(File.pathSeparator, -1)))
        .map(entry -> Path.of(entry).toAbsolutePath().normalize());
  }

  private static Collection<Path> filesOf(Path entry) {
    if (entry.endsWith(ALL_JARS)) {
      return jarsIn(requireNonNull(entry.getParent()));
    }
    if (!Files.exists(entry)) {
      throw new IllegalArgumentException("class path: " + entry + " does not exist");
    }
    return Files.isDirectory(entry) ? List.of(entry) : jarsOf(entry);
  }

  private static Set<Path> jarsOf(Path file) {
    try (ApplicationJar jar = new ApplicationJar(file)) {
      return jar.classPath();
    } catch (IOException e) {
      throw new IllegalArgumentException("class path: " + e.getMessage(), e);
    }
  }

  static List<Path> jarsIn(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().matches("(?s).*\\.(jar|JAR)")).sorted().toList();
    } catch (IOException e) {
      throw new IllegalArgumentException("class path: can't read " + directory, e);
    }
  }

  /** Returns the directory that contains {@code mesh.jar}. */
  static Path distribution() {
    try {
      URI jar = ClassPath.class.getProtectionDomain().getCodeSource().getLocation().toURI();
      return requireNonNull(Path.of(jar).getParent());
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns a loader for classes of this program and of the files. */
  static URLClassLoader loader(List<Path> files) {
    URL[] urls = files.stream().map(ClassPath::url).toArray(URL[]::new);
    return new URLClassLoader(urls, ClassPath.class.getClassLoader());
  }

  /** Returns the class path of this JVM, which starts with {@code mesh.jar}. */
  static List<Path> ofThisJvm() {
    return Stream.of(with(List.of()).split(File.pathSeparator)).map(Path::of).toList();
  }

  /** Returns the class path of this program, with the files appended. */
  public static String with(List<Path> files) {
    String own = System.getProperty("java.class.path");
    return files.isEmpty() ? own : own + File.pathSeparator + join(files);
  }

  public static String join(List<Path> files) {
    return String.join(File.pathSeparator, files.stream().map(Path::toString).toList());
  }

  static URL url(Path file) {
    try {
      return file.toUri().toURL();
    } catch (MalformedURLException e) {
      throw new UncheckedIOException(e);
    }
  }
}
