package io.rankmesh.internal.controlplane.core.service;

import io.rankmesh.internal.controlplane.core.state.HostPool;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The shards whose numbers of replicas have last changed in a cluster that was at rest. Such a
 * change may upset the balance a little, which is no reason to load any other shard again. So the
 * balance moves only these shards, until the nodes change, or a healthy replica of another shard
 * moves anyway.
 *
 * <p>It is not stored, so a takeover may cause an ordinary rebalance.
 */
final class Resizes {
  private final Set<ShardId> shards = new HashSet<>();
  private Set<HostNode> usableHosts = Set.of();

  private record ShardId(WorldId service, int number) {}

  /**
   * Brings the shards up to date. Call it before each round of planning.
   *
   * @param changed for each service, the shards whose numbers have just changed
   */
  void review(HostPool pool, Map<WorldState, RankSet> changed) {
    Set<HostNode> before = usableHosts;
    usableHosts =
        changed.keySet().stream()
            .flatMap(world -> ServiceMembers.of(world).hosts())
            .filter(host -> !pool.isGivingUpRanks(host) && !pool.isUnreachable(host.clusterNode()))
            .collect(Collectors.toSet());
    Set<ShardId> added = new HashSet<>();
    changed.forEach(
        (world, some) -> some.stream().forEach(shard -> added.add(new ShardId(world.id(), shard))));
    if (shards.isEmpty() && added.isEmpty()) {
      return;
    }
    // A fault does not end the restraint, because it would then make healthy shards load.
    Set<ShardId> busy =
        busy(changed.keySet(), shards.isEmpty() ? (_, _) -> true : ServiceMembers::isServing);
    if (!usableHosts.equals(before) || !shards.containsAll(busy)) {
      shards.clear();
    } else if (!added.isEmpty()) {
      shards.retainAll(busy(changed.keySet(), (_, _) -> true));
      shards.addAll(added);
    }
  }

  /** Ends the restraint, because a node has declared a service, or an update has made progress. */
  void clear() {
    usableHosts = Set.of();
  }

  /** Returns the shards of those selected replicas that load, or are about to move or stop. */
  private static Set<ShardId> busy(
      Set<WorldState> services, BiPredicate<ServiceMembers, ProcSlot> isSelected) {
    Set<ShardId> busy = new HashSet<>();
    for (WorldState world : services) {
      ServiceMembers members = ServiceMembers.of(world);
      RankSet delayed =
          RankSet.of(
              LastPlan.of(world).delayedMoves().stream()
                  .flatMapToInt(delay -> delay.ranks().stream()));
      Stream.of(
              world.goal().restarting().stream(),
              world.ranks().get(delayed).stream(),
              world.ranks().from(0).filter(members::isLoading))
          .flatMap(slots -> slots)
          .filter(slot -> isSelected.test(members, slot))
          .forEach(slot ->
              busy.add(new ShardId(world.id(), members.shards().layout().shardOf(slot.rank()))));
    }
    return busy;
  }

  RankSet of(WorldId service) {
    return RankSet.of(
        shards.stream().filter(shard -> shard.service.equals(service)).mapToInt(ShardId::number));
  }
}
