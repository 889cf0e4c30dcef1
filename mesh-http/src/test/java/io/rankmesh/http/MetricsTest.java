package io.rankmesh.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.actor.ExtendedActorSystem;
import akka.actor.typed.javadsl.Adapter;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.WorldSpec;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.testing.Prerequisites;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.TestMesh;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.Tuple2;
import scala.jdk.javaapi.CollectionConverters;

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
  @DisplayName("HT-10: metrics count ranks by state, and their ends and restarts")
  void countsRanks() {
    get("/metrics"); // the server replies once it has subscribed to the events that it counts
    World world = mesh.world(WorldSpec.named("counted").shape("slot=2").procsPerHost(2).respawn());
    mesh.kill(world, 1);

    Waiting.untilAsserted(
        () ->
            assertThat(get("/metrics").body())
                .contains("mesh_rank_restarts_total{world=\"counted\"} 1\n")
                .contains("mesh_world_ranks{world=\"counted\",state=\"ALIVE\"} 2\n")
                .containsPattern("mesh_rank_exits_total\\{world=\"counted\",cause=\"[A-Z_]+\"} 1\n")
                .contains("mesh_rank_exits_total{world=\"counted\",cause=\"NOT_STARTED\"} 0\n")
                .contains("mesh_control_plane_up 1\n", "mesh_hosts{state=\"USED\"} 1\n")
                .containsPattern("mesh_control_plane_epoch [1-9]")
                .contains("mesh_envelopes_total{result=\"delivered\"}", "mesh_envelopes_waiting "));
  }

  @Test
  @Tag("faults")
  @DisplayName("HT-10: metrics are valid for Prometheus")
  void metricsAreValidForPrometheus() throws IOException {
    mesh.world("slot=2");

    promtool(get("/metrics").body(), "check", "metrics");
  }

  @Test
  @DisplayName("HT-13: the alerts and the dashboard use only metrics that exist")
  void monitorsMetricsThatExist() throws IOException {
    mesh.world("slot=2");
    Set<String> metrics = names("# TYPE (mesh_\\w+)", get("/metrics").body());

    for (String file : List.of("alerts.yml", "dashboard.json")) {
      Set<String> used = names("\\b(mesh_\\w+)", Files.readString(MONITORING.resolve(file)));
      assertThat(used).as(file).hasSizeGreaterThan(4).isSubsetOf(metrics);
    }
  }

  private static Set<String> names(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .map(name -> name.group(1))
        .collect(Collectors.toSet());
  }

  @Test
  @Tag("faults")
  @DisplayName("HT-13: each alert fires for its problem, once for all nodes")
  void alertsFire() throws IOException {
    promtool("", "check", "rules", MONITORING.resolve("alerts.yml").toString());
    promtool("", "test", "rules", "src/test/resources/alerts-test.yml");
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
  @DisplayName("HT-10: many scrapers cause one request to the mesh per second")
  void sharesRequests() {
    AtomicLong nanos = new AtomicLong();
    AtomicInteger requests = new AtomicInteger();
    CompletableFuture<Integer> first = new CompletableFuture<>();
    SharedRequest<Integer> shared =
        new SharedRequest<>(
            () ->
                requests.incrementAndGet() == 1
                    ? first
                    : CompletableFuture.completedFuture(requests.get()),
            nanos::get);
    CompletableFuture<Integer> early = shared.get();
    nanos.set(5_000_000_000L);
    assertThat(shared.get()).as("shares a pending request of any age").isNotDone();
    first.complete(1);
    assertThat(early).isCompletedWithValue(1);
    assertThat(shared.get()).isCompletedWithValue(2);
    nanos.addAndGet(999_999_999L);
    assertThat(shared.get()).isCompletedWithValue(2);
    nanos.addAndGet(1);
    assertThat(shared.get()).isCompletedWithValue(3);
  }

  @Test
  @DisplayName("HT-11: a node is ready while the control plane answers it")
  void isReadyWhileTheControlPlaneAnswers() {
    assertThat(get("/ready").body()).isEqualTo("{\"status\":\"ready\"}\n");
    assertThat(get("/alive").body()).isEqualTo("{\"status\":\"alive\"}\n");

    assertThat(Waiting.get(check(mesh.system()).get())).isTrue();
    try (AloneNode alone = new AloneNode()) {
      assertThat(Waiting.get(check(alone.system()).get())).isFalse();
    }
  }

  /** Creates the check as Akka Management does. */
  @SuppressWarnings("unchecked")
  private static Supplier<CompletionStage<Boolean>> check(akka.actor.typed.ActorSystem<?> system) {
    ActorSystem classic = Adapter.toClassic(system);
    return (Supplier<CompletionStage<Boolean>>)
        ((ExtendedActorSystem) classic)
            .dynamicAccess()
            .createInstanceFor(
                "io.rankmesh.http.MeshReady",
                CollectionConverters.asScala(
                        List.<Tuple2<Class<?>, Object>>of(new Tuple2<>(ActorSystem.class, classic)))
                    .toList(),
                scala.reflect.ClassTag$.MODULE$.apply(Supplier.class))
            .get();
  }

  /** A node of a cluster without a control plane. */
  private record AloneNode(akka.actor.typed.ActorSystem<Void> system) implements AutoCloseable {
    AloneNode() {
      this(
          akka.actor.typed.ActorSystem.create(
              akka.actor.typed.javadsl.Behaviors.empty(),
              "mesh",
              io.rankmesh.NodeConfig.withRoles()
                  .address("127.0.0.1", 0)
                  .over(ConfigFactory.parseString("mesh.http.ready-timeout = 50ms"))));
    }

    @Override
    public void close() {
      system.terminate();
      Waiting.get(system.getWhenTerminated());
    }
  }

  @Test
  @DisplayName("HT-10: metrics report a control plane that does not answer")
  void reportsASilentControlPlane() {
    assertThat(new MeshMetrics().text(Optional.empty(), Optional.empty(), java.time.Instant.EPOCH))
        .contains("mesh_control_plane_up 0\n")
        .doesNotContain("mesh_worlds");
  }
}
