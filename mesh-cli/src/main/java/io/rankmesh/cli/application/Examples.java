package io.rankmesh.cli.application;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The example programs of the distribution. They are not on the class path of the nodes. */
public final class Examples {
  private Examples() {}

  /**
   * Returns the word count example.
   *
   * @throws IllegalStateException if the distribution lacks the examples
   */
  public static Application wordCount() {
    Path jar = ClassPath.distribution().resolve("examples/mesh-examples.jar");
    if (!Files.isReadable(jar)) {
      throw new IllegalStateException(jar + " is missing; unpack or build the distribution again");
    }
    return new Application(
        new Code(List.of(jar), List.of(), Optional.empty()),
        "io.rankmesh.examples.wordcount.WordCount");
  }
}
