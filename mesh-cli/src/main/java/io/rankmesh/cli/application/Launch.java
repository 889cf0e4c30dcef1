package io.rankmesh.cli.application;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a user has asked to run, in the terms of the {@code java} command.
 *
 * @param path a jar, a directory of classes, a project or a source file
 * @param classPaths class paths with further libraries, as they were typed
 * @param release the version of Java in which a source file is written
 * @param jvmOptions all options of the JVM that will run the application
 */
public record Launch(
    Path path,
    Optional<String> mainClass,
    List<String> classPaths,
    Optional<Integer> release,
    List<String> jvmOptions) {

  /** Returns the values of a JVM option, which may follow it after {@code =} or as a word. */
  List<String> valuesOf(String... names) {
    List<String> values = new ArrayList<>();
    for (int i = 0; i < jvmOptions.size(); i++) {
      String[] parts = jvmOptions.get(i).split("[= ]", 2);
      if (List.of(names).contains(parts[0])) {
        if (parts.length == 2) {
          values.add(parts[1]);
        } else if (i + 1 < jvmOptions.size()) {
          values.add(jvmOptions.get(i + 1));
        }
      }
    }
    return values;
  }

  /** Returns the class paths of the command, or else the one among the JVM options. */
  List<String> namedClassPaths() {
    return classPaths.isEmpty()
        ? valuesOf("-cp", "-classpath", "--class-path").reversed().stream().limit(1).toList()
        : classPaths;
  }
}
