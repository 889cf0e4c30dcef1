package io.rankmesh.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.server.Directives;
import akka.http.javadsl.server.Route;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.testing.Documentation;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.MeshTest;
import io.rankmesh.testkit.TestMesh;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.Builder;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The route in an application's own server, with default settings. */
@MeshTest
class MountedRouteTest {
  private final HttpClient client = HttpClient.newHttpClient();
  private final TestMesh mesh;
  private final MountedRoute app;

  MountedRouteTest(TestMesh mesh) {
    this.mesh = mesh;
    this.app = new MountedRoute(mesh.system());
  }

  @AfterEach
  void stop() {
    app.close();
  }

  private static Builder anonymous(URI url) {
    return java.net.http.HttpRequest.newBuilder(url).timeout(Waiting.LIMIT);
  }

  private Builder authorized(URI url) {
    return anonymous(url).header("Authorization", "Bearer " + app.token());
  }

  private HttpResponse<String> send(Builder request) {
    return Waiting.get(client.sendAsync(request.build(), BodyHandlers.ofString()));
  }

  @Test
  @DisplayName("the page and its links work under a prefix")
  void servesThePageUnderAPrefix() {
    URI page = app.url("/mesh/");
    assertThat(send(anonymous(app.url("/mesh"))).headers().firstValue("Location"))
        .contains(page.toString());

    String html = send(anonymous(page)).body();

    assertThat(Pattern.compile("(?:href|src)=\"(.*?)\"").matcher(html).results())
        .isNotEmpty()
        .allSatisfy(link ->
            assertThat(send(anonymous(page.resolve(link.group(1)))).statusCode()).isEqualTo(200));
  }

  @Test
  @DisplayName("the API works under a prefix, at the URL that its description gives")
  void servesTheApiUnderAPrefix() {
    World world = mesh.world("slot=1");
    URI description = app.url("/mesh/api/v1/openapi.json");
    URI server =
        description.resolve(
            HttpTest.json(send(authorized(description))).at("/servers/0/url").asText());

    assertThat(send(authorized(server.resolve("api/v1/worlds"))).body())
        .contains(world.id().name());
    assertThat(send(authorized(server.resolve("metrics"))).body())
        .contains("mesh_control_plane_up");
  }

  @Test
  @DisplayName("a mounted route checks the token")
  void isSecureByDefault() {
    HttpResponse<String> refused = send(anonymous(app.url("/mesh/api/v1/worlds")));

    assertThat(refused.statusCode()).isEqualTo(401);
    assertThat(refused.headers().firstValue("Content-Security-Policy")).isPresent();
    assertThat(send(anonymous(app.url("/mesh/metrics"))).statusCode()).isEqualTo(401);
  }

  @Test
  @DisplayName("the route checks the host of its own paths, and leaves others alone")
  void leavesOtherPathsToTheApplication() {
    try (MeshRoute route = MeshRoute.create(Mesh.get(mesh.system()))) {
      Route routes = Directives.concat(route.route(), Directives.complete("application"));

      assertThat(status(routes, "http://app.example/hello")).isEqualTo(200);
      assertThat(status(routes, "http://app.example/alive")).isEqualTo(421);
    }
    assertThat(send(anonymous(app.url("/hello"))).body()).isEqualTo("Hello");
  }

  private int status(Route routes, String url) {
    try {
      return Waiting.get(
              routes.handler(mesh.system()).apply(HttpRequest.GET(url)).toCompletableFuture())
          .status()
          .intValue();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void runsTheExamplesOfTheDocumentation() {
    Documentation.assertJavaIsPartOf(
        "docs/how-to/monitor.md",
        Path.of("src/test/java/io/rankmesh/http/MountedRoute.java"),
        Path.of("src/test/java/io/rankmesh/metrics/MeshMetricsTest.java"));
  }
}
