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
import java.util.List;
import java.util.Set;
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
    List<Path> files = new ArrayList<>();
    for (String text : texts) {
      for (String entry : text.split(File.pathSeparator, 0)) {
        Path path = Path.of(entry).toAbsolutePath().normalize();
        if (path.endsWith(ALL_JARS)) {
          files.addAll(jarsIn(requireNonNull(path.getParent())));
        } else if (Files.isDirectory(path)) {
          files.add(path);
        } else if (Files.exists(path)) {
          files.addAll(jarsOf(path));
        } else {
          throw new IllegalArgumentException("class path: " + path + " does not exist");
        }
      }
    }
    return files;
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
      return files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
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
