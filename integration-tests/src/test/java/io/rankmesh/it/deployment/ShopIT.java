package io.rankmesh.it.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.Documentation;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The application in examples/shop, from which docs/how-to/embed.md is taken. */
class ShopIT {
  private static final Path CHECKOUT = Path.of(System.getProperty("mesh.checkout"));
  private static final Path SOURCES = CHECKOUT.resolve("examples/shop/src/main");
  private static final String PAGE = "docs/how-to/embed.md";
  private static final String OF_PROC = "forecast[";
  private static final Pattern PROBLEM = Pattern.compile(" (WARN|ERROR) ");
  private static final Pattern OF_MESH = Pattern.compile("rankmesh|/mesh-|SendCurrentClusterState");

  /** Akka warns of contact points that start late, of its own shutdown, and of a busy machine. */
  private static final Pattern OF_AKKA =
      Pattern.compile(
          " akka\\.management\\.| WARN +akka\\.(cluster|remote|stream)\\.|phase \\[cluster-|heartbeat");

  @TempDir Path directory;
  private final List<Program> nodes = new ArrayList<>();

  @AfterEach
  void stop() {
    nodes.forEach(Program::close);
  }

  @Test
  void theGuideIsAnExcerpt() throws IOException {
    Path code = SOURCES.resolve("java/com/example/shop");

    Documentation.assertJavaIsPartOf(PAGE, code.resolve("Shop.java"), code.resolve("Planner.java"));
    assertThat(Files.readString(SOURCES.resolve("resources/application.conf")))
        .contains(Documentation.blocks(PAGE, "hocon").subList(0, 2));
  }

  @Test
  @Tag("nightly")
  @DisplayName("the shop restocks on three JVMs, and the mesh adds nothing alarming to its log")
  void runsQuietly() throws IOException {
    ConsumerProject shop = ConsumerProject.copyOf(CHECKOUT, "examples/shop", directory);
    shop.build();
    List<Integer> ports = Stream.generate(ReservedPorts::next).limit(3).toList();
    String settings = "-Dconfig.file=" + settings(ports);
    for (int port : ports) {
      nodes.add(shop.run("com.example.shop.Shop", settings, "-Dakka.management.http.port=" + port));
    }

    for (String event : List.of("Planned the stock", "Restocked apples", "Restocked cheese")) {
      Waiting.until(event, () -> log().anyMatch(line -> line.contains(event)));
    }
    List<String> procs =
        log()
            .filter(line -> line.contains(" joined from "))
            .map(line -> line.replaceAll(".* joined from ([^,]*).*", "$1"))
            .toList();
    assertThat(procs).hasSize(3);
    assertThat(log().filter(PROBLEM.asPredicate()))
        .filteredOn(line -> !line.contains(ConsumerProject.RESET_BY_EXITING_PEER))
        .noneMatch(line -> procs.stream().anyMatch(line::contains));

    nodes.forEach(node -> node.send(Signal.TERM));
    nodes.forEach(node -> assertThat(node.awaitExit()).isEqualTo(Signal.TERM.exitCode()));
    assertThat(log().filter(ShopIT::isNoiseOfTheMesh)).isEmpty();
  }

  private Path settings(List<Integer> ports) throws IOException {
    String endpoints =
        ports.stream()
            .map("{host = \"127.0.0.1\", port = %d}"::formatted)
            .collect(Collectors.joining(", "));
    Path timeouts = Path.of(System.getProperty("config.file"));
    return Files.writeString(
        directory.resolve("test.conf"),
        """
        include required(classpath("application.conf"))
        include required(url("%s"))
        akka.discovery.config.services.shop.endpoints = [%s]
        akka.log-dead-letters = on
        shop { planning-interval = 1d, ask-timeout = 2m }
        """
            .formatted(timeouts.toUri(), endpoints));
  }

  private Stream<String> log() {
    return nodes.stream()
        .flatMap(node -> Stream.of(node.stdout(), node.stderr()))
        .flatMap(output -> output.lines().stream());
  }

  private static boolean isNoiseOfTheMesh(String line) {
    boolean isOurs = line.startsWith(OF_PROC) || OF_MESH.matcher(line).find();
    return PROBLEM.matcher(line).find()
        ? isOurs || !OF_AKKA.matcher(line).find()
        : isOurs && line.contains("dead letters encountered");
  }
}
