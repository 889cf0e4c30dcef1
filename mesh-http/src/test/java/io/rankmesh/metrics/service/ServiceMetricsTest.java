package io.rankmesh.metrics.service;

import static io.rankmesh.testing.Waiting.get;
import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import akka.pattern.StatusReply;
import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.rankmesh.ActorMesh;
import io.rankmesh.Ask;
import io.rankmesh.Gathered;
import io.rankmesh.Mesh;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.service.Preparation;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.testing.Documentation;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.TestActorMesh;
import io.rankmesh.testkit.TestMesh;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ServiceMetricsTest {
  private static final Duration SHORT = Duration.ofMillis(10);

  private final ActorTestKit kit =
      ActorTestKit.create(
          ConfigFactory.parseString(
              "akka.actor.testkit.typed.single-expect-default = %ss"
                  .formatted(Waiting.LIMIT.toSeconds())));
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

  record Query(ActorRef<StatusReply<String>> replyTo) implements MeshSerializable {}

  @AfterEach
  void shutDown() {
    kit.shutdownTestKit();
  }

  private void observe(ActorSystem<?> system) {
    ServiceMetrics.of(system).bindTo(registry);
  }

  private static Ask<String> query(ActorMesh<Query> members) {
    return members.askWithStatus(String.class, Query::new).withTimeout(Waiting.LIMIT);
  }

  private static void answer(TestActorMesh<Query> index, int rank, StatusReply<String> reply) {
    index.probe(rank).receiveMessage().replyTo().tell(reply);
  }

  private Timer timer(String name, String... tags) {
    return registry.get("mesh.service." + name).tags(tags).timer();
  }

  private double count(String name, String... tags) {
    return registry.get("mesh.service." + name).tags(tags).counters().stream()
        .mapToDouble(Counter::count)
        .sum();
  }

  private double gauge(String name, String... tags) {
    return registry.get("mesh.service." + name).tags(tags).gauges().stream()
        .mapToDouble(Gauge::value)
        .sum();
  }

  @Test
  @DisplayName("AM-12: asks count by their outcome, and failures by their rank and cause")
  void countsOutcomes() {
    observe(kit.system());
    TestActorMesh<Query> index = TestActorMesh.ofProbes(kit, "part=2", Query.class);

    CompletableFuture<?> one = query(index.handle().at(1)).one();
    answer(index, 1, StatusReply.success("hit"));
    get(one);
    CompletableFuture<?> all = query(index.handle()).gather();
    answer(index, 0, StatusReply.success("hit"));
    answer(index, 1, StatusReply.error("corrupt"));
    get(all);
    get(query(index.handle().at(0)).withIdleTimeout(SHORT).gather());
    query(index.handle().at(0)).gather().cancel(true);
    Waiting.until("the cancellation", () -> timer("asks", "outcome", "CANCELLED").count() > 0);

    assertThat(registry.get("mesh.service.asks").timers())
        .hasSize(4)
        .allSatisfy(outcome -> assertThat(outcome.count()).isEqualTo(1));
    assertThat(timer("replies", "rank", "1").count()).isEqualTo(1);
    assertThat(count("failures", "rank", "1", "cause", "ERROR_REPLY")).isEqualTo(1);
    assertThat(count("failures", "rank", "0")).isEqualTo(1);
    assertThat(count("failures")).isEqualTo(2);
    assertThat(registry.scrape()).contains("mesh_service_asks_seconds_bucket");
  }

  @Test
  void aQuickRankDoesNotGetTheLatencyOfASlowOne() {
    TestActorMesh<Query> index = TestActorMesh.ofProbes(kit, "part=2", Query.class);
    observe(kit.system());

    CompletableFuture<?> all = query(index.handle()).gather();
    answer(index, 1, StatusReply.success("quick"));
    long quickAt = System.nanoTime();
    index.probe(1).expectNoMessage(SHORT);
    long lead = System.nanoTime() - quickAt;
    answer(index, 0, StatusReply.success("slow"));
    get(all);

    assertThat(timer("replies", "rank", "0").totalTime(NANOSECONDS))
        .isGreaterThan(timer("replies", "rank", "1").totalTime(NANOSECONDS) + lead / 2.0);
  }

  @Test
  void aHedgedReadSucceedsAndStillShowsTheRankThatFailed() {
    observe(kit.system());
    AtomicBoolean isFirst = new AtomicBoolean(true);
    ServiceSpec<Query> spec =
        ServiceSpec.of(
            "index",
            "shard=1",
            Query.class,
            spawn ->
                Behaviors.receiveMessage(query -> {
                  if (isFirst.getAndSet(false)) {
                    throw new IllegalStateException("corrupt");
                  }
                  query.replyTo().tell(StatusReply.success("" + spawn.replica()));
                  return Behaviors.same();
                }));
    ActorMesh<Query> index = TestActorMesh.of(kit, spec.withReplicas(2)).handle();

    String failed = get(query(index).asReplicaRead().one()).equals("0") ? "1" : "0";

    assertThat(timer("asks", "outcome", "SUCCESS").count()).isEqualTo(1);
    assertThat(count("hedges")).isEqualTo(1);
    Waiting.untilAsserted(() -> {
      assertThat(count("failures", "rank", failed, "cause", "EXCEPTION")).isEqualTo(1);
      assertThat(count("restarts", "rank", failed)).isEqualTo(1);
    });
  }

  @Test
  void messagesToAMissingRankWaitAndExpire() {
    observe(kit.system());
    TestActorMesh<Query> index = TestActorMesh.ofProbes(kit, "part=2", Query.class);
    index.kill(1);

    get(query(index.handle().at(1)).withTimeout(SHORT).gather());
    index.handle().at(1).cast(new Query(kit.system().ignoreRef()));

    assertThat(gauge("members", "rank", "0", "state", "SERVING")).isEqualTo(1);
    assertThat(gauge("members", "rank", "1", "state", "MISSING")).isEqualTo(1);
    assertThat(count("messages.expired", "rank", "1")).isEqualTo(1);
    assertThat(count("failures", "rank", "1", "cause", "UNAVAILABLE")).isEqualTo(1);
    assertThat(gauge("messages.waiting", "rank", "1")).isEqualTo(1);

    index.restart(1);
    Waiting.until("the delivery", () -> gauge("messages.waiting") == 0);
  }

  @Test
  @DisplayName("AM-12: shards that lack a replica and shards that are down count separately")
  void countsShardsByTheirHealth() {
    observe(kit.system());
    TestActorMesh<Query> index =
        TestActorMesh.ofProbes(kit, "shard=4", /* replicas= */ 2, Query.class);

    index.kill(/* shard= */ 0);
    index.kill(/* shard= */ 1, /* replica= */ 0);
    index.kill(/* shard= */ 2, /* replica= */ 1);

    assertThat(gauge("shards", "health", "DOWN")).isEqualTo(1);
    assertThat(gauge("shards", "health", "UNDER_REPLICATED")).isEqualTo(2);
    assertThat(gauge("shards", "health", "COMPLETE")).isEqualTo(1);
  }

  @Test
  void aRequestExpiresInTheMailboxOfABusyMember() {
    observe(kit.system());
    CountDownLatch isBusy = new CountDownLatch(1);
    CountDownLatch mayGoOn = new CountDownLatch(1);
    ServiceSpec<Query> spec =
        ServiceSpec.of(
            "index",
            "part=1",
            Query.class,
            spawn ->
                Behaviors.receiveMessage(query -> {
                  isBusy.countDown();
                  Waiting.await(mayGoOn);
                  return Behaviors.same();
                }));
    ActorMesh<Query> index = TestActorMesh.of(kit, spec).handle();
    index.cast(new Query(kit.system().ignoreRef()));
    Waiting.await(isBusy);

    Gathered<String> late = get(query(index).withTimeout(SHORT).gather());
    mayGoOn.countDown();

    assertThat(late.failures()).hasSize(1);
    Waiting.until("the skipped request", () -> count("messages.expired") == 1);
  }

  @Test
  @DisplayName("AM-12: a service of any size has a bounded number of series")
  void boundsTheSeries() {
    try (TestMesh mesh = TestMesh.start(2, "")) {
      ActorSystem<?> client = mesh.system(); // it has no role, so no rank starts
      try (ServiceMetrics metrics = ServiceMetrics.of(client)) {
        metrics.bindTo(registry);
        Mesh.get(client).service("index", "part=10000", Query.class, spawn -> Behaviors.ignore());

        assertThat(registry.scrape().lines().filter(line -> line.startsWith("mesh_")))
            .hasSizeLessThanOrEqualTo(77 + 64 * 15);
        assertThat(gauge("members")).isEqualTo(10_000);
        assertThat(gauge("members", "rank", "0-156")).isEqualTo(157);
      }
      assertThat(registry.getMeters()).isEmpty();
    }
  }

  @Test
  @DisplayName("AM-12: a new replica gets its series, and one that is given up is not missing")
  void followsTheReplicas() {
    ServiceSpec<Query> spec =
        ServiceSpec.of("index", "shard=2", Query.class, _ -> Behaviors.ignore()).withReplicas(1);
    try (TestMesh mesh = TestMesh.start(2, "")) {
      observe(mesh.system());
      mesh.nodes().forEach(node -> Mesh.get(node).service(spec));
      get(mesh.mesh().service("index", Query.class));

      get(mesh.mesh().admin().setReplicasOfShard("index", /* shard= */ 1, /* replicas= */ 2));

      Waiting.until("the new replica", () -> gauge("members", "state", "SERVING") == 3);
      assertThat(gauge("members", "rank", "3", "state", "SERVING")).isEqualTo(1);
      assertThat(gauge("members", "rank", "2")).isZero();

      get(mesh.mesh().admin().resetReplicas("index"));

      Waiting.untilAsserted(() -> {
        assertThat(gauge("members")).isEqualTo(2);
        assertThat(gauge("shards", "health", "COMPLETE")).isEqualTo(2);
      });
      assertThat(count("restarts")).isZero();
    }
  }

  @Test
  void aRegistryThatThrowsHarmsNoService() {
    registry
        .config()
        .meterFilter(
            MeterFilter.denyUnless(id -> {
              throw new IllegalStateException("no new meters");
            }));
    observe(kit.system());
    TestActorMesh<Query> index = TestActorMesh.ofProbes(kit, "part=1", Query.class);

    CompletableFuture<String> reply = query(index.handle()).one();
    answer(index, 0, StatusReply.success("hit"));

    assertThat(get(reply)).isEqualTo("hit");
  }

  @Test
  void followsARankThatLoadsAndMoves() {
    CountDownLatch mayLoad = new CountDownLatch(1);
    Preparation<String> load =
        Preparation.of(
            at -> {
              mayLoad.await();
              return "loaded";
            },
            Waiting.LIMIT);
    ServiceSpec<Query> spec =
        ServiceSpec.of("index", "part=1", Query.class, load, (spawn, value) -> Behaviors.ignore());
    try (TestMesh mesh = TestMesh.start(2, "")) {
      observe(mesh.system());
      Mesh.get(mesh.system()).service(spec);
      ActorSystem<?> first = mesh.nodes().get(0);
      Mesh.get(first).service(spec);
      Waiting.until("the load", () -> gauge("members", "state", "LOADING") == 1);
      mayLoad.countDown();
      Waiting.until("the start", () -> gauge("members", "state", "SERVING") == 1);
      assertThat(count("moves")).isZero();

      Mesh.get(mesh.nodes().get(1)).service(spec);
      mesh.leave(first);

      Waiting.until("the move", () -> count("moves") == 1);
    }
  }

  @Test
  void theGuideIsAnExcerpt() {
    Path source = Path.of("../examples/search/src/main/java/com/example/search/Search.java");

    assertThat(Documentation.blocks("docs/how-to/run-a-service.md", "java"))
        .filteredOn(block -> block.contains("ServiceMetrics"))
        .isNotEmpty()
        .allSatisfy(block -> assertThat(source).content().containsIgnoringWhitespaces(block));
  }
}
