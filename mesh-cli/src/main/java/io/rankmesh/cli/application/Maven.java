package io.rankmesh.cli.application;

import io.rankmesh.internal.os.TemporaryFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Compiles Maven projects. */
final class Maven extends BuildTool {
  private static final String CLASS_PATH_GOAL =
      "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath";

  Maven() {
    super("Maven", "mvn");
  }

  @Override
  boolean isProject(Path directory) {
    return Files.exists(directory.resolve("pom.xml"));
  }

  @Override
  boolean isRoot(Path directory) {
    return Files.isDirectory(directory.resolve(".mvn"));
  }

  @Override
  Code compile(Path project) throws IOException {
    Path result = TemporaryFiles.newFile("mesh-run", ".classpath");
    try {
      run(
          project,
          Map.of(),
          "-q",
          "-B",
          "compile",
          CLASS_PATH_GOAL,
          "-Dmdep.includeScope=runtime",
          "-Dmdep.outputFile=" + result);
      String libraries = Files.readString(result).strip();
      return new Code(
          Stream.of(project.resolve("target/classes")).filter(Files::exists).toList(),
          libraries.isEmpty() ? List.of() : ClassPath.parse(List.of(libraries)),
          Optional.empty());
    } finally {
      Files.delete(result);
    }
  }
}
