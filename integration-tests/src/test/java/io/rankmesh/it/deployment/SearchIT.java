package io.rankmesh.it.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rankmesh.it.program.Program;
import io.rankmesh.it.program.Signal;
import io.rankmesh.testing.ReservedPorts;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The application in examples/search, whose build also runs its own tests. */
@Tag("ecosystem")
class SearchIT {
  private static final Path CHECKOUT = Path.of(System.getProperty("mesh.checkout"));
  private static final int DOCUMENTS = 12;

  @TempDir Path directory;
  private final HttpClient client = HttpClient.newHttpClient();
  private final List<Program> programs = new ArrayList<>();
  private final int database = ReservedPorts.next();
  private final List<Integer> http = Stream.generate(ReservedPorts::next).limit(3).toList();
  private final List<Integer> management = Stream.generate(ReservedPorts::next).limit(3).toList();

  @AfterEach
  void stop() {
    programs.forEach(Program::close);
  }

  @Test
  @DisplayName("the search example finds all documents, also right after the crash of a node")
  void outlastsACrash() throws IOException {
    ConsumerProject search = ConsumerProject.copyOf(CHECKOUT, "examples/search", directory);
    search.build();
    String settings = "-Dconfig.file=" + settings();
    for (int node = 0; node < 3; node++) {
      List<String> command =
          List.of(
              settings,
              "-Dsearch.port=" + http.get(node),
              "-Dakka.management.http.port=" + management.get(node),
              "com.example.search.Search");
      programs.add(search.run("target/lib", command));
    }
    programs.add(
        search.run(
            "target/lib", List.of(settings, "com.example.search.Database", "data", "" + database)));
    for (int port : management) {
      Waiting.until("a ready node", () -> get(port, "/ready").equals("OK"));
    }

    assertThatThrownBy(() -> new Socket("127.0.0.2", database).close())
        .as("the database listens on one address only")
        .isInstanceOf(IOException.class);

    upload();
    Waiting.untilAsserted(
        () -> assertThat(get(http.get(1), "/search?q=pear")).contains("\"total\" : " + DOCUMENTS));
    Waiting.until("two replicas on each node", this::areReplicasSpread);
    List<String> beforeCrash = signsOfACrash();
    programs.get(0).send(Signal.KILL);
    programs.get(0).awaitExit();

    Waiting.until(
        "a hedge or a missing member",
        () -> {
          assertThat(get(http.get(1), "/search?q=pear")).contains("\"failures\" : [ ]");
          return !signsOfACrash().equals(beforeCrash);
        });
  }

  private List<String> signsOfACrash() {
    return get(http.get(1), "/metrics")
        .lines()
        .filter(line -> line.startsWith("mesh_service_hedges") || line.contains("MISSING"))
        .toList();
  }

  /** Reads the log of the control plane, which is on one of the nodes. */
  private boolean areReplicasSpread() {
    Map<String, String> nodeOfRank =
        programs.stream()
            .flatMap(node -> node.stdout().lines().stream())
            .filter(line -> line.contains(" joined from "))
            .collect(
                Collectors.toMap(
                    line -> line.replaceAll(".* proc (\\S+) joined .*", "$1"),
                    line -> line.replaceAll(".* joined from ([^,]*).*", "$1"),
                    (earlier, later) -> later));
    return List.copyOf(
                nodeOfRank.values().stream()
                    .collect(Collectors.groupingBy(node -> node, Collectors.counting()))
                    .values())
            .equals(List.of(2L, 2L, 2L))
        && get(http.get(1), "/metrics")
            .lines()
            .filter(line -> line.contains("state=\"SERVING\""))
            .allMatch(line -> line.endsWith(" 1.0"));
  }

  private void upload() throws IOException {
    Path files = Files.createDirectories(directory.resolve("files/notes"));
    for (int i = 0; i < DOCUMENTS; i++) {
      Files.writeString(files.resolve(i + ".md"), "a pear, number " + i);
    }
    String script = CHECKOUT.resolve("examples/search/upload").toString();
    try (Program upload =
        Program.start(
            directory, Map.of(), List.of(script, "http://127.0.0.1:" + http.get(0), "files"))) {
      assertThat(upload.awaitExit()).isZero();
    }
  }

  /** Returns the body of a response, or the reason why there is none. */
  private String get(int port, String path) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build();
    return Waiting.get(
        client
            .sendAsync(request, BodyHandlers.ofString())
            .thenApply(HttpResponse::body)
            .exceptionally(Throwable::toString));
  }

  private Path settings() throws IOException {
    String endpoints =
        management.stream()
            .map("{host = \"127.0.0.1\", port = %d}"::formatted)
            .collect(Collectors.joining(", "));
    return Files.writeString(
        directory.resolve("test.conf"),
        """
        include required(classpath("application.conf"))
        include required(url("%s"))
        akka.discovery.config.services.search.endpoints = [%s]
        akka.http.server.request-timeout = infinite
        search.timeout = 1m
        search.database { url = "jdbc:h2:tcp://127.0.0.1:%d/search", password = secret }
        """
            .formatted(Path.of(System.getProperty("config.file")).toUri(), endpoints, database));
  }
}
