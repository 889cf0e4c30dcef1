package io.rankmesh.internal.controlplane.core.service.allocation;

import static io.rankmesh.internal.controlplane.core.service.allocation.Fleet.INDEX;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.Availability;
import io.rankmesh.internal.controlplane.core.service.rules.Purpose;
import io.rankmesh.internal.protocol.service.PerShard;
import io.rankmesh.internal.protocol.service.ServiceReport.FailedStarts;
import io.rankmesh.service.WaitReason;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The choices of the allocator. See {@link Fleet} for the notation. */
class AllocatorTest {
  private static final WorldId WORDS = new WorldId("words");

  private final Fleet fleet = new Fleet();

  private String targets() {
    return fleet.plan().placed().values().stream()
        .map(place -> place.host().node())
        .collect(Collectors.joining());
  }

  @Test
  @DisplayName("SA-32: a move that a rule no longer allows is cancelled")
  void aMoveIsCheckedAgain() {
    fleet.nodes("ab", 10).index("part=1", 10, "a").moving(0, "b");
    assertThat(fleet.plan().cancelled()).isEmpty();

    fleet.node("b").availability = Availability.UNREACHABLE;
    assertThat(fleet.plan().cancelled())
        .containsExactly(Map.entry(0, new Ruling.Wait(WaitReason.HOST_UNREACHABLE)));
  }

  @Test
  void aMoveToAHostThatIsSilentSinceATakeoverIsCancelled() {
    fleet.nodes("ab", 0).index("part=1", 0, "a").moving(0, "b").node("b").hasReported = false;

    assertThat(fleet.plan().cancelled()).containsOnlyKeys(0);
  }

  @Test
  @DisplayName("SA-41: a shard that is down goes to a node that has finished a load")
  void aLostShardGoesToAProvenNode() {
    fleet.nodes("abg", 0).index("replica=2,shard=3", 0, "a?ab??").isJoining = true;
    fleet.node("g").isProven = false;

    assertThat(targets()).isEqualTo("bag");
  }

  @Test
  @DisplayName("SA-42: leaving ranks go to the version that has started last, also in a rollback")
  void aRollbackIsAnUpdateLikeAnyOther() {
    fleet.nodes("abcr", 0).index("part=6", 0, "aabbrr").isJoining = true;
    List.of("a", "b", "c").forEach(node -> fleet.node(node).version = "2");
    fleet.node("a").availability = Availability.LEAVING;

    assertThat(targets()).as("one beyond the share of r, and then the idle node").isEqualTo("rc");
  }

  @Test
  @DisplayName("SA-38: if the only free place is beside the other replica, a third rank makes way")
  void aRankMakesWay() {
    fleet.nodes("abc", 2).index("replica=2,shard=3", 1, "aacbb?");

    assertThat(fleet.converge()).isEqualTo(2);
    assertThat(fleet.layout(INDEX)).doesNotContain("-");
  }

  @Test
  void balancingTakesADetourIfZonesForbidTheDirectMove() {
    fleet.nodes("abcd", 0).index("replica=2,shard=4", 0, "aaabdddc");
    Map.of("a", "1", "b", "2", "c", "3", "d", "2")
        .forEach((node, zone) -> fleet.node(node).zone = Optional.of(zone));

    fleet.converge();

    assertThat(fleet.layout(INDEX).chars().sorted().mapToObj(Character::toString))
        .containsExactly("aabbccdd".split(""));
  }

  /** A random cluster in which some ranks already run. */
  private record Case(int shards, int replicas, long[] capacities) {
    static Case random(Random random) {
      return new Case(
          1 + random.nextInt(5),
          1 + random.nextInt(3),
          random.longs(1 + random.nextInt(5), 1, 5).toArray());
    }

