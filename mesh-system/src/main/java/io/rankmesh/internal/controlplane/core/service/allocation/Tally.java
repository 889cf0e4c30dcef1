package io.rankmesh.internal.controlplane.core.service.allocation;

import io.rankmesh.internal.controlplane.core.service.model.Cluster;
import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Room;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.controlplane.core.service.model.Shard;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Counts the ranks of hosts for the balance, in such a way that a fault unbalances nothing.
 *
 * <p>A rank that {@linkplain ServiceRank#isInDoubt is in doubt} may go from host to host, and may
 * end on any of them. So a host gives up a rank only by the count without such ranks, and receives
 * one only by the count with all that it may come to have. A move that is a gain by these counts is
 * one wherever the doubtful ranks go.
 *
 * <p>A host may also come to have a shard that is blocked there, and one that is leaving its files
 * there: when that replica has left, another one could fill the gap without a load from scratch.
 */
final class Tally {
  private final Map<Host, Margin> hosts = new HashMap<>();
  private final Map<Room, Margin> rooms = new HashMap<>();

  /** How far the true count may be from the planned one. */
  private record Margin(int below, int above) {
    static final Margin NONE = new Margin(0, 0);

    Margin plus(Margin other) {
      return new Margin(below + other.below, above + other.above);
    }
  }

  /** Notes the ranks in doubt. The counts then follow the moves of all other ranks. */
  Tally(Cluster cluster) {
    Map<Host, Set<Shard>> claims = new HashMap<>();
    BiConsumer<Host, Shard> claim =
        (host, shard) -> claims.computeIfAbsent(host, first -> new HashSet<>()).add(shard);
    for (ServiceRank rank : cluster.ranks().toList()) {
      boolean isInDoubt = rank.isInDoubt();
      if (isInDoubt) {
        rank.shard().faultyHosts().forEach(host -> claim.accept(host, rank.shard()));
      }
      if (isInDoubt && rank.isPlaced()) {
        widen(rank.plannedHost(), new Margin(1, 0));
      }
      if (isLeavingItsHost(rank) && (isInDoubt || rank.host().hasFilesOf(rank.shard()))) {
        claim.accept(rank.host(), rank.shard());
      }
    }
    cluster
        .hosts()
        .forEach(host -> host.blockedShards().forEach(shard -> claim.accept(host, shard)));
    claims.forEach((host, shards) -> {
      shards.removeIf(shard -> shard.replicas().stream().anyMatch(rank -> rank.isPlannedOn(host)));
      widen(host, new Margin(0, shards.size()));
    });
  }

  private static boolean isLeavingItsHost(ServiceRank rank) {
    return rank.runsOn(rank.host()) && !rank.isPlannedOn(rank.host());
  }

  private void widen(Host host, Margin margin) {
    hosts.merge(host, margin, Margin::plus);
    rooms.merge(host.room(), margin, Margin::plus);
  }

  /** Returns how many ranks of its service a host is sure to have. */
  int least(Host host) {
    return host.rankCount() - hosts.getOrDefault(host, Margin.NONE).below;
  }

  /** Returns how many ranks of its service a host may come to have. */
  int most(Host host) {
    return host.rankCount() + hosts.getOrDefault(host, Margin.NONE).above;
  }

  private int leastOfAllServices(Host host) {
    return host.room().rankCount() - rooms.getOrDefault(host.room(), Margin.NONE).below;
  }

  private int mostOfAllServices(Host host) {
    return host.room().rankCount() + rooms.getOrDefault(host.room(), Margin.NONE).above;
  }

  /** Orders the hosts that give up ranks, the emptiest first. */
  Comparator<Host> donorOrder() {
    return Comparator.comparingInt(this::least).thenComparingInt(this::leastOfAllServices);
  }

  /** Orders the hosts that receive ranks, the emptiest first. */
  Comparator<Host> receiverOrder() {
    return Comparator.comparingInt(this::most).thenComparingInt(this::mostOfAllServices);
  }

  /**
   * Returns whether the move of one rank evens out the ranks of its service, or else, without harm
   * to those, the totals of all services.
   */
  boolean evensOut(Host from, Host to) {
    int gap = least(from) - most(to);
    return gap > 1 || (gap == 1 && leastOfAllServices(from) - mostOfAllServices(to) > 1);
  }
}
