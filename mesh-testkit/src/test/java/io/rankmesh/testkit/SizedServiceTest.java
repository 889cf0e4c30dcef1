package io.rankmesh.testkit;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.service.Preparation;
import io.rankmesh.service.ServiceNode;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.service.ServiceStatus;
import io.rankmesh.service.ShardHealth;
import io.rankmesh.service.WaitReason;
import io.rankmesh.testing.Documentation;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.SizedIndex.Command;
import io.rankmesh.testkit.SizedIndex.Shard;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A service of twelve ranks of 10 GiB, on real nodes with capacities and zones. */
class SizedServiceTest {
  private static final Duration FOR_EVER = Duration.ofDays(1);

  /** Its own node never declares the service, and stays until the end. */
  private final TestMesh mesh = TestMesh.start();

  /** The most memory that any node has taken beyond its capacity, in GiB. */
  private final AtomicInteger excess = new AtomicInteger();

  private final AtomicBoolean failsNextLoad = new AtomicBoolean();

  private record Node(ActorSystem<?> system, ActorMesh<Command> index) {}

  @AfterEach
  void stop() {
    mesh.close();
    assertThat(excess).hasValue(0);
  }

  private Node join(int gibibytes, String zone) {
    ActorSystem<?> system =
        mesh.join(
            ConfigFactory.parseString(
                "mesh.host { service-memory = %s GiB, labels.zone = %s }"
                    .formatted(gibibytes, zone)));
    AtomicInteger used = new AtomicInteger();
    Preparation<Shard> load =
        Preparation.of(
            at -> {
              if (failsNextLoad.getAndSet(false)) {
                throw new IOException("connection reset");
              }
              excess.accumulateAndGet(used.addAndGet(10) - gibibytes, Math::max);
              return new Shard(at.rank(), () -> used.addAndGet(-10));
            },
            FOR_EVER);
    return new Node(system, Mesh.get(system).service(SizedIndex.spec(load)));
  }

  private static ServiceStatus await(Node node, ShardHealth health) {
    Waiting.until(
        "the health " + health,
        () -> get(node.index.status()).service().filter(it -> it.health() == health).isPresent());
    return get(node.index.status()).service().orElseThrow();
  }

  private static List<Integer> readAllShards(Node node) {
    return get(node.index.ask(Integer.class, Command::new).asReplicaRead().gather()).successes();
  }

  private static List<WaitReason> waits(Node node) {
    return get(node.index.status()).service().stream()
        .flatMap(service -> service.shards().stream())
        .flatMap(shard -> shard.replicas().stream())
        .flatMap(replica -> replica.waitsFor().stream())
        .toList();
  }

  @Test
  @DisplayName("SA-37, SA-38: ranks without room fail requests at once, and start on a later node")
  void ranksWaitForRoom() {
    Node first = join(45, "a");
    join(45, "b");
    await(first, ShardHealth.UNDER_REPLICATED);
    Waiting.untilAsserted(
        () -> assertThat(waits(first)).hasSize(4).containsOnly(WaitReason.NO_ROOM));
    ActorMesh<Command> index = first.index;

    ServiceStatus status = index.status().join().service().orElseThrow();
    long freeBytes = status.nodes().stream().mapToLong(ServiceNode::freeBytes).sum();
    boolean isShardDown = status.health() == ShardHealth.DOWN;

    assertThat(freeBytes).isEqualTo(10L << 30);
    assertThat(isShardDown).isFalse();
    assertThat(readAllShards(first)).containsExactly(0, 1, 2, 3, 4, 5);
    assertThat(
            get(index.ask(Integer.class, Command::new).withTimeout(FOR_EVER).gather()).successes())
        .containsExactly(0, 1, 2, 3, 4, 5);
    assertThat(
            IntStream.of(0, 1)
                .mapToObj(replica -> index.replica(replica).ask(Integer.class, Command::new))
                .flatMap(ask -> get(ask.withTimeout(FOR_EVER).gather()).failures().stream()))
        .hasSize(4)
        .allMatch(failure -> failure.contains("mesh.host.service-memory"));

    join(45, "c");
    await(first, ShardHealth.COMPLETE);
    get(index.ask(Integer.class, Command::new).barrier());
  }

  @Test
  @DisplayName("SA-38: a node leaves a full cluster, in which each shard keeps one replica")
  void aNodeLeavesAFullCluster() {
    Node first = join(30, "a");
    join(30, "b");
    Node third = join(30, "c");
    Waiting.untilAsserted(
        () -> assertThat(waits(first)).hasSize(3).containsOnly(WaitReason.NO_ROOM));
    await(first, ShardHealth.UNDER_REPLICATED);

    mesh.leave(third.system);

    Waiting.untilAsserted(() -> assertThat(readAllShards(first)).hasSize(6));
  }

  @Test
  @DisplayName("SA-39: replicas that began in one zone move apart when another zone has room")
  void replicasMoveIntoDifferentZones() {
    Node first = join(60, "a");
    join(60, "a");
    await(first, ShardHealth.COMPLETE);

    join(60, "b");

    Waiting.untilAsserted(() ->
        assertThat(await(first, ShardHealth.COMPLETE).shards())
            .allSatisfy(shard ->
                assertThat(shard.replicas())
                    .map(replica -> replica.zone().orElse(""))
                    .containsExactlyInAnyOrder("a", "b")));
  }

  @Test
  @DisplayName("SA-37: a rank that fits on no node fails requests, and keeps its node unready")
  void aRankThatFitsNowhereIsAnError() {
    Node small = join(9, "a");

    assertThatThrownBy(() ->
            get(small.index.at(0).ask(Integer.class, Command::new).withTimeout(FOR_EVER).one()))
        .hasMessageContaining("larger than");
    assertThat(await(small, ShardHealth.DOWN).nodes())
        .singleElement()
        .satisfies(node -> assertThat(node.whyNotReady()).contains(WaitReason.TOO_LARGE));
    assertThat(Mesh.get(small.system).isReady()).isFalse();
  }

  @Test
  @DisplayName("SA-41: a preparation that has failed during a leave is repeated")
  void aFailedPreparationIsRepeated() {
    Node first = join(60, "a");
    await(first, ShardHealth.UNDER_REPLICATED);
    Node second = join(60, "b");
    Node third = join(60, "c");
    Waiting.untilAsserted(() ->
        assertThat(await(first, ShardHealth.COMPLETE).nodes())
            .allMatch(node -> node.usedBytes() == 40L << 30));
    failsNextLoad.set(true);

    mesh.leave(third.system);

    assertThat(failsNextLoad).isFalse();
    await(second, ShardHealth.COMPLETE);
  }

  @Test
  void aSizeMustBePositive() {
    ServiceSpec<Command> spec = SizedIndex.spec(Preparation.of(at -> null, FOR_EVER));

    assertThatThrownBy(() -> spec.withMemoryPerRank(0)).hasMessageContaining("index");
  }

  @Test
  void theGuideShowsTheTestedService() {
    Documentation.assertJavaIsPartOf(
        "docs/how-to/run-a-service.md",
        Path.of("src/test/java/io/rankmesh/testkit/SizedIndex.java"),
        Path.of("../examples/search/src/main/java/com/example/search/Search.java"));
  }
}
