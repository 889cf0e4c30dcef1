package io.rankmesh.internal.store;

import static io.rankmesh.testing.Waiting.get;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.Done;
import akka.actor.Address;
import akka.actor.CoordinatedShutdown;
import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.cluster.Cluster;
import io.rankmesh.internal.controlplane.WorldStore.StoredState;
import io.rankmesh.internal.controlplane.WorldStore.Superseded;
import io.rankmesh.internal.downing.DowningAdapter;
import io.rankmesh.internal.launch.ArteryTermination;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store with real clusters and disks. The tests of its protocol are in {@code core}. */
class DistributedWorldStoreTest {
  private static final WorldRecord TRAIN = Records.world("train", 2);
  private static final String BUCKET_OF_TRAIN = "mesh-worlds-8";

  /** Without a downing provider, and without the rest of the mesh. */
  private static final Map<String, ?> IN_APPLICATION =
      Map.of(
          "akka.cluster.downing-provider-class",
          "",
          "akka.actor.typed.library-extensions",
          List.of(ArteryTermination.class.getName()),
          "akka.coordinated-shutdown.phases.cluster-sharding-shutdown-region.timeout",
          "1h");

  @TempDir private Path directory;

  @Test
  @DisplayName("SA-19: a sole node confirms no write while its disk is full, and keeps its worlds")
  void aSoleNodeWaitsForItsDisk() throws IOException {
    StoredState first;
    try (StoreNodes nodes = start(1)) {
      first = get(nodes.store(0).takeOver());
      fillDisk(0);
      CompletionStage<Done> save =
          waits(nodes, () -> nodes.store(0).save(first.epoch(), List.of(TRAIN)));
      freeDisk(0);
      get(save);
    }
    try (StoreNodes nodes = start(1)) {
      StoredState second = get(nodes.store(0).takeOver());

      assertThat(second.worlds()).containsExactly(TRAIN);
      assertThat(second.executionId()).isEqualTo(first.executionId());
      assertThatThrownBy(() -> get(nodes.store(0).save(first.epoch(), List.of(TRAIN))))
          .isInstanceOf(Superseded.class);
    }
  }

  @Test
  @DisplayName("SA-19: a write needs two of three disks, which need not include that of the writer")
  void aWriteNeedsAMajorityOfTheDisks() throws IOException {
    try (StoreNodes nodes = start(3)) {
      Epoch epoch = get(nodes.store(0).takeOver()).epoch();
      for (int node = 0; node < 3; node++) {
        awaitFirstWrite(node);
      }
      fillDisk(0);
      fillDisk(1);
      CompletionStage<Done> save = waits(nodes, () -> nodes.store(0).save(epoch, List.of(TRAIN)));
      freeDisk(1);
      get(save);

      for (int node : List.of(1, 2)) {
        assertThat(store(node).resolve(BUCKET_OF_TRAIN)).content(ISO_8859_1).contains("train");
      }
      // The leader on node 0 still runs and may outbid an attempt, which a control plane repeats.
      Waiting.untilAsserted(() -> {
        StoredState state = get(nodes.store(1).takeOver().exceptionally(superseded -> null));
        assertThat(state).isNotNull().extracting(StoredState::worlds).isEqualTo(List.of(TRAIN));
      });
    }
  }

  @Test
  @DisplayName("SA-19, SY-3: one of three nodes is no majority, even if it is the only member")
  void theMajorityDoesNotShrink() {
    try (StoreNodes nodes = new StoreNodes(1, node -> onDisk(node, 3))) {
      CompletionStage<StoredState> takeover = waits(nodes, nodes.store(0)::takeOver);
      nodes.add();
      nodes.add();
      Epoch epoch = get(takeover).epoch();

      nodes.removeOthers(0);
      waits(nodes, () -> nodes.store(0).save(epoch, List.of(TRAIN)));
    }
  }

  @Test
  @DisplayName(
      "SA-19: a node of another mesh that joins a sole node is refused, and names its store")
  void aSoleNodeKeepsItsMesh() {
    try (StoreNodes other = new StoreNodes(1, node -> onDisk(1, 1))) {
      get(other.store(0).takeOver());
    }
    try (StoreNodes nodes = start(1)) {
      Epoch epoch = get(nodes.store(0).takeOver()).epoch();

      nodes.add();

      assertThat(get(nodes.refusal)).startsWith("its store " + store(1) + " belongs to mesh ");
      nodes.removeOthers(0);
      get(nodes.store(0).save(epoch, List.of(TRAIN)));
    }
  }

  @Test
  @DisplayName("the record of a terminated world is kept for an hour, and others for ever")
  void onlyOldTombstonesAreForgotten() {
    WorldRecord recent = Records.ended("recent", Instant.now().minus(Duration.ofMinutes(50)));
    WorldRecord old = Records.ended("old", Instant.now().minus(Duration.ofMinutes(70)));
    try (StoreNodes nodes = new StoreNodes(1, node -> Map.of())) {
      Epoch epoch = get(nodes.store(0).takeOver()).epoch();

      get(nodes.store(0).save(epoch, List.of(TRAIN, recent, old)));

      assertThat(get(nodes.store(0).takeOver()).worlds()).containsExactlyInAnyOrder(TRAIN, recent);
    }
  }

