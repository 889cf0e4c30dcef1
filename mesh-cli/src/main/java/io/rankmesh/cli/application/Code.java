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
 */
record Code(List<Path> own, List<Path> libraries, Optional<String> mainClass) {
  List<Path> classPath() {
    return Stream.concat(own.stream(), libraries.stream()).distinct().toList();
  }
}