    Fleet fleet(Random random) {
      Fleet fleet = new Fleet();
      for (int node = 0; node < capacities.length; node++) {
        fleet.nodes(name(node), capacities[node]).node(name(node)).zone =
            Optional.of("z" + random.nextInt(3));
      }
      long[] free = capacities.clone();
      StringBuilder layout = new StringBuilder();
      for (int rank = 0; rank < shards * replicas; rank++) {
        int node = random.nextInt(capacities.length);
        boolean fits =
            free[node] > 0
                && !nodesOf(rank % shards, layout.toString()).contains(name(node))
                && random.nextInt(4) > 0;
        free[node] -= fits ? 1 : 0;
        layout.append(fits ? name(node) : "?");
      }
      return fleet.index("replica=%s,shard=%s".formatted(replicas, shards), 1, layout.toString());
    }

    String nodesOf(int shard, String layout) {
      return IntStream.iterate(shard, rank -> rank < layout.length(), rank -> rank + shards)
          .mapToObj(rank -> layout.substring(rank, rank + 1))
          .collect(Collectors.joining());
    }

    static String name(int node) {
      return Character.toString('a' + node);
    }

    /** Tries all sets of nodes for each shard, and returns the best {@link #score}. */
    long bestScore(int shard, long[] free, Map<String, Long> known) {
      String key = shard + Arrays.toString(free);
      if (shard < shards && !known.containsKey(key)) {
        long best = 0;
        for (int set = 0; set < 1 << free.length; set++) {
          long[] left = free.clone();
          BitSet.valueOf(new long[] {set}).stream().forEach(node -> left[node]--);
          if (Integer.bitCount(set) <= replicas
              && Arrays.stream(left).allMatch(room -> room >= 0)) {
            best = Math.max(best, score(Integer.bitCount(set)) + bestScore(shard + 1, left, known));
          }
        }
        known.put(key, best);
      }
      return known.getOrDefault(key, 0L);
    }

    /** A first replica is worth more than all second ones, and so on. */
    static long score(long replicas) {
      return List.of(0, 100, 110, 111).get((int) replicas);
    }
  }

  @Test
  @DisplayName("SA-38: it places as many first, second and third replicas as a brute-force search")
  void agreesWithBruteForce() {
    for (int seed = 0; seed < 3_000; seed++) {
      Random random = new Random(seed);
      Case each = Case.random(random);
      Fleet sample = each.fleet(random);

      sample.converge();

      String layout = sample.layout(INDEX);
      long score = 0;
      for (int shard = 0; shard < each.shards; shard++) {
        String nodes = each.nodesOf(shard, layout).replace("-", "");
        assertThat(nodes.split("")).as("seed %s", seed).doesNotHaveDuplicates();
        score += Case.score(nodes.length());
      }
      assertThat(score)
          .as("seed %s: %s", seed, layout)
          .isEqualTo(each.bestScore(0, each.capacities, new HashMap<>()));
    }
  }

  @Test
  @DisplayName("SA-38: a new cluster fits ranks of two sizes almost whenever that is possible")
  void fitsTwoSizes() {
    List<String> missed = new ArrayList<>();
    for (int seed = 0; seed < 3_000; seed++) {
      Random random = new Random(seed);
      long[] capacities = random.longs(1 + random.nextInt(4), 2, 10).toArray();
      int large = 1 + random.nextInt(4);
      int small = 1 + random.nextInt(6);
      Fleet sample = new Fleet();
      IntStream.range(0, capacities.length)
          .forEach(node -> sample.nodes(Case.name(node), capacities[node]));
      sample.index("part=" + small, 2, "").service(WORDS, "part=" + large, 3, "");

      sample.converge();

      boolean isComplete = !(sample.layout(INDEX) + sample.layout(WORDS)).contains("-");
      if (isComplete != fits(large, small, capacities, 0)) {
        missed.add(
            "%s large and %s small in %s".formatted(large, small, Arrays.toString(capacities)));
      }
    }
    assertThat(missed).as("bin packing has no quick exact solution").hasSizeLessThanOrEqualTo(1);
  }

  private static boolean fits(long large, long small, long[] capacities, int node) {
    if (node == capacities.length) {
      return large <= 0 && small <= 0;
    }
    return LongStream.rangeClosed(0, capacities[node] / 3)
        .anyMatch(here ->
            fits(large - here, small - (capacities[node] - 3 * here) / 2, capacities, node + 1));
  }