  @Test
  @Tag("slow")
  @DisplayName(
      "SA-19, SA-30: records of any size survive a restart, and reach a newcomer before the last old node leaves")
  void largeRecordsAreReplicated() {
    List<WorldRecord> large =
        Stream.concat(
                Stream.of(Records.world("a-job", 1000)),
                IntStream.range(0, 200).mapToObj(i -> Records.withJars("job-" + i, 300)))
            .map(WorldRecord.class::cast)
            .toList();
    try (StoreNodes nodes = start(1)) {
      Epoch epoch = get(nodes.store(0).takeOver()).epoch();
      get(nodes.store(0).save(epoch, large));
    }
    try (StoreNodes nodes = start(1)) {
      assertThat(get(nodes.store(0).takeOver()).worlds()).hasSameElementsAs(large);
    }
    try (StoreNodes nodes = new StoreNodes(1, node -> IN_APPLICATION)) {
      get(nodes.store(0).save(get(nodes.store(0).takeOver()).epoch(), large));
      nodes.add();

      // At once, so that the first node has yet to send its state.
      get(CoordinatedShutdown.get(nodes.system(0)).runAll(CoordinatedShutdown.jvmExitReason()));

      assertThat(get(nodes.store(1).takeOver()).worlds()).hasSameElementsAs(large);
    }
  }

  @Test
  @DisplayName(
      "SA-30: in an application, the log names a silent member, whose removal ends the wait")
  void aWriteWaitsForASilentMember() {
    try (StoreNodes nodes = new StoreNodes(2, node -> IN_APPLICATION)) {
      Epoch epoch = get(nodes.store(0).takeOver()).epoch();
      Address silent = nodes.system(1).address();
      nodes.system(1).terminate();
      get(nodes.system(1).getWhenTerminated());

      CompletionStage<Done> save =
          LoggingTestKit.warn("waiting for [" + silent + "]")
              .withCheckExcess(false)
              .expect(nodes.system(0), () -> nodes.store(0).save(epoch, List.of(TRAIN)));
      assertThat(save.toCompletableFuture()).isNotDone();

      Cluster.get(nodes.system(0)).down(silent);
      get(save);
    }
  }

  @Test
  @DisplayName("SY-3: in an application, a takeover waits for the margin of a downed predecessor")
  void aTakeoverWaitsForTheMargin() {
    Duration margin = Duration.ofSeconds(3);
    Map<String, Object> settings = new HashMap<>(IN_APPLICATION);
    settings.put("akka.cluster.down-removal-margin", margin);
    settings.put("akka.cluster.failure-detector.acceptable-heartbeat-pause", "300ms");
    try (StoreNodes nodes = new StoreNodes(2, node -> settings)) {
      get(nodes.store(0).takeOver());
      Waiting.until("the agent", () -> DowningAdapter.membersSeenBy(nodes.system(1)) == 2);
      long startNs = System.nanoTime();

      Cluster.get(nodes.system(1)).down(nodes.system(0).address());
      Waiting.until("the downing", () -> DowningAdapter.membersSeenBy(nodes.system(1)) == 1);
      get(nodes.store(1).takeOver());

      assertThat(Duration.ofNanos(System.nanoTime() - startNs)).isGreaterThan(margin);
    }
  }

  /** Starts an operation of node 0, and returns when an attempt has failed. */
  private static <T> CompletionStage<T> waits(
      StoreNodes nodes, Supplier<CompletionStage<T>> operation) {
    CompletionStage<T> result =
        LoggingTestKit.warn("waiting until a majority")
            .withCheckExcess(false)
            .expect(nodes.system(0), operation);
    assertThat(result.toCompletableFuture()).isNotDone();
    return result;
  }

  private void awaitFirstWrite(int node) {
    Path complete = store(node).resolve("complete");
    Waiting.until("the first write of node " + node, () -> Files.exists(complete));
  }

  private StoreNodes start(int count) {
    return new StoreNodes(count, node -> onDisk(node, count));
  }

  private Map<String, ?> onDisk(int node, int size) {
    return Map.of("mesh.store.directory", store(node).toString(), "mesh.control-plane-nodes", size);
  }

  private Path store(int node) {
    return directory.resolve("store-" + node);
  }

  /** Makes the writes of a node fail. */
  private void fillDisk(int node) throws IOException {
    Files.createDirectory(store(node).resolve(BUCKET_OF_TRAIN + ".tmp"));
  }

  private void freeDisk(int node) throws IOException {
    Files.delete(store(node).resolve(BUCKET_OF_TRAIN + ".tmp"));
  }
}
