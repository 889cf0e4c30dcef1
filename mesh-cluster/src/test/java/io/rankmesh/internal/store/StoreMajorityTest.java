package io.rankmesh.internal.store;

import static io.rankmesh.testing.Waiting.get;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.testing.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

/** Which nodes count for the majority of a read or write. */
class StoreMajorityTest {
  private static final WorldRecord TRAIN = Records.world("train", 2);
  private static final String BUCKET = Bucket.of(TRAIN.world()).id();

  @TempDir private Path directory;

  @Test
  @DisplayName("SA-19: a sole node confirms no write while its disk is full, and then continues")
  void aSoleNodeWaitsForItsDisk() throws IOException {
    try (StoreNodes nodes = start(1)) {
      Epoch epoch = get(nodes.store(0).takeOver()).epoch();
      fillDisk(0);
      CompletionStage<Done> save = waits(nodes, () -> nodes.store(0).save(epoch, List.of(TRAIN)));
      freeDisk(0);
      get(save);
    }
    try (StoreNodes nodes = start(1)) {
      assertThat(get(nodes.store(0).takeOver()).worlds()).containsExactly(TRAIN);
    }
  }

  @Test
  @DisplayName("SA-19: a write needs two of three disks, which need not include that of the writer")
  void aWriteNeedsAMajorityOfTheDisks() throws IOException {
    try (StoreNodes nodes = start(3)) {
      fillDisk(0);
      Epoch epoch = get(nodes.store(0).takeOver()).epoch();
      fillDisk(1);
      CompletionStage<Done> save = waits(nodes, () -> nodes.store(0).save(epoch, List.of(TRAIN)));
      freeDisk(1);
      get(save);

      for (int node : List.of(1, 2)) {
        assertThat(store(node).resolve(BUCKET)).content(ISO_8859_1).contains("train");
      }
      assertThat(get(nodes.store(1).takeOver()).worlds()).containsExactly(TRAIN);
    }
  }

  @Test
  @DisplayName("SA-19, SY-3: one of three nodes is no majority, even if it is the only member")
  void theMajorityDoesNotShrink() {
    try (StoreNodes nodes = new StoreNodes(1, node -> Map.of("mesh.control-plane-nodes", 3))) {
      Replicas replicas = nodes.replicas(0);
      CompletionStage<?> read = waits(nodes, () -> replicas.read(LeadershipTerm.NAME));
      nodes.add();
      get(read);

      nodes.removeOthers(0);
      waits(nodes, () -> replicas.write(Bucket.NAMES.get(0), Bucket.empty(), bucket -> bucket));
    }
  }

  @Test
  @Tag("slow")
  @DisplayName("SA-19: records of any size are saved, reach a new node, and survive a restart")
  void largeRecordsAreReplicated() {
    List<WorldRecord> large =
        Stream.concat(
                Stream.of(Records.world("a-job", 1000)),
                IntStream.range(0, 200).mapToObj(i -> Records.withJars("job-" + i, 300)))
            .map(WorldRecord.class::cast)
            .toList();
    try (StoreNodes nodes = start(2)) {
      Epoch epoch = get(nodes.store(0).takeOver()).epoch();
      get(nodes.store(0).save(epoch, large));
      Replicas latest = nodes.replicas(nodes.add());

      Waiting.until(
          "gossip to the new node",
          () -> get(latest.readHere(Bucket.of(TRAIN.world()))).isPresent());
      assertThat(get(nodes.store(2).takeOver()).worlds()).hasSameElementsAs(large);
    }
    try (StoreNodes nodes = start(2)) {
      assertThat(get(nodes.store(1).takeOver()).worlds()).hasSameElementsAs(large);
    }
  }

  /** Starts an operation of node 0, and returns when an attempt has failed. */
  private static <T> CompletionStage<T> waits(
      StoreNodes nodes, Supplier<CompletionStage<T>> operation) {
    CompletionStage<T> result =
        LoggingTestKit.warn("waiting until a majority")
            .withCheckExcess(false)
            .expect(nodes.replicas(0).system(), operation);
    assertThat(result.toCompletableFuture()).isNotDone();
    return result;
  }

  private StoreNodes start(int count) {
    return new StoreNodes(count, node -> Map.of("mesh.store.directory", store(node).toString()));
  }

  private Path store(int node) {
    return directory.resolve("store-" + node);
  }

  /** Makes the writes of a node fail. */
  private void fillDisk(int node) throws IOException {
    Files.createDirectory(store(node).resolve(BUCKET + ".tmp"));
  }

  private void freeDisk(int node) throws IOException {
    Files.delete(store(node).resolve(BUCKET + ".tmp"));
  }
}
