package io.rankmesh.cli.application;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The jars and directories of an application.
 *
 * @param own those with its own classes and resources
 * @param libraries those of its dependencies
 * @param mainClass the main class that its manifest or build declares
 * @param source the source file, if the code was compiled from one
 */
record Code(
    List<Path> own, List<Path> libraries, Optional<String> mainClass, Optional<Source> source) {
  /**
   * @param classes the top-level classes of the file, in their order
   * @param searched the directories in which the program finds resources
   * @param modules the modules that its {@code module-info.java} requires
   */
  record Source(Path file, List<String> classes, List<Path> searched, List<String> modules) {}

  Code(List<Path> own, List<Path> libraries, Optional<String> mainClass) {
    this(own, libraries, mainClass, Optional.empty());
  }

  List<Path> classPath() {
    return Stream.concat(own.stream(), libraries.stream()).distinct().toList();
  }

  List<Path> searched() {
    return source.map(Source::searched).orElse(List.of());
  }
}
