package io.rankmesh.it.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The project in examples/greeter, which the README shows. */
@Tag("nightly")
class GreeterIT {
  private static final Path CHECKOUT = Path.of(System.getProperty("mesh.checkout"));
  private static final String SETTINGS = "src/main/resources/bootstrap.conf";

  @Test
  void threeNodesBootstrapAClusterAndKeepTheRankOfOneThatStops(@TempDir Path directory)
      throws IOException {
    ConsumerProject project = ConsumerProject.copyOf(CHECKOUT, "examples/greeter", directory);
    List<Integer> ports = Stream.generate(ReservedPorts::next).limit(3).toList();
    adaptSettings(directory.resolve(SETTINGS), ports);
    project.build();

    try (Program first = node(project, ports.get(0));
        Program second = node(project, ports.get(1));
        Program third = node(project, ports.get(2))) {
      for (Program node : List.of(first, second, third)) {
        node.stdout().awaitLine("Hello Ann from rank 2");
        assertThat(ranksOn(node)).hasSize(1);
      }

      first.send(Signal.TERM);

      Waiting.until(
          "the rank runs on another node",
          () -> Stream.concat(ranksOn(second), ranksOn(third)).distinct().count() == 3);
    }
  }

  /** Gives the settings these ports for Akka Management, and the timeouts of the tests. */
  private static void adaptSettings(Path file, List<Integer> ports) throws IOException {
    String settings = Files.readString(file);
    for (int node = 0; node < ports.size(); node++) {
      settings = settings.replace("= " + (8551 + node) + "}", "= " + ports.get(node) + "}");
    }
    Path timeouts = Path.of(System.getProperty("config.file"));
    Files.writeString(
        file, "include required(url(\"%s\"))\n".formatted(timeouts.toUri()) + settings);
  }

  private static Program node(ConsumerProject project, int port) {
    return project.run("com.example.Greeter", "-Dconfig.file=" + SETTINGS, "-Dport=" + port);
  }

  private static Stream<String> ranksOn(Program node) {
    return node.stdout().lines().stream().filter(line -> line.endsWith(" runs here"));
  }
}
