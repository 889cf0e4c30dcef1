package io.rankmesh.internal.controlplane.core.service.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.controlplane.core.service.model.Snapshot.Availability;
import io.rankmesh.internal.protocol.service.PerShard;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Repeated planning in random clusters, whose nodes, shards and services differ in size. */
class ConvergenceTest {
  private static final int SEEDS = 200;

  /** A cluster that gains four nodes one by one, and loses some. It must come to rest each time. */
  private static final class Life {
    final Fleet fleet = new Fleet();
    final Random random;
    final boolean hasZones;
    final int leastCapacity;
    final List<List<String>> journeys = new ArrayList<>();
    char nextNode = 'a';

    Life(int seed, int mostReplicas, int leastCapacity) {
      this.random = new Random(new SplittableRandom(seed).nextLong());
      this.hasZones = random.nextBoolean();
      this.leastCapacity = leastCapacity;
      for (int left = random.nextInt(1, 5); left > 0; left--) {
        addService(new WorldId("service" + left), random.nextInt(1, mostReplicas + 1));
      }
      for (int left = random.nextInt(4); left > 0; left--) {
        addNode();
      }
      for (String old : List.of("a", "b", "c", "d")) {
        addNode();
        fleet.converge();
        journeys.addAll(fleet.journeys.values());
        if (random.nextInt(3) == 0) {
          fleet.node(old).availability = Availability.LEAVING;
        }
      }
    }

    void addNode() {
      String node = String.valueOf(nextNode++);
      fleet.nodes(node, random.nextInt(leastCapacity, 10 * leastCapacity)).node(node).zone =
          Optional.of("zone" + random.nextInt(3)).filter(_ -> hasZones);
    }

    void addService(WorldId id, int replicas) {
      int shards = random.nextInt(1, 9);
      int largest = random.nextInt(1, 30);
      String shape = "replica=%s,shard=%s".formatted(replicas, shards);
      fleet.service(id, shape, /* rankBytes= */ random.nextInt(15), /* layout= */ "");
      if (random.nextBoolean()) {
        fleet.service(id).bytes = PerShard.of(shards, _ -> 1 + random.nextInt(largest));
      }
    }
  }

  private static int returnsOf(List<String> journey) {
    return journey.size() - Set.copyOf(journey).size();
  }

  @Test
  void ifNoMoveHasToWaitForAnotherNoRankReturnsToANode() {
    for (int seed = 0; seed < SEEDS; seed++) {
      Life life = new Life(seed, /* mostReplicas= */ 1, /* leastCapacity= */ 2_000);

      assertThat(life.journeys).as("seed %s", seed).allMatch(nodes -> returnsOf(nodes) == 0);
    }
  }

  /**
   * A plan has only the moves that can begin now. One that has had to wait for room, or for another
   * replica to leave, can turn out to be better than an earlier one.
   */
  @Test
  void withReplicasAndLittleRoomARankRarelyReturnsToANodeAndNeverTwice() {
    List<List<String>> moved = new ArrayList<>();
    for (int seed = 0; seed < SEEDS; seed++) {
      Life life = new Life(seed, /* mostReplicas= */ 3, /* leastCapacity= */ 20);

      assertThat(life.journeys).as("seed %s", seed).allMatch(nodes -> returnsOf(nodes) <= 1);
      life.journeys.stream().filter(nodes -> nodes.size() > 1).forEach(moved::add);
    }
    assertThat(moved).filteredOn(nodes -> returnsOf(nodes) > 0).hasSizeLessThan(moved.size() / 100);
  }
}
