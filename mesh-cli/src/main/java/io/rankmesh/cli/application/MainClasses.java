package io.rankmesh.cli.application;

import io.rankmesh.internal.error.Throwables;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/** Finds and checks the main class of an application, without running any of its code. */
final class MainClasses implements AutoCloseable {
  private static final String CLASS = ".class";

  /** The name and the descriptor of a main method, as entries of a constant pool. */
  private static final List<String> MAIN_CONSTANTS =
      List.of("\1\0\4main", "([Ljava/lang/String;)V");

  private final Path application;
  private final List<Path> own;
  private final URLClassLoader loader;

  /**
   * @param application names the application in errors
   * @param own the part of the class path to search
   */
  MainClasses(Path application, List<Path> own, List<Path> classPath) {
    this.application = application;
    this.own = own;
    this.loader = ClassPath.loader(classPath);
  }

  /**
   * Returns the only class with a main method.
   *
   * @throws IllegalArgumentException if there are none or several
   */
  String findOnly() throws IOException {
    List<String> found = findAll();
    if (found.isEmpty()) {
      throw new IllegalArgumentException(application + ": no class has a main method");
    }
    if (found.size() > 1) {
      throw new IllegalArgumentException(
          "%s: several classes have a main method; choose one with --main: %s"
              .formatted(application, String.join(", ", found)));
    }
    return found.get(0);
  }

  /**
   * Loads and links a class, as the JVM does before it calls the main method.
   *
   * @throws IllegalArgumentException if that fails; the message gives the cause and the remedy
   */
  void check(String name) throws IOException {
    try {
      var _ = Class.forName(name, false, loader).getMethods();
    } catch (ClassNotFoundException e) {
      List<String> found = findAll();
      String choice =
          found.isEmpty() ? "" : "; choose one with --main: " + String.join(", ", found);
      throw new IllegalArgumentException(application + ": there is no class " + name + choice, e);
    } catch (LinkageError e) {
      throw new IllegalArgumentException(application + ": " + name + " " + explain(e), e);
    }
  }

  private static String explain(LinkageError error) {
    if (error.getCause() instanceof ClassNotFoundException missing) {
      return ("needs the class %s, which is missing; add its library to the jar, to the Class-Path"
              + " of the manifest, or to the project's runtime dependencies")
          .formatted(missing.getMessage());
    }
    return "can't be loaded: " + Throwables.describe(error);
  }

  private List<String> findAll() throws IOException {
    List<String> found = new ArrayList<>();
    for (Path location : own) {
      for (String file : classFilesIn(location)) {
        String name = file.substring(0, file.length() - CLASS.length()).replace('/', '.');
        if (hasMain(name, file)) {
          found.add(name);
        }
      }
    }
    return found.stream().distinct().sorted().toList();
  }

  /**
   * Lists the class files in a jar or directory, without the multi-release variants under META-INF.
   */
  private static List<String> classFilesIn(Path location) throws IOException {
    List<String> files;
    if (Files.isDirectory(location)) {
      try (Stream<Path> all = Files.walk(location)) {
        files = all.map(file -> location.relativize(file).toString()).toList();
      }
    } else {
      try (JarFile jar = new JarFile(location.toFile())) {
        files = jar.stream().map(JarEntry::getName).toList();
      }
    }
    return files.stream()
        .filter(file -> file.endsWith(CLASS) && !file.endsWith("-info.class"))
        .filter(file -> !file.startsWith("META-INF/"))
        .toList();
  }

  /**
   * Returns the method with which {@code java} would start a class. It need not be public or
   * static, and may lack the parameter.
   */
  static Optional<Method> mainMethod(Class<?> type) {
    boolean isAbstract = Modifier.isAbstract(type.getModifiers());
    return Stream.concat(Stream.of(type.getMethods()), Stream.of(type.getDeclaredMethods()))
        .filter(method -> method.getName().equals("main") && method.getReturnType() == void.class)
        .filter(method -> !Modifier.isPrivate(method.getModifiers()))
        .filter(method -> !isAbstract || Modifier.isStatic(method.getModifiers()))
        .filter(method ->
            method.getParameterCount() == 0
                || Arrays.equals(method.getParameterTypes(), new Class<?>[] {String[].class}))
        .max(Comparator.comparingInt(Method::getParameterCount));
  }

  private boolean hasMain(String name, String file) throws IOException {
    try {
      return mainMethod(Class.forName(name, false, loader)).isPresent();
    } catch (ReflectiveOperationException e) {
      return false;
    } catch (LinkageError e) {
      return mentionsMain(file);
    }
  }

  /**
   * Returns whether a class file contains the name and descriptor of a main method. This finds a
   * main class that can't be loaded, so that the command can report why.
   */
  private boolean mentionsMain(String file) throws IOException {
    try (InputStream in = loader.getResourceAsStream(file)) {
      String content = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
      return MAIN_CONSTANTS.stream().allMatch(content::contains);
    }
  }

  @Override
  public void close() throws IOException {
    loader.close();
  }
}
