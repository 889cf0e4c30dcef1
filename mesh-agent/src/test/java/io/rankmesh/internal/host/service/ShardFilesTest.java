package io.rankmesh.internal.host.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.service.LocalShards;
import io.rankmesh.testing.Waiting;
import io.rankmesh.topology.WorldId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The test runs the calls of the application itself, in the order that it wants. */
class ShardFilesTest {
  private static final BooleanSupplier ALWAYS = () -> true;

  private final Set<Integer> disk = new HashSet<>(Set.of(0, 1));
  private final List<Integer> deletions = new CopyOnWriteArrayList<>();
  private final Map<Integer, CompletableFuture<String>> gates = new ConcurrentHashMap<>();
  private final Deque<Runnable> calls = new ArrayDeque<>();
  private final ManualAlarms alarms = new ManualAlarms();
  private boolean isDiskBroken;

  private ShardFiles start() {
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
            Optional.ofNullable(gates.get(shard)).ifPresent(Waiting::get);
            failIfBroken();
            disk.remove(shard);
          }
        };
    WorldId index = new WorldId("index");
    Preparations loads =
        new Preparations(
            /* maxRunning= */ 1,
            /* capacityBytes= */ 0,
            /* workTimeout= */ Duration.ZERO,
            getClass().getClassLoader());
    ShardFiles files =
        new ShardFiles(
            index, /* shardCount= */ 3, shards, loads.locks(index), calls::add, alarms, () -> {});
    files.refresh();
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
    ShardFiles files = start();
    assertThat(shardsOf(files)).isEmpty();

    runCalls();

    assertThat(shardsOf(files)).contains(Set.of(0, 1));
  }

  @Test
  @DisplayName("HA-40: a node whose listing hangs counts as empty until that returns")
  void aListingHangs() {
    ShardFiles files = start();

    alarms.pass(ShardFiles.FIRST_LISTING);
    assertThat(shardsOf(files)).contains(Set.of());
    files.refresh();
    files.refresh();
    assertThat(calls).hasSize(1);

    runCalls();
    assertThat(shardsOf(files)).contains(Set.of(0, 1));
  }

  @Test
  void aNodeWhoseListingFailsCountsAsEmpty() {
    isDiskBroken = true;
    ShardFiles files = start();

    runCalls();

    assertThat(shardsOf(files)).contains(Set.of());
  }

  @Test
  void aChangeDuringAListingCausesAnother() {
    ShardFiles files = start();
    files.refresh();
    calls.remove().run();
    disk.add(2);

    runCalls();

    assertThat(shardsOf(files)).contains(Set.of(0, 1, 2));
  }

  @Test
  void shardsAreDeletedOneAtATime() {
    ShardFiles files = start();
    runCalls();

    files.deleteAny(Stream.of(2, 0, 1), ALWAYS);
    files.deleteAny(Stream.of(1), ALWAYS);
    runCalls();

    assertThat(deletions).containsExactly(0);
    assertThat(shardsOf(files)).contains(Set.of(1));
  }

  @Test
  void noShardIsDeletableDuringADeletion() {
    ShardFiles files = start();
    runCalls();

    files.deleteAny(Stream.of(0), ALWAYS);
    assertThat(files.deletable()).isEmpty();

    runCalls();
    assertThat(files.deletable()).containsExactly(1);
  }

  @Test
  @DisplayName("SA-45: a deletion that expires before its thread runs is left for a later plan")
  void aDeletionExpiresBeforeItsThreadRuns() {
    ShardFiles files = start();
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
    ShardFiles files = start();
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
    ShardFiles files = start();
    runCalls();
    isDiskBroken = true;
    files.deleteAny(Stream.of(0), ALWAYS);
    calls.remove().run();
    isDiskBroken = false;

    alarms.pass(ShardFiles.RETRY);
    files.deleteAny(Stream.of(0), ALWAYS);
    runCalls();

    assertThat(disk).containsExactly(1);
  }

  @Test
  void aShardThatWasLoadedAgainCanBeDeletedAgainAtOnce() {
    ShardFiles files = start();
    runCalls();
    files.deleteAny(Stream.of(0), ALWAYS);
    runCalls();

    disk.add(0);
    files.onLoaded(0);
    files.refresh();
    runCalls();

    assertThat(files.deletable()).contains(0);
  }

  @Test
  @DisplayName("HA-43: a deletion that hangs holds up the others only until it is overdue")
  void aDeletionHangs() {
    ShardFiles files = start();
    runCalls();
    CompletableFuture<String> gate = new CompletableFuture<>();
    gates.put(0, gate);
    files.deleteAny(Stream.of(0), ALWAYS);
    CompletableFuture<?> hanging =
        CompletableFuture.runAsync(calls.remove(), Background.OWN_THREAD);
    Waiting.until("the deletion", () -> !deletions.isEmpty());

    alarms.pass(Watchdog.SHORT_CALL);
    assertThat(files.blocked()).containsExactly(0);
    disk.remove(0);
    files.deleteAny(Stream.of(0, 1), ALWAYS);
    runCalls();
    assertThat(deletions).containsExactly(0, 1);
    assertThat(shardsOf(files)).as("before the space is free").contains(Set.of(0));

    gate.complete("");
    Waiting.get(hanging);
    runCalls();
    assertThat(files.blocked()).isEmpty();
    assertThat(files.view()).contains(new ShardFiles.View(Set.of(), /* freed= */ 2));
  }

  @Test
  @DisplayName("HA-43: while a listing hangs, the list follows the node's loads and deletions")
  void aLaterListingHangs() {
    ShardFiles files = start();
    runCalls();
    files.refresh();
    calls.remove();
    files.onLoaded(2);

    alarms.pass(Watchdog.SHORT_CALL);
    assertThat(shardsOf(files)).contains(Set.of(0, 1, 2));
    files.deleteAny(Stream.of(0), ALWAYS);
    runCalls();

    assertThat(files.view()).contains(new ShardFiles.View(Set.of(1, 2), /* freed= */ 1));
  }

  @Test
  @DisplayName("HA-43: a listing that hangs is repeated, on a limited number of threads")
  void aHangingListingIsRepeated() {
    ShardFiles files = start();

    alarms.pass(Duration.ofDays(1));
    assertThat(calls).hasSize(ShardFiles.MAX_LISTINGS);
    calls.removeLast().run();
    assertThat(shardsOf(files)).contains(Set.of(0, 1));

    disk.clear();
    runCalls();
    assertThat(shardsOf(files)).as("after older listings").contains(Set.of(0, 1));
  }

  @Test
  void aShardThatVanishesWithoutADeletionFreesNoSpace() {
    ShardFiles files = start();
    runCalls();

    disk.remove(0);
    files.refresh();
    runCalls();

    assertThat(files.view()).contains(new ShardFiles.View(Set.of(1), /* freed= */ 0));
  }

  private static Optional<Set<Integer>> shardsOf(ShardFiles files) {
    return files.view().map(ShardFiles.View::shards);
  }
}
