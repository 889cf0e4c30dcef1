package io.rankmesh.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import com.fasterxml.jackson.databind.JsonNode;
import io.rankmesh.Mesh;
import io.rankmesh.MeshRoles;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.testing.Prerequisites;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.TestMesh;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Metrics and health checks of a real mesh. */
class MetricsTest extends HttpTest {
  private static final Path MONITORING = Path.of("../docs/monitoring");

  MetricsTest(TestMesh mesh) {
    super(mesh);
  }

  /** The metrics cover the whole mesh, which the tests share. */
  @AfterEach
  void stopWorlds(Mesh api) {
    Waiting.get(api.snapshot(SnapshotFilter.all()))
        .worlds()
        .forEach(world -> Waiting.get(api.stop(world.world())));
  }

  @Test
  @DisplayName("metrics count ranks by state, and their exits and restarts")
  void countsRanks() {
    get("/metrics"); // the server replies once it has subscribed to the events that it counts
    World world =
        mesh.world(
            WorldSpec.named("counted").withShape("slot=2").withProcsPerHost(2).withRespawn());
    mesh.kill(world, 1);

    Waiting.untilAsserted(() ->
        assertThat(get("/metrics").body())
            .contains("mesh_rank_restarts_total{world=\"counted\"} 1.0\n")
            .contains("mesh_world_ranks{state=\"ALIVE\",world=\"counted\"} 2.0\n")
            .containsPattern("mesh_rank_exits_total\\{cause=\"[A-Z_]+\",world=\"counted\"} 1.0\n")
            .contains("mesh_rank_exits_total{cause=\"NOT_STARTED\",world=\"counted\"} 0.0\n")
            .contains("mesh_control_plane_up 1.0\n", "mesh_hosts{state=\"USED\"} 1.0\n")
            .containsPattern("mesh_control_plane_epoch [1-9]")
            .contains("mesh_envelopes_total{result=\"delivered\"}", "mesh_envelopes_waiting "));
  }

  @Test
  @Tag("ecosystem")
  @DisplayName("metrics are valid for Prometheus")
  void metricsAreValidForPrometheus() throws IOException {
    mesh.world("slot=2");
    Waiting.until("usage", () -> get("/metrics").body().contains("mesh_world_traffic"));

    promtool(get("/metrics").body(), "check", "metrics");
    promtool(metricsOfAService(), "check", "metrics");
  }

  @Test
  @DisplayName("the alerts and the dashboard use only metrics that exist")
  @EnabledOnOs(OS.LINUX)
  void monitorsMetricsThatExist() throws IOException {
    mesh.world("slot=2");
    String ofServices = metricsOfAService();

    for (String file : List.of("alerts.yml", "service-alerts.yml", "dashboard.json")) {
      Set<String> used = names("\\b(mesh_\\w+)", Files.readString(MONITORING.resolve(file)));
      assertThat(used).as(file).hasSizeGreaterThan(4);
      Waiting.untilAsserted(
          () -> assertThat(series(get("/metrics").body() + ofServices)).containsAll(used));
    }
  }

  @Test
  @DisplayName(
      "each alert and panel drops only labels of nodes and of ours, so deployments stay apart")
  void keepsDeploymentsApart() throws IOException {
    for (String file : List.of("alerts.yml", "service-alerts.yml", "dashboard.json")) {
      String queries = Files.readString(MONITORING.resolve(file));

      assertThat(queries)
          .as(file)
          .doesNotContainPattern("\\b(sum|min|max|avg|count|group|quantile) ?(by )?\\(");
      assertThat(names("(\\w+)", String.join(" ", names("without \\(([^)]*)", queries))))
          .as(file)
          .contains("instance", "pod", "node")
          .isSubsetOf(
              "instance",
              "pod",
              "node",
              "pod_template_hash",
              "controller_revision_hash",
              "world",
              "rank",
              "state",
              "status",
              "health",
              "outcome",
              "cause");
    }
  }

  /** Uses a node of its own, because no test can remove a service from the shared mesh. */
  private static String metricsOfAService() {
    try (IsolatedNode node =
            new IsolatedNode("mesh.http.address = 0, mesh.metrics.timeout = 50ms");
        MeshHttp server = MeshHttp.start(Mesh.get(node.system()))) {
      Mesh.get(node.system()).service("index", "part=2", String.class, spawn -> Behaviors.ignore());
      HttpRequest request =
          HttpRequest.newBuilder(server.address().resolve("/metrics"))
              .header("Authorization", "Bearer " + server.token())
              .build();
      return Waiting.get(HttpClient.newHttpClient().sendAsync(request, BodyHandlers.ofString()))
          .body();
    }
  }

