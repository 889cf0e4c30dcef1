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
 * Measures the balance, in such a way that a fault unbalances nothing. There are three measures,
 * and a move may improve one if it harms none of the earlier ones:
 *
 * <ol>
 *   <li>Each service spreads over its hosts {@linkplain Host#unfairness in proportion to their
 *       sizes}.
 *   <li>The nodes use the same share of their capacities, for all services together.
 *   <li>The nodes have the same number of ranks.
 * </ol>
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
  /** The part of a rank by which both hosts must gain, so that a slight gain causes no load. */
  private static final double WORTHWHILE = 0.75;

  private static final double HARMLESS = 0.5;

  /** By how much the true amounts may be below the planned ones. */
  private final Margins below = new Margins();

  private final Margins above = new Margins();

  private static final class Margins {
    final Map<Host, Long> load = new HashMap<>();
    final Map<Room, Long> weight = new HashMap<>();
    final Map<Room, Integer> ranks = new HashMap<>();

    void add(Host host, Shard shard) {
      load.merge(host, shard.weight(), Long::sum);
      weight.merge(host.room(), shard.bytes(), Long::sum);
      ranks.merge(host.room(), 1, Integer::sum);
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
        below.add(rank.plannedHost(), rank.shard());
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
      shards.forEach(shard -> above.add(host, shard));
    });
  }

  private static boolean isLeavingItsHost(ServiceRank rank) {
    return rank.runsOn(rank.host()) && !rank.isPlannedOn(rank.host()) && !rank.isRetired();
  }

  /** Returns the load of its service that a host is sure to have. */
  long least(Host host) {
    return host.load() - below.load.getOrDefault(host, 0L);
  }

  /** Returns the load of its service that a host may come to have. */
  long most(Host host) {
    return host.load() + above.load.getOrDefault(host, 0L);
  }

  private double leastShare(Room room, double added) {
    return room.shareOf(room.weight() - below.weight.getOrDefault(room, 0L) + added);
  }

  private double mostShare(Room room, double added) {
    return room.shareOf(room.weight() + above.weight.getOrDefault(room, 0L) + added);
  }

  private int leastRanks(Room room) {
    return room.rankCount() - below.ranks.getOrDefault(room, 0);
  }

  private int mostRanks(Room room) {
    return room.rankCount() + above.ranks.getOrDefault(room, 0);
  }

  /** Orders the hosts that give up ranks, the emptiest first. */
  Comparator<Host> donorOrder() {
    return Comparator.comparingDouble((Host host) -> least(host) / host.size())
        .thenComparingDouble(host -> host.service().hasSizes() ? leastShare(host.room(), 0) : 0)
        .thenComparingInt(host -> leastRanks(host.room()));
  }

  /** Orders the hosts that receive ranks, the emptiest first. */
  Comparator<Host> receiverOrder() {
    return Comparator.comparingDouble((Host host) -> most(host) / host.size())
        .thenComparingDouble(host -> host.service().hasSizes() ? mostShare(host.room(), 0) : 0)
        .thenComparingInt(host -> mostRanks(host.room()));
  }

  /** Returns whether the move of one replica of a shard improves the balance. */
  boolean evensOut(Shard shard, Host from, Host to) {
    long weight = shard.weight();
    long least = least(from);
    long most = most(to);
    double harm = to.unfairness(most, weight) - from.unfairness(least - weight, weight);
    if (harm > 0) {
      return false;
    } else if (harm < 0
        && (most + WORTHWHILE * weight) / to.size() < (least - WORTHWHILE * weight) / from.size()) {
      return true;
    }
    boolean evensRanks = leastRanks(from.room()) - mostRanks(to.room()) > 1;
    double bytes = shard.bytes() * (evensRanks ? HARMLESS : WORTHWHILE);
    return bytes == 0 ? evensRanks : mostShare(to.room(), bytes) <= leastShare(from.room(), -bytes);
  }
}
