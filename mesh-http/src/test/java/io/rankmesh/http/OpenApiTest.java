package io.rankmesh.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.Authorization;
import akka.japi.function.Function;
import com.fasterxml.jackson.databind.JsonNode;
import io.rankmesh.Mesh;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.TestMesh;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Compares openapi.json with the routes. {@link ApiTest} validates the responses. */
class OpenApiTest extends HttpTest {
  /** Stands for every path variable. */
  private static final String ANY = "0";

  OpenApiTest(TestMesh mesh) {
    super(mesh);
  }

  private static String concrete(String path) {
    return path.replaceAll("\\{\\w+}", ANY);
  }

  /**
   * Routes cannot be listed, so this test crawls them. It extends each prefix of a described path
   * with each word in the routes' sources. A path exists if an unsupported method gets 405.
   */
  @Test
  @DisplayName("the file describes exactly the paths and methods that the routes serve")
  void describesExactlyThePathsOfTheRoutes() throws Exception {
    Map<String, String> described = new TreeMap<>();
    for (var path : json(get("/api/v1/openapi.json")).get("paths").properties()) {
      List<String> methods = new ArrayList<>();
      path.getValue().fieldNames().forEachRemaining(methods::add);
      described.put(concrete(path.getKey()), String.join(", ", methods).toUpperCase(Locale.ROOT));
    }

    Map<String, String> served = new TreeMap<>();
    try (MeshRoute route = MeshRoute.create(Mesh.get(mesh.system()))) {
      Function<HttpRequest, CompletionStage<HttpResponse>> handler =
          route.route().handler(mesh.system());
      for (String path : candidates(described.keySet())) {
        HttpRequest probe =
            HttpRequest.OPTIONS("http://localhost" + path)
                .addCredentials(Authorization.oauth2(route.token()).credentials());
        Waiting.get(handler.apply(probe).toCompletableFuture())
            .getHeader("Allow")
            .map(HttpHeader::value)
            .ifPresent(methods -> served.put(generalized(path, described.keySet()), methods));
      }
    }

    assertThat(served).isEqualTo(described);
  }

  /** Returns the described path that this one is an instance of, or else the path itself. */
  private static String generalized(String path, Set<String> described) {
    return described.stream()
        .filter(known -> path.matches(known.replace(ANY, "[^/]+")))
        .findFirst()
        .orElse(path);
  }

  private static Set<String> candidates(Set<String> described) throws IOException {
    Set<String> segments = new TreeSet<>(Set.of(ANY));
    for (String source : List.of("MeshRoute.java", "ApiRoutes.java")) {
      Pattern.compile("(?:path|pathPrefix|segment|slash)\\(\\s*\"([^\"]+)\"")
          .matcher(withoutJavadoc(Path.of("src/main/java/io/rankmesh/http", source)))
          .results()
          .forEach(literal -> segments.add(literal.group(1)));
    }
    assertThat(described.stream().flatMap(path -> List.of(path.split("/")).stream()))
        .containsAll(segments);

    Set<String> candidates = new TreeSet<>(described);
    for (String path : described) {
      String prefix = "";
      for (String known : path.split("/")) {
        prefix += known + "/";
        for (String segment : segments) {
          candidates.add(prefix + segment);
          candidates.add(prefix + ANY + "/" + segment);
        }
      }
    }
    return candidates;
  }

  private static String withoutJavadoc(Path source) throws IOException {
    return Files.readString(source).replaceAll("(?s)/\\*\\*.*?\\*/", "");
  }

  @Test
  @DisplayName("the file describes exactly the parameters that the routes accept")
  void describesExactlyTheParametersOfTheRoutes() {
    JsonNode api = json(get("/api/v1/openapi.json"));
    for (var path : api.get("paths").properties()) {
      JsonNode operation = path.getValue().elements().next();
      String url = concrete(path.getKey());
      if (url.startsWith("/api/")) {
        assertThat(get(url + "?other=1").body())
            .as(url)
            .contains("accepts " + queryParameters(api, operation));
      }
    }
  }

  private static List<String> queryParameters(JsonNode api, JsonNode operation) {
    List<String> names = new ArrayList<>();
    for (JsonNode given : operation.path("parameters")) {
      JsonNode parameter =
          given.has("$ref") ? api.at(given.get("$ref").asText().substring(1)) : given;
      if (parameter.get("in").asText().equals("query")) {
        names.add(parameter.get("name").asText());
      }
    }
    return names;
  }
}
