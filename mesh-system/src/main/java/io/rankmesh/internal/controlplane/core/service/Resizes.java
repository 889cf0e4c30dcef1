package io.rankmesh.internal.controlplane.core.service;

import io.rankmesh.internal.controlplane.core.state.HostPool;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The shards whose numbers of replicas have changed in a cluster that was at rest. Such a change
 * may upset the balance a little, which is no reason to load any other shard again. So the balance
 * moves only these shards, until the nodes change, or another shard moves anyway.
 *
 * <p>It is not stored, so a takeover may cause an ordinary rebalance.
 */
final class Resizes {
  private final Map<WorldId, BitSet> shards = new HashMap<>();
  private Set<HostNode> usableHosts = Set.of();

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
    if (!usableHosts.equals(before) || changed.keySet().stream().anyMatch(this::movesOtherShards)) {
      shards.clear();
    } else {
      shards.keySet().retainAll(changed.keySet().stream().map(WorldState::id).toList());
      changed.forEach((world, some) ->
          some.stream()
              .forEach(shard -> shards.computeIfAbsent(world.id(), _ -> new BitSet()).set(shard)));
    }
  }

  /** Ends the restraint, because a node has declared a service. */
  void clear() {
    usableHosts = Set.of();
  }

  private boolean movesOtherShards(WorldState world) {
    BitSet own = shards.getOrDefault(world.id(), new BitSet());
    return IntStream.concat(
            world.goal().restarting().stream().mapToInt(ProcSlot::rank),
            LastPlan.of(world).delayedMoves().stream()
                .flatMapToInt(delay -> delay.ranks().stream()))
        .anyMatch(rank -> !own.get(ServiceMembers.of(world).shards().layout().shardOf(rank)));
  }

  RankSet of(WorldId service) {
    return RankSet.of(shards.getOrDefault(service, new BitSet()).stream());
  }
}
