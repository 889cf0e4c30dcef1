package io.rankmesh.cli.application;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** An application in one Java source file. */
final class SourceFile {
  private SourceFile() {}

  static boolean isOne(Path file) {
    return file.toString().endsWith(".java");
  }

  /**
   * Compiles a file against the mesh's libraries, into a directory that is deleted when this JVM
   * exits. The compiler prints to stderr.
   *
   * @throws IllegalArgumentException if there is no compiler, or the file has errors
   */
  static Code compile(Path file) throws IOException {
    ToolProvider javac =
        ToolProvider.findFirst("javac")
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        file + ": this Java has no compiler; set JAVA_HOME to a JDK"));
    Path temporary = Files.createTempDirectory("rankmesh-classes-"); // private to the user
    // getOrCreateWorld compares the name of this directory, so it must be the same in each run.
    Path classes = Files.createDirectory(temporary.resolve("classes"));
    String[] arguments = {
      "-g",
      "-parameters",
      "-proc:none",
      "-encoding",
      "UTF-8",
      "-cp",
      ClassPath.with(List.of()),
      "-d",
      classes.toString(),
      file.toString()
    };
    int exitCode = javac.run(System.err, System.err, arguments);
    try (Stream<Path> written = Files.walk(temporary)) {
      written.forEach(path -> path.toFile().deleteOnExit()); // deleted in reverse order
    }
    if (exitCode != 0) {
      throw new IllegalArgumentException(
          file
              + " can't be compiled; if it uses other libraries, create a project with `mesh new`");
    }
    return new Code(List.of(classes), List.of(), Optional.empty());
  }
}
