package io.rankmesh.internal.controlplane.core.service.allocation;

import io.rankmesh.internal.controlplane.core.service.model.Cluster;
import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.NodeState;
import io.rankmesh.internal.controlplane.core.service.model.RolloutState;
import io.rankmesh.internal.controlplane.core.service.model.Room;
import io.rankmesh.internal.controlplane.core.service.model.Service;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.controlplane.core.service.model.Shard;
import io.rankmesh.internal.protocol.HostNode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Decides which files of shards a host should delete. Files are cheap to keep and expensive to get
 * back, so a host normally keeps them until all replicas serve elsewhere, and no rank is about to
 * move.
 *
 * <p>A load that fails may need their space, and all services of a node may share one disk. No
 * error tells that for certain, so any failure makes the node give up copies sooner: first those of
 * other shards, and then those of the failed shards themselves. A copy always stays while a rank is
 * planned on it, and unless its shard serves on another host.
 */
final class Cleanup {
  private final Map<Host, Set<Integer>> obsolete = new HashMap<>();

  /** Looks at a cluster whose plan is complete. */
  Cleanup(Cluster cluster) {
    cluster.hosts().filter(Cleanup::mayNeedSpace).map(Host::room).distinct().forEach(this::free);
    if (cluster.state() == RolloutState.STABLE || cluster.state() == RolloutState.MIXED) {
      cluster
          .hosts()
          .filter(host -> host.report().isReady() && !host.service().awaitsChange())
          .forEach(host -> delete(host, shard -> isCompleteWithout(host, shard)));
    }
  }

  /** Returns the obsolete shards of each host of a service. */
  Map<HostNode, Set<Integer>> of(Service service) {
    Map<HostNode, Set<Integer>> shards = new HashMap<>();
    for (Host host : service.hosts()) {
      Optional.ofNullable(obsolete.get(host)).ifPresent(own -> shards.put(host.id(), own));
    }
    return shards;
  }

  /**
   * While nodes join, only a rejected one frees space: a rebalance may soon need the others' files.
   */
  private static boolean mayNeedSpace(Host host) {
    boolean isJoining = host.service().cluster().snapshot().membership().isJoining();
    return host.state() == NodeState.REJECTED
        || (host.report().failed().isBackingOff() && !isJoining);
  }

  private void free(Room node) {
    boolean isForLostShard =
        node.hosts().stream()
            .flatMap(Host::failedRanks)
            .anyMatch(rank -> !rank.shard().isServing());
    for (Host host : node.hosts()) {
      delete(
          host,
          shard ->
              !host.hasFaultWith(shard)
                  && isSpare(host, shard)
                  && (isForLostShard || !isStruggling(shard)));
    }
    if (node.hosts().stream().noneMatch(obsolete::containsKey)) {
      node.hosts().forEach(host -> delete(host, shard -> isWorthRebuilding(host, shard)));
    }
  }

  private void delete(Host host, Predicate<Shard> isObsolete) {
    if (host.isUsable() && !host.service().mayLoseNode()) {
      host.storedShards()
          .filter(shard -> !host.isBlockedFor(shard) && isObsolete.test(shard))
          .forEach(shard ->
              obsolete.computeIfAbsent(host, first -> new TreeSet<>()).add(shard.number()));
    }
  }

  private static boolean isSpare(Host host, Shard shard) {
    return shard.replicas().stream().anyMatch(rank -> servesElsewhere(rank, host))
        && shard.replicas().stream()
            .noneMatch(rank -> rank.runsOn(host) || rank.isPlannedOn(host) || rank.awaitsNode());
  }

  /**
   * A replica that can't load elsewhere may yet need this copy. And if loads fail on several nodes,
   * the cause is more likely a database than a disk.
   */
  private static boolean isStruggling(Shard shard) {
    return shard.replicas().stream().anyMatch(rank -> rank.isPlaced() && !rank.isServing());
  }

  /**
   * Each deletion ends the host's backoff, so the next one follows only another failure. If the
   * shard serves on no host of this version, the release may be broken, and its rollback needs the
   * files.
   */
  private static boolean isWorthRebuilding(Host host, Shard shard) {
    return host.report().failed().isBackingOff()
        && isCompleteWithout(host, shard)
        && shard.servesOnVersionOf(host);
  }

  private static boolean isCompleteWithout(Host host, Shard shard) {
    return shard.replicas().stream().allMatch(rank -> servesElsewhere(rank, host));
  }

  private static boolean servesElsewhere(ServiceRank rank, Host host) {
    return !rank.runsOn(host) && rank.servesAtRest() && rank.host().report().hasSettledMembers();
  }
}