  @Test
  @DisplayName("SA-38: a replica that a rule refuses does not take the priority of the only other")
  void theOnlyReplicaGetsRoomAlthoughTheOtherIsRefused() {
    fleet
        .nodes("abcd", 40)
        .index("replica=2,shard=6", 10, "ddaabb----d-")
        .service(new WorldId("words"), "replica=2,shard=12", 5, "bbbbccccccccdd----------");
    fleet.node("a").availability = Availability.LEAVING;
    fleet.node("d").version = "2";
    fleet.isJoining = true;

    assertThat(fleet.converge()).isEqualTo(2);
  }

  @Test
  @DisplayName("SA-39: a cluster that is filled to the last rank still separates all replicas")
  void theLastFreeRoomIsNotInOneZone() {
    Fleet fleet = new Fleet().nodes("abcdef", 1).index("replica=2,shard=3", 1, "");
    "abcdef"
        .chars()
        .forEach(name -> fleet.node("" + (char) name).zone = Optional.of("" + name % 3));

    Map<Integer, Plan.Place> hosts = fleet.plan().placed();

    assertThat(
            IntStream.range(0, 6)
                .mapToObj(
                    rank -> List.of(rank % 3, fleet.node(hosts.get(rank).host().node()).zone)))
        .doesNotHaveDuplicates();
  }

  private Map<Integer, String> phases() {
    Map<Integer, String> phases = new HashMap<>();
    fleet
        .plan()
        .placed()
        .forEach((rank, place) -> phases.put(rank, place.phase() + " " + place.host().node()));
    return phases;
  }

  private static FailedStarts haveFailed(Integer... ranks) {
    return new FailedStarts(
        Set.of(ranks), "broken", /* hasCausedOutage= */ false, /* isBackingOff= */ false);
  }

  @Test
  void aPlanNamesThePhaseOfEachMove() {
    fleet.nodes("abcd", 0).index("part=6", 0, "aaaab?").node("b").failing = Set.of(4);

    assertThat(phases())
        .containsOnly(
            Map.entry(5, "PLACE c"),
            Map.entry(4, "RESCUE d"),
            Map.entry(0, "BALANCE b"),
            Map.entry(1, "BALANCE b"));
  }

  @Test
  @DisplayName("SA-34: no phase undoes a trial, even if the zones would gain")
  void zonesDoNotUndoTrials() {
    fleet.nodes("abxy", 0).index("replica=2,shard=2", 0, "aabb");
    Map.of("a", "1", "b", "2", "x", "2", "y", "1")
        .forEach((node, zone) -> fleet.node(node).zone = Optional.of(zone));
    List.of("x", "y").forEach(node -> fleet.node(node).isReady = false);
    fleet.node("x").failed = haveFailed(0);
    fleet.node("y").failed = haveFailed(3);

    assertThat(phases()).containsOnly(Map.entry(0, "TRIAL x"), Map.entry(3, "TRIAL y"));
  }

  @Test
  @DisplayName(
      "SA-47: a ready node with failed starts is tested with one rank, which has failed there")
  void aSuspectNodeGetsOneRank() {
    fleet.nodes("abc", 0).index("part=8", 0, "aaaabbbb").node("c").failed = haveFailed(6);
    assertThat(phases()).containsOnly(Map.entry(6, "PROBE c"));

    fleet.moving(6, "c");
    assertThat(phases()).isEmpty();
  }

  @Test
  @DisplayName("SA-47: a rank that waits behind a stuck close goes elsewhere, and no other moves")
  void aBlockedRankMoves() {
    fleet.nodes("ab", 0).index("part=4", 0, "aabb");
    fleet.node("a").queued = Set.of(0);
    fleet.node("a").closing = Set.of(0);
    fleet.node("a").blocked = Set.of(0);
    assertThat(phases()).containsOnly(Map.entry(0, "PLACE b"));

    fleet.index("part=4", 0, "babb").node("a").queued = Set.of();
    assertThat(phases()).isEmpty();
  }

