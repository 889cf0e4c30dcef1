package io.rankmesh.cli.application;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * A user's Java application.
 *
 * @param classPath jars and directories, without the libraries that the mesh provides
 * @param mainClass binary name of the class with the main method
 */
public record Application(List<Path> classPath, String mainClass) {
  private static final String CLASS_PATH_GOAL =
      "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath";

  private static final String CLASS = ".class";
  private static final String HOW_TO_RUN_ANY_PROGRAM =
      "; to run any program on the ranks: mesh run -- ";

  /** Maven prints these codes even without a terminal. */
  private static final String COLOR = "\u001b\\[[\\d;]*m";

  /**
   * Loads the application from a jar, a directory of classes, or a Maven project, which it
   * compiles.
   *
   * @param mainClass the class to run, if the program has several main methods
   * @throws IllegalArgumentException if the program can't be run; the message gives the reason
   */
  public static Application of(Path path, Optional<String> mainClass) throws IOException {
    if (!Files.exists(path)) {
      throw new IllegalArgumentException(path + " does not exist" + HOW_TO_RUN_ANY_PROGRAM + path);
    }
    Path program = path.toAbsolutePath().normalize();
    if (Files.exists(program.resolve("pom.xml"))) {
      List<Path> classPath = new ArrayList<>(compile(program));
      classPath.add(0, program.resolve("target/classes"));
      return of(classPath, mainClass);
    }
    if (Files.isDirectory(program)) {
      return of(List.of(program), mainClass);
    }
    try (ApplicationJar jar = open(path)) {
      Optional<String> declared = jar.mainClass();
      return of(List.copyOf(jar.classPath()), mainClass.isPresent() ? mainClass : declared);
    }
  }

  private static ApplicationJar open(Path path) {
    try {
      return new ApplicationJar(path.toAbsolutePath().normalize());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(e.getMessage() + HOW_TO_RUN_ANY_PROGRAM + path, e);
    }
  }

  /**
   * @param classPath the first entry contains the program
   */
  private static Application of(List<Path> classPath, Optional<String> mainClass)
      throws IOException {
    List<Path> own = classPath.stream().filter(file -> !isProvided(file)).toList();
    return new Application(
        own, mainClass.isPresent() ? mainClass.get() : findMainClass(own.get(0), own));
  }

  /** Compiles a Maven project, and returns its runtime dependencies. */
  private static List<Path> compile(Path project) throws IOException {
    System.err.println("mesh run: compiling " + project);
    Path result = Files.createTempFile("mesh-run", ".classpath");
    ProcessBuilder maven =
        new ProcessBuilder(
                "mvn",
                "-q",
                "-B",
                "-f",
                project.resolve("pom.xml").toString(),
                "compile",
                CLASS_PATH_GOAL,
                "-Dmdep.includeScope=runtime",
                "-Dmdep.outputFile=" + result)
            .redirectErrorStream(true);
    maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
    try {
      Process process = maven.start();
      process
          .inputReader()
          .lines()
          .map(line -> line.replaceAll(COLOR, ""))
          .filter(line -> !line.isBlank())
          .forEach(System.err::println);
      if (process.onExit().join().exitValue() != 0) {
        throw new IllegalArgumentException(project + ": Maven can't compile the project");
      }
      String text = Files.readString(result).strip();
      return text.isEmpty() ? List.of() : ClassPath.parse(List.of(text));
    } finally {
      Files.delete(result);
    }
  }

  private static boolean isProvided(Path library) {
    Path mesh = Path.of(System.getProperty("java.class.path").split(File.pathSeparator)[0]);
    return Files.exists(mesh.resolveSibling("lib").resolve(library.getFileName()));
  }

  private static String findMainClass(Path program, List<Path> classPath) throws IOException {
    List<String> found;
    try (URLClassLoader loader = ClassPath.loader(classPath)) {
      found = classesIn(program).stream().filter(name -> hasMain(name, loader)).sorted().toList();
    }
    if (found.isEmpty()) {
      throw new IllegalArgumentException(program + ": no class has a main method");
    }
    if (found.size() > 1) {
      throw new IllegalArgumentException(
          "%s: several classes have a main method; choose one with --main: %s"
              .formatted(program, String.join(", ", found)));
    }
    return found.get(0);
  }

  private static List<String> classesIn(Path program) throws IOException {
    List<String> files;
    if (Files.isDirectory(program)) {
      try (Stream<Path> all = Files.walk(program)) {
        files = all.map(file -> program.relativize(file).toString()).toList();
      }
    } else {
      try (JarFile jar = new JarFile(program.toFile())) {
        files = jar.stream().map(JarEntry::getName).toList();
      }
    }
    return files.stream()
        .filter(file -> file.endsWith(CLASS) && !file.endsWith("-info.class"))
        .map(file -> file.substring(0, file.length() - CLASS.length()).replace('/', '.'))
        .toList();
  }

  private static boolean hasMain(String className, ClassLoader loader) {
    try {
      return Modifier.isStatic(
          Class.forName(className, false, loader).getMethod("main", String[].class).getModifiers());
    } catch (ReflectiveOperationException | LinkageError e) {
      return false;
    }
  }
}
