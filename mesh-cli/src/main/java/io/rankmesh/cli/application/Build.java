package io.rankmesh.cli.application;

import io.rankmesh.internal.error.FileErrors;
import io.rankmesh.internal.os.TemporaryFiles;
import io.rankmesh.internal.shell.LaunchPaths;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Passes an application from the JVM that builds it to the JVM that runs it. A JVM's class path is
 * fixed at its start, so bin/mesh starts one after the other.
 */
final class Build {
  /** System property of both JVMs with the private directory in which the application is built. */
  private static final String DIRECTORY = "mesh.run.build";

  // System properties of the second JVM.
  private static final String OWN = "mesh.run.own";
  private static final String MAIN = "mesh.run.main";
  private static final String CLASSES = "mesh.run.classes";
  private static final String SOURCE_FILE = "jdk.launcher.sourcefile";

  private Build() {}

  /** Returns whether this JVM only builds the application. */
  static boolean isDue() {
    return System.getProperty(DIRECTORY) != null && !isDone();
  }

  /** Returns whether another JVM has built the application for this one. */
  static boolean isDone() {
    return System.getProperty(OWN) != null;
  }

  static Path directory() throws IOException {
    String given = System.getProperty(DIRECTORY);
    return given == null ? TemporaryFiles.newDirectory("rankmesh-build-") : Path.of(given);
  }

  /** Writes the argument file of the JVM that will run the code. */
  static void handOver(Code code) throws IOException {
    List<String> options = new ArrayList<>();
    options.add(property(OWN, ClassPath.join(code.own())));
    code.mainClass().ifPresent(name -> options.add(property(MAIN, name)));
    code.source()
        .ifPresent(source -> {
          options.add(property(SOURCE_FILE, source.file().toString()));
          options.add(property(CLASSES, String.join(",", source.classes())));
          options.add(property(LaunchPaths.SEARCHED, ClassPath.join(source.searched())));
          source.modules().forEach(module -> options.add("--add-modules=" + module));
        });
    options.add("-cp");
    options.add(
        ClassPath.with(
            Stream.of(code.own(), code.searched(), code.libraries())
                .flatMap(List::stream)
                .toList()));
    Path file = directory().resolve("options");
    Charset encoding = Charset.forName(System.getProperty("sun.jnu.encoding"));
    FileErrors.naming(
        file, () -> Files.write(file, options.stream().map(Build::quoted).toList(), encoding));
  }

  private static String property(String name, String value) {
    return "-D" + name + "=" + value;
  }

  private static String quoted(String option) {
    return '"' + option.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n") + '"';
  }

  /** Returns the code that was handed over to this JVM. */
  static Code result() {
    List<Path> own = paths(OWN);
    List<Path> searched = paths(LaunchPaths.SEARCHED);
    return new Code(
        own,
        ClassPath.ofThisJvm().stream().skip(1L + own.size() + searched.size()).toList(),
        Optional.ofNullable(System.getProperty(MAIN)),
        Optional.ofNullable(System.getProperty(CLASSES))
            .map(classes ->
                new Code.Source(
                    Path.of(System.getProperty(SOURCE_FILE)),
                    List.of(classes.split(",")),
                    searched,
                    List.of())));
  }

  private static List<Path> paths(String property) {
    return Stream.of(System.getProperty(property, "").split(File.pathSeparator))
        .filter(entry -> !entry.isEmpty())
        .map(Path::of)
        .toList();
  }

  /** Deletes what was built for this JVM, as far as possible. */
  static void delete() {
    if (isDone()) {
      try (Stream<Path> files = Files.walk(directory())) {
        files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
      } catch (IOException | UncheckedIOException e) {
        // Something else has cleaned the temporary directory.
      }
    }
  }
}
