package io.rankmesh.cli.application;

import io.rankmesh.admin.MeshCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A user's Java application.
 *
 * @param classPath jars and directories, without the libraries that the mesh provides
 * @param mainClass binary name of the class with the main method
 */
public record Application(List<Path> classPath, String mainClass) {
  private static final List<BuildTool> BUILD_TOOLS = List.of(new Maven(), new Gradle());

  private static final String HOW_TO_RUN_ANY_PROGRAM = "; to run any program on the ranks: ";

  /**
   * Loads the application from a jar, a directory of classes, or a source file or a Maven or Gradle
   * project, which it compiles.
   *
   * @param mainClass the class to run, if the program has several main methods
   * @throws IllegalArgumentException if the program can't be run; the message gives the reason
   */
  public static Application of(Path path, Optional<String> mainClass) throws IOException {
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
            : SourceFile.isOne(path) ? SourceFile.compile(path) : codeInJar(path);
    MeshLibraries provided = MeshLibraries.ofDistribution();
    List<Path> classPath = code.classPath().stream().filter(file -> !provided.has(file)).toList();
    try (MainClasses classes = new MainClasses(location, code.own(), classPath)) {
      Optional<String> named = mainClass.or(code::mainClass);
      String main = named.isPresent() ? named.get() : classes.findOnly();
      classes.check(main);
      return new Application(classPath, main);
    }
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