  private static Set<String> series(String metrics) {
    return names("(?m)^(mesh_\\w+)", metrics);
  }

  @Test
  void documentsEveryMetricOfAService() throws IOException {
    String page = Files.readString(Path.of("../docs/reference/services.md"));

    assertThat(names("# TYPE (mesh_service_\\w+)(?<!_max) ", metricsOfAService()))
        .isEqualTo(names("(?m)^\\| `(mesh_service_\\w+)", page));
  }

  @Test
  @Tag("ecosystem")
  void theQueriesOfTheDashboardAreValid(@TempDir Path directory) throws IOException {
    List<JsonNode> queries =
        json(Files.readString(MONITORING.resolve("dashboard.json"))).findValues("expr");
    String rules =
        queries.stream()
            .map(query -> query.toString().replace("$__rate_interval", "1m"))
            .map("{alert: Panel, expr: %s}"::formatted)
            .collect(Collectors.joining(", ", "groups: [{name: dashboard, rules: [", "]}]"));
    Path file = Files.writeString(directory.resolve("rules.yml"), rules);

    assertThat(queries).isNotEmpty();
    promtool("", "check", "rules", "--lint=none", file.toString());
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void documentsEveryMetric() throws IOException {
    mesh.world("slot=1");
    String description = get("/api/v1/openapi.json").body();

    Waiting.untilAsserted(() ->
        assertThat(names("# TYPE (\\w+)", get("/metrics").body()))
            .isEqualTo(names("`(mesh_\\w+)", description)));
  }

  private static Set<String> names(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .map(name -> name.group(1))
        .collect(Collectors.toSet());
  }

  @Test
  @Tag("ecosystem")
  @DisplayName("each alert fires for its problem, once for all nodes")
  void alertsFire() throws IOException {
    for (String rules : List.of("alerts", "service-alerts")) {
      promtool("", "check", "rules", MONITORING.resolve(rules + ".yml").toString());
      promtool("", "test", "rules", "src/test/resources/" + rules + "-test.yml");
    }
  }

  /** Runs a command of Prometheus, which must not fail. */
  private static void promtool(String input, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Prerequisites.program("promtool", "prometheus").toString());
    command.addAll(List.of(arguments));
    Process promtool = new ProcessBuilder(command).redirectErrorStream(true).start();
    promtool.getOutputStream().write(input.getBytes(StandardCharsets.UTF_8));
    promtool.getOutputStream().close();
    String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(Waiting.get(promtool.onExit()).exitValue()).as(output).isZero();
  }

  @Test
  @DisplayName("a node is ready while the control plane replies")
  void isReadyWhileTheControlPlaneReplies() {
    assertThat(get("/ready").body()).isEqualTo("{\"status\":\"ready\"}\n");
    assertThat(get("/alive").body()).isEqualTo("{\"status\":\"alive\"}\n");
  }

  @Test
  @DisplayName("a control plane node is not ready while it is joining, although another replies")
  void isNotReadyWhileJoining() {
    try (IsolatedNode active = nodeThatAdmitsNobody();
        IsolatedNode joining = nodeThatAdmitsNobody()) {
      for (IsolatedNode node : List.of(active, joining)) {
        Cluster.get(node.system()).join(active.system().address());
        Waiting.get(Mesh.get(node.system()).snapshot(SnapshotFilter.all()));
      }
      http.close();
      http = MeshHttp.start(Mesh.get(joining.system()));

      assertThat(get("/ready").statusCode()).isEqualTo(503);
    }
  }

  private static IsolatedNode nodeThatAdmitsNobody() {
    return new IsolatedNode(
        """
        akka.cluster.leader-actions-interval = 1h
        akka.coordinated-shutdown.run-by-actor-system-terminate = off
        mesh.http { address = 0, ready-timeout = 1m }
        mesh.store.directory = off
        """,
        MeshRoles.SYSTEM);
  }

  @Test
  @DisplayName("the server reports a control plane that does not reply")
  void reportsAnUnresponsiveControlPlane() {
    String settings =
        "mesh.http { address = 0, ready-timeout = 50ms }, mesh.metrics.timeout = 50ms";
    try (IsolatedNode node = new IsolatedNode(settings)) {
      http.close();
      http = MeshHttp.start(Mesh.get(node.system()));

      assertThat(get("/metrics").body())
          .contains("mesh_control_plane_up 0.0\n")
          .doesNotContain("mesh_worlds");
      assertThat(get("/ready").statusCode()).isEqualTo(503);
      assertThat(get("/alive").statusCode()).isEqualTo(200);
    }
  }
}
