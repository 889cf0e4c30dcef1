package io.rankmesh.testkit;

import static io.rankmesh.testing.Waiting.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.Ask;
import io.rankmesh.Mesh;
import io.rankmesh.ReplicaReply;
import io.rankmesh.Reply;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.service.ServiceStatus;
import io.rankmesh.service.ShardHealth;
import io.rankmesh.testing.Waiting;
import io.rankmesh.testkit.DiskIndex.Query;
import io.rankmesh.testkit.DiskIndex.ShardFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three shards with two replicas, on three real nodes that keep them on their disks. */
class LocalShardsTest {
  private static final Duration FOR_EVER = Duration.ofDays(1);

  @TempDir Path directory;

  /** Its own node never declares the service, and stays until the end. */
  private final TestMesh mesh = TestMesh.start();

  private final AtomicInteger downloads = new AtomicInteger();
  private final Map<String, ActorSystem<?>> nodes = new HashMap<>();
  private final Map<String, ActorMesh<Query>> handles = new HashMap<>();
  private Duration returnTimeout = FOR_EVER;

  @AfterEach
  void stop() {
    mesh.close();
  }

  private ShardFolder folder(String disk) throws IOException {
    return new ShardFolder(Files.createDirectories(directory.resolve(disk)));
  }

  private String download(int shard) {
    downloads.incrementAndGet();
    return DiskIndex.contentOf(shard);
  }

  /** Starts a node with a disk. It has a new address each time. */
  private void start(String disk) throws IOException {
    ServiceSpec<Query> spec = DiskIndex.spec(folder(disk), this::download);
    nodes.put(disk, mesh.join());
    handles.put(disk, Mesh.get(nodes.get(disk)).service(spec.withReturnTimeout(returnTimeout)));
  }

  private void startAll() throws IOException {
    for (String disk : List.of("a", "b", "c")) {
      start(disk);
    }
    awaitTwoShardsOnEachDisk();
    downloads.set(0);
  }

  private void awaitTwoShardsOnEachDisk() throws IOException {
    for (String disk : List.of("a", "b", "c")) {
      ShardFolder folder = folder(disk);
      Waiting.until("a ready node", () -> Mesh.get(nodes.get(disk)).isReady());
      Waiting.untilAsserted(() -> assertThat(folder.list()).hasSize(2));
    }
    awaitHealth(ShardHealth.COMPLETE);
  }

  private void awaitHealth(ShardHealth health) {
    Waiting.untilAsserted(() ->
        assertThat(get(handles.get("a").status()).service().map(ServiceStatus::health))
            .contains(health));
  }

  private Ask<String> ask() {
    return handles.get("a").ask(String.class, Query::new).withTimeout(FOR_EVER);
  }

  @Test
  @DisplayName(
      "SA-44: a node leaves at once, and after its restart loads only what its disk has lost")
  void aNodeRestarts() throws IOException {
    startAll();
    Set<Integer> shards = folder("c").list();

    mesh.leave(nodes.get("c"));

    assertThat(get(ask().asReplicaRead().gather()).successes()).hasSize(DiskIndex.SHARDS);
    assertThat(get(ask().gather()).successes()).hasSize(DiskIndex.SHARDS);
    assertThat(
            IntStream.of(0, 1)
                .mapToObj(replica -> handles.get("a").replica(replica))
                .map(one -> one.ask(String.class, Query::new).withTimeout(FOR_EVER).gather())
                .flatMap(result -> get(result).failures().stream()))
        .hasSize(2)
        .allMatch(failure -> failure.contains("return timeout"));
    assertThat(folder("c").list()).isEqualTo(shards);

    Files.writeString(folder("c").file(shards.iterator().next()), "damaged");
    start("c");

    awaitTwoShardsOnEachDisk();
    assertThat(folder("c").list()).isEqualTo(shards);
    assertThat(downloads).hasValue(1);
  }

  @Test
  @DisplayName(
      "SA-43, SA-45: a node that returns late gets its shards back, and the others delete them")
  void aNodeReturnsLate() throws IOException {
    returnTimeout = Duration.ofMillis(1);
    startAll();
    mesh.leave(nodes.get("c"));
    awaitHealth(ShardHealth.COMPLETE);
    assertThat(folder("a").list()).hasSize(3);
    downloads.set(0);

    start("c");

    awaitTwoShardsOnEachDisk();
    assertThat(downloads).hasValue(0);
    assertThat(get(ask().gatherReplicas()))
        .map(ReplicaReply::reply)
        .hasSize(6)
        .hasOnlyElementsOfType(Reply.Value.class);
  }

  @Test
  void aMeshWithoutAClusterNeedsADirectoryForEachRank() throws IOException {
    ServiceSpec<Query> shared = DiskIndex.spec(folder("a"), this::download);
    ActorTestKit kit = ActorTestKit.create();
    try {
      assertThatThrownBy(() -> TestActorMesh.of(kit, shared))
          .isInstanceOf(IllegalArgumentException.class);
    } finally {
      kit.shutdownTestKit();
    }
  }

  @Test
  void theOptionsNeedAPreparationAndReplicas() throws IOException {
    ServiceSpec<Query> plain =
        ServiceSpec.of("index", "shard=3", Query.class, spawn -> Behaviors.empty());
    ShardFolder folder = folder("a");

    assertThatThrownBy(() -> plain.withLocalShards(folder)).hasMessageContaining("preparation");
    assertThatThrownBy(() -> plain.withReturnTimeout(FOR_EVER))
        .hasMessageContaining("withReplicas");
    for (Duration timeout : List.of(Duration.ofMillis(-1), FOR_EVER.plusMillis(1))) {
      assertThatThrownBy(() -> plain.withReplicas(2).withReturnTimeout(timeout))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }
}
