package io.rankmesh.cli.application;

import io.rankmesh.internal.error.FileErrors;
import io.rankmesh.internal.error.MeshCommands;
import io.rankmesh.internal.os.TemporaryFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A user's Java application.
 *
 * @param classPath jars and directories, without the libraries that the mesh provides
 * @param mainClass binary name of the class with the main method
 */
public record Application(List<Path> classPath, String mainClass) {
  private static final List<BuildTool> BUILD_TOOLS = List.of(new Maven(), new Gradle());

  /**
   * System property with the private directory in which the application is built. The script
   * bin/mesh starts one JVM to build the application and another to run it, and sets this property
   * for both.
   */
  private static final String BUILD = "mesh.run.build";

  /** System property with the main class of an application that has been built. */
  private static final String MAIN = "mesh.run.main";

  private static final String HOW_TO_RUN_ANY_PROGRAM = "; to run any program on the ranks: ";

  /**
   * Loads the application from a jar, a directory of classes, or a source file or a Maven or Gradle
   * project, which it compiles.
   *
   * @param mainClass the class to run, if the program has several main methods
   * @throws IllegalArgumentException if the program can't be run; the message gives the reason
   */
  public static Application of(Path path, Optional<String> mainClass) throws IOException {
    if (System.getProperty(MAIN) != null) {
      List<Path> all = ClassPath.ofThisJvm();
      return new Application(all.subList(1, all.size()), System.getProperty(MAIN));
    }
    if (!Files.exists(path)) {
      throw new IllegalArgumentException(
          path
              + " does not exist"
              + HOW_TO_RUN_ANY_PROGRAM
              + MeshCommands.DEFAULTS.line("run", "--", path));
    }
    Path location = path.toAbsolutePath().normalize();
    Code code =
        Files.isDirectory(location)
            ? codeInDirectory(location)
            : SourceFile.isOne(path) ? SourceFile.compile(path, buildDirectory()) : codeInJar(path);
    MeshLibraries provided = MeshLibraries.ofDistribution();
    List<Path> classPath = code.classPath().stream().filter(file -> !provided.has(file)).toList();
    try (MainClasses classes = new MainClasses(location, code.own(), classPath)) {
      Optional<String> named = mainClass.or(code::mainClass);
      String main = named.isPresent() ? named.get() : classes.findOnly();
      classes.check(main);
      return new Application(classPath, main);
    }
  }

  private static Path buildDirectory() throws IOException {
    String given = System.getProperty(BUILD);
    return given == null ? TemporaryFiles.newDirectory("rankmesh-build-") : Path.of(given);
  }

  /**
   * If bin/mesh has started this JVM only to build the application, writes its class path and main
   * class to an argument file for the JVM that will run it. Returns whether the file was written.
   */
  public boolean handOver() throws IOException {
    boolean isBuilding = System.getProperty(BUILD) != null && System.getProperty(MAIN) == null;
    if (isBuilding) {
      Path file = buildDirectory().resolve("options");
      List<String> options =
          Stream.of("-D" + MAIN + "=" + mainClass, "-cp", ClassPath.with(classPath))
              .map(
                  option -> option.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n"))
              .map(option -> '"' + option + '"')
              .toList();
      Charset encoding = Charset.forName(System.getProperty("sun.jnu.encoding"));
      FileErrors.naming(file, () -> Files.write(file, options, encoding));
    }
    return isBuilding;
  }

  /** Deletes what was built for this JVM, as far as possible. */
  public static void deleteBuild() {
    if (System.getProperty(MAIN) != null) {
      try (Stream<Path> files = Files.walk(buildDirectory())) {
        files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
      } catch (IOException | UncheckedIOException e) {
        // Something else has cleaned the temporary directory.
      }
    }
  }

  /** Throws IllegalStateException unless bin/mesh has put the application on the class path. */
  public void requireOnClassPath() throws IOException {
    for (Path entry : ClassPath.ofThisJvm()) {
      if (Files.exists(entry) && Files.isSameFile(entry, classPath.get(0))) {
        return;
      }
    }
    throw new IllegalStateException(
        classPath.get(0)
            + " is not on the class path of this JVM; start the command with bin/mesh");
  }

  /** Calls the main method on the current thread, and throws what it throws. */
  public void callMain(List<String> arguments) throws Throwable {
    Class<?> type = Class.forName(mainClass, true, ClassLoader.getSystemClassLoader());
    Method main =
        MainClasses.mainMethod(type)
            .orElseThrow(() -> new IllegalArgumentException(mainClass + " has no main method"));
    main.setAccessible(true);
    MethodHandle call = MethodHandles.lookup().unreflect(main).asFixedArity();
    if (!Modifier.isStatic(main.getModifiers())) {
      Constructor<?> constructor = type.getDeclaredConstructor();
      constructor.setAccessible(true);
      call = call.bindTo(constructor.newInstance());
    }
    if (main.getParameterCount() == 1) {
      call = call.bindTo(arguments.toArray(String[]::new));
    }
    call.invoke();
  }

  /** Returns a warning if the mesh has other versions of the application's libraries. */
  public Optional<String> hiddenLibraries() throws IOException {
    return MeshLibraries.ofDistribution().warningAbout(classPath);
  }

  private static Code codeInDirectory(Path directory) throws IOException {
    for (BuildTool tool : BUILD_TOOLS) {
      if (tool.isProject(directory)) {
        return tool.compile(directory);
      }
    }
    return new Code(List.of(directory), List.of(), Optional.empty());
  }

  private static Code codeInJar(Path path) throws IOException {
    try (ApplicationJar jar = open(path)) {
      List<Path> files = List.copyOf(jar.classPath());
      return new Code(files.subList(0, 1), files.subList(1, files.size()), jar.mainClass());
    }
  }

  private static ApplicationJar open(Path path) {
    try {
      return new ApplicationJar(path.toAbsolutePath().normalize());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          e.getMessage() + HOW_TO_RUN_ANY_PROGRAM + MeshCommands.DEFAULTS.line("run", "--", path),
          e);
    }
  }
}
