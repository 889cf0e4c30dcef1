package io.rankmesh.cli.application;

import io.rankmesh.internal.error.FileErrors;
import io.rankmesh.internal.os.TemporaryFiles;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/** Compiles Gradle projects, with the task that {@value #INIT_SCRIPT} adds to them. */
final class Gradle extends BuildTool {
  private static final String INIT_SCRIPT = "mesh-run.gradle";

  Gradle() {
    super("Gradle", "gradle");
  }

  @Override
  boolean isProject(Path directory) {
    return hasScript(directory, "build") || isRoot(directory);
  }

  @Override
  boolean isRoot(Path directory) {
    return hasScript(directory, "settings");
  }

  private static boolean hasScript(Path directory, String name) {
    return Files.exists(directory.resolve(name + ".gradle"))
        || Files.exists(directory.resolve(name + ".gradle.kts"));
  }

  @Override
  Code compile(Path project) throws IOException {
    Path directory = TemporaryFiles.newDirectory("mesh-run");
    Path script = directory.resolve(INIT_SCRIPT);
    Path result = directory.resolve("result.properties");
    try (InputStream text = Gradle.class.getResourceAsStream(INIT_SCRIPT)) {
      FileErrors.naming(script, () -> Files.copy(text, script));
      run(
          project,
          Map.of("MESH_RUN_RESULT", result.toString()),
          "--quiet",
          "--console=plain",
          "--no-daemon",
          "-Pkotlin.compiler.execution.strategy=in-process", // leaves no Kotlin daemon running
          "--no-configure-on-demand",
          "--init-script=" + script,
          "meshRunClassPath");
      return read(result);
    } finally {
      Files.deleteIfExists(script);
      Files.deleteIfExists(result);
      Files.delete(directory);
    }
  }

  private static Code read(Path result) throws IOException {
    Properties values = new Properties();
    try (InputStream in = Files.newInputStream(result)) {
      values.load(in);
    }
    return new Code(
        existing(values.getProperty("own")),
        existing(values.getProperty("libraries")),
        Optional.ofNullable(values.getProperty("mainClass")));
  }

  /**
   * Returns the entries of a class path that exist. Gradle also lists directories that it has not
   * created.
   */
  private static List<Path> existing(String classPath) {
    return Stream.of(classPath.split(File.pathSeparator))
        .filter(entry -> !entry.isEmpty())
        .map(Path::of)
        .filter(Files::exists)
        .toList();
  }
}