  @Test
  @DisplayName("SA-47: a move that makes room for a blocked rank is not cancelled by the next plan")
  void aBlockedRankSwapsHosts() {
    fleet.nodes("a", 2).nodes("b", 1).index("part=2", 1, "ab");
    fleet.node("a").queued = Set.of(0);
    fleet.node("a").closing = Set.of(0);
    fleet.node("a").blocked = Set.of(0);
    assertThat(phases()).containsOnly(Map.entry(1, "PLACE a"));

    assertThat(fleet.moving(1, "a").plan().cancelled()).isEmpty();
  }

  @Test
  @DisplayName("SA-47: a rank that waits for the memory of a stuck close goes elsewhere")
  void aRankDoesNotWaitForLostMemory() {
    fleet.nodes("a", 1).nodes("b", 2).index("part=2", 1, "ba");
    fleet.node("a").queued = Set.of(1);
    fleet.node("a").closing = Set.of(0);
    assertThat(phases()).isEmpty();

    fleet.node("a").blocked = Set.of(0);
    assertThat(phases()).containsOnly(Map.entry(1, "PLACE b"));
  }

  @Test
  @DisplayName("SA-47: the room that a broken rank has left attracts no healthy one")
  void aBrokenRankKeepsItsRoom() {
    fleet.nodes("abcd", 1).index("replica=2,shard=2", 1, "acb-");
    Map.of("a", "1", "b", "1", "c", "2", "d", "2")
        .forEach((node, zone) -> fleet.node(node).zone = Optional.of(zone));
    fleet.node("c").failing = Set.of(1);
    List.of("c", "d").forEach(node -> fleet.node(node).failed = haveFailed(1));

    assertThat(fleet.ruling(0, "d", Purpose.BALANCE)).isInstanceOf(Ruling.Declined.class);
    assertThat(fleet.ruling(0, "d", Purpose.PROBE)).isInstanceOf(Ruling.Declined.class);
  }

  @Test
  @DisplayName("SA-47: the second replica of a broken shard makes no healthy rank give way")
  void aBrokenShardDisplacesNothing() {
    fleet.nodes("abc", 2).index("replica=2,shard=3", 1, "aacbb?");
    fleet.node("c").failing = Set.of(2);
    fleet.node("c").failed = haveFailed(2);

    assertThat(phases()).isEmpty();
  }

  @Test
  void aNodeWithoutReplicasDoesNotHideWhyTheOthersRefuseAReplica() {
    fleet.nodes("ab", /* capacity= */ 0).index("replica=2,shard=1", /* rankBytes= */ 0, "b?");
    fleet.node("a").declaresReplicas = false;

    assertThat(fleet.plan().obstacles().get(1).reason()).isEqualTo(WaitReason.REPLICA_ON_HOST);
  }

  @Test
  void aShardKeepsItsLastServingReplicaWhileThatHasNotRejoinedAfterATakeover() {
    fleet.nodes("abx", /* capacity= */ 0).index("replica=2,shard=1", /* rankBytes= */ 0, "ab");
    fleet.service(Fleet.INDEX).replicas = Optional.of(PerShard.all(1));
    fleet.node("x").declaresReplicas = false;
    fleet.node("a").failing = Set.of(0);
    fleet
        .service(Fleet.INDEX)
        .ranks
        .put(
            1,
            new Snapshot.RankInfo(
                Snapshot.ProcState.STARTING,
                Optional.of(fleet.node("b").id),
                /* target= */ Optional.empty(),
                /* isRequested= */ false,
                Snapshot.RescueInfo.NONE));

    assertThat(fleet.plan().retired()).isEmpty();
  }

  @Test
  void aNewRankWaitsOnAnOverfullNodeEvenIfAnEarlierServiceHoldsItsMemory() {
    fleet
        .nodes("ab", /* capacity= */ 2)
        .index("part=3", /* rankBytes= */ 1, "aa-")
        .moving(/* rank= */ 1, "b");
    fleet.node("a").closing = Set.of(2);

    assertThat(fleet.ruling(/* rank= */ 2, "a"))
        .isEqualTo(new Ruling.Wait(WaitReason.FREEING_ROOM));
  }
}
