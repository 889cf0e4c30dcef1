package io.rankmesh.cli.application;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/** An application in one Java source file. */
final class SourceFile {
  /** The oldest Java on which a host can run. */
  private static final int OLDEST_JAVA = 25;

  private SourceFile() {}

  static boolean isOne(Path file) {
    return file.toString().endsWith(".java");
  }

  /**
   * Compiles a file against the mesh's libraries, into a new subdirectory of {@code build}. The
   * classes run on every host, unless the file needs a newer Java. The compiler prints to stderr.
   *
   * @throws IllegalArgumentException if there is no compiler, or the file has errors
   */
  static Code compile(Path file, Path build) throws IOException {
    ToolProvider javac =
        ToolProvider.findFirst("javac")
            .orElseThrow(() ->
                new IllegalArgumentException(
                    file + ": this Java has no compiler; set JAVA_HOME to a JDK"));
    // getOrCreateWorld compares the name of this directory, so it must be the same in each run.
    Path classes = Files.createDirectory(build.resolve("classes"));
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
    int exitCode =
        Runtime.version().feature() > OLDEST_JAVA && compileForOldestJava(javac, arguments)
            ? 0
            : javac.run(System.err, System.err, arguments);
    if (exitCode != 0 && classes.toFile().getUsableSpace() == 0) {
      throw new IOException(classes + ": No space left on device; set TMPDIR to another directory");
    }
    if (exitCode != 0) {
      throw new IllegalArgumentException(
          file
              + " can't be compiled; if it uses other libraries, create a project with `mesh new`");
    }
    return new Code(List.of(classes), List.of(), Optional.empty());
  }

  /**
   * Tries to compile for {@link #OLDEST_JAVA}, and returns whether that worked. Prints the
   * compiler's output only on success.
   */
  private static boolean compileForOldestJava(ToolProvider javac, String[] arguments) {
    StringWriter warnings = new StringWriter();
    PrintWriter out = new PrintWriter(warnings);
    Stream<String> all = Stream.concat(Stream.of("--release=" + OLDEST_JAVA), Stream.of(arguments));
    boolean isCompiled = javac.run(out, out, all.toArray(String[]::new)) == 0;
    if (isCompiled) {
      System.err.print(warnings);
    }
    return isCompiled;
  }
}
