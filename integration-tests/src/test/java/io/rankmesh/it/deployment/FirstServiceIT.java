package io.rankmesh.it.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.program.Program;
import io.rankmesh.testing.Documentation;
import io.rankmesh.testing.ReservedPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The project in examples/first-service, which docs/tutorial/first-service.md builds. */
class FirstServiceIT {
  private static final String PAGE = "docs/tutorial/first-service.md";
  private static final String PROJECT = "examples/first-service";
  private static final Path CHECKOUT = Path.of(System.getProperty("mesh.checkout"));

  @Test
  void theTutorialShowsEachFileInFull() throws IOException {
    Path project = CHECKOUT.resolve(PROJECT);
    List<String> blocks =
        Stream.of("xml", "hocon", "java")
            .flatMap(language -> Documentation.blocks(PAGE, language).stream())
            .toList();

    try (Stream<Path> sources = Files.walk(project.resolve("src")).filter(Files::isRegularFile)) {
      assertThat(Stream.concat(sources, Stream.of(project.resolve("pom.xml"))))
          .hasSameSizeAs(blocks)
          .allSatisfy(file -> assertThat(Files.readString(file)).isIn(blocks));
    }
  }

  @Test
  @Tag("ecosystem")
  void itsTestPassesAndANodeRepliesAsTheTutorialShows(@TempDir Path directory) throws IOException {
    ConsumerProject project = ConsumerProject.copyOf(CHECKOUT, PROJECT, directory);
    project.build();
    int port = ReservedPorts.next();
    String settings = "-Dconfig.file=" + settings(directory, port);
    List<String> outputs = Documentation.blocks(PAGE, "text");

    try (Program node = project.run("com.example.words.Main", "-Dport=" + port, settings)) {
      node.type("apple pear plum fig cherry ?\n");
      node.stdout().awaitLine("Contents[rank=5");

      assertThat(node.stdout().text().replace(":" + port, ":2551").lines())
          .containsAll(String.join("", outputs.subList(0, 3)).lines().toList());
    }
  }

  /** Writes the project's settings, with the timeouts of the tests and a seed on this port. */
  private static Path settings(Path directory, int port) throws IOException {
    return Files.writeString(
        directory.resolve("test.conf"),
        """
        include required(url("%s"))
        include required(classpath("application.conf"))
        akka.cluster.seed-nodes = ["akka://words@127.0.0.1:%d"]
        """
            .formatted(Path.of(System.getProperty("config.file")).toUri(), port));
  }
}
