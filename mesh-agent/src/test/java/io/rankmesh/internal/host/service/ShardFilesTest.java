package io.rankmesh.internal.host.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.service.LocalShards;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The test runs the calls of the application itself, in the order that it wants. */
class ShardFilesTest {
  private static final Duration FOR_EVER = Duration.ofDays(1);
  private static final BooleanSupplier ALWAYS = () -> true;

  private final Set<Integer> disk = new HashSet<>(Set.of(0, 1));
  private final List<Integer> deletions = new ArrayList<>();
  private final Deque<Runnable> calls = new ArrayDeque<>();
  private boolean isDiskBroken;

  private ShardFiles start(Duration patience, Duration retry) {
    LocalShards shards =
        new LocalShards() {
          @Override
          public Set<Integer> list() throws IOException {
            failIfBroken();
            return Set.copyOf(disk);
          }

          @Override
          public void delete(int shard) throws IOException {
            deletions.add(shard);
            failIfBroken();
            disk.remove(shard);
          }
        };
    ShardFiles files =
        new ShardFiles(
            new WorldId("index"),
            3,
            shards,
            new ShardFiles.Times(patience, retry),
            calls::add,
            () -> {});
    files.start();
    return files;
  }

  private void failIfBroken() throws IOException {
    if (isDiskBroken) {
      throw new IOException("input/output error");
    }
  }

  private void runCalls() {
    while (!calls.isEmpty()) {
      calls.remove().run();
    }
  }

  @Test
  void onlyTheShardsOfTheServiceCount() {
    disk.addAll(Set.of(-1, 3));
    ShardFiles files = start(FOR_EVER, FOR_EVER);
    assertThat(files.shards()).isEmpty();

    runCalls();

    assertThat(files.shards()).contains(Set.of(0, 1));
  }

  @Test
  @DisplayName("HA-40: a node whose listing hangs counts as empty until that returns")
  void aListingHangs() {
    ShardFiles files = start(Duration.ZERO, FOR_EVER);

    Waiting.untilAsserted(() -> assertThat(files.shards()).contains(Set.of()));
    files.refresh();
    files.refresh();
    assertThat(calls).hasSize(1);

    runCalls();
    assertThat(files.shards()).contains(Set.of(0, 1));
  }

  @Test
  void aNodeWhoseListingFailsCountsAsEmpty() {
    isDiskBroken = true;
    ShardFiles files = start(FOR_EVER, FOR_EVER);

    runCalls();

    assertThat(files.shards()).contains(Set.of());
  }

  @Test
  void aChangeDuringAListingCausesAnother() {
    ShardFiles files = start(FOR_EVER, FOR_EVER);
    files.refresh();
    calls.remove().run();
    disk.add(2);

    runCalls();

    assertThat(files.shards()).contains(Set.of(0, 1, 2));
  }

  @Test
  void shardsAreDeletedOneAtATime() {
    ShardFiles files = start(FOR_EVER, FOR_EVER);
    runCalls();

    files.deleteAny(Stream.of(2, 0, 1), ALWAYS);
    files.deleteAny(Stream.of(1), ALWAYS);
    runCalls();

    assertThat(deletions).containsExactly(0);
    assertThat(files.shards()).contains(Set.of(1));
  }

  @Test
  void noShardIsDeletableDuringADeletion() {
    ShardFiles files = start(FOR_EVER, FOR_EVER);
    runCalls();

    files.deleteAny(Stream.of(0), ALWAYS);
    assertThat(files.deletable()).isEmpty();

    runCalls();
    assertThat(files.deletable()).containsExactly(1);
  }

  @Test
  @DisplayName("SA-45: a deletion that expires before its thread runs is left for a later plan")
  void aDeletionExpiresBeforeItsThreadRuns() {
    ShardFiles files = start(FOR_EVER, FOR_EVER);
    runCalls();
    AtomicBoolean isFresh = new AtomicBoolean(true);

    files.deleteAny(Stream.of(0), isFresh::get);
    isFresh.set(false);
    runCalls();

    assertThat(deletions).isEmpty();
    assertThat(files.deletable()).containsExactlyInAnyOrder(0, 1);
  }

  @Test
  void aFailedDeletionDoesNotHoldUpTheOthers() {
    ShardFiles files = start(FOR_EVER, FOR_EVER);
    runCalls();
    isDiskBroken = true;
    files.deleteAny(Stream.of(0, 1), ALWAYS);
    calls.remove().run();
    isDiskBroken = false;

    files.deleteAny(Stream.of(0, 1), ALWAYS);
    runCalls();

    assertThat(deletions).containsExactly(0, 1);
  }

  @Test
  void aFailedDeletionIsRepeated() {
    ShardFiles files = start(FOR_EVER, Duration.ZERO);
    runCalls();
    isDiskBroken = true;
    files.deleteAny(Stream.of(0), ALWAYS);
    calls.remove().run();
    isDiskBroken = false;

    Waiting.untilAsserted(() -> {
      files.deleteAny(Stream.of(0), ALWAYS);
      runCalls();
      assertThat(disk).containsExactly(1);
    });
  }
}
