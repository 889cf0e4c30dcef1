package io.rankmesh.internal.controlplane.core.service.allocation;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Service;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.controlplane.core.service.model.Shard;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Evens out the {@link Tally} of a service's hosts by chains of moves. A chain is usually a single
 * move, but replicas and zones may force a detour, on which each host passes on a rank of the same
 * weight. Each chain improves the tally, so the search ends.
 */
final class Chains {
  /** The moves that a chain may consist of. */
  interface Moves {
    /** Returns the ranks that may leave a host, beginning with those that should. */
    List<ServiceRank> from(Host host);

    boolean isAllowed(ServiceRank rank, Host to);

    void make(ServiceRank rank, Host to);
  }

  private record Step(ServiceRank rank, Host from, Host to) {}

  /** A host, as the start of chains whose ranks have this weight. */
  private record Start(Host host, long weight) {}

  private final Service service;
  private final Tally tally;
  private final Moves moves;
  private final List<Host> receivers;
  private final Set<Start> deadEnds = new HashSet<>();

  private Chains(Service service, Tally tally, Moves moves) {
    this.service = service;
    this.tally = tally;
    this.moves = moves;
    this.receivers = new ArrayList<>(service.hosts().stream().filter(Host::isUsable).toList());
  }

  static void evenOut(Service service, Tally tally, Moves moves) {
    Chains chains = new Chains(service, tally, moves);
    List<Host> donors = new ArrayList<>(service.hosts());
    while (!donors.isEmpty()) {
      chains.receivers.sort(tally.receiverOrder());
      donors.sort(tally.donorOrder().reversed());
      while (!donors.isEmpty() && !chains.relieve(donors.getFirst())) {
        donors.removeFirst();
      }
    }
  }

  /** Moves a rank off a host, directly or by a chain. Returns false if that gains nothing. */
  private boolean relieve(Host donor) {
    // If the move of the smallest rank gains nothing, that of a larger one doesn't either.
    Optional<Shard> smallest =
        donor.ranks().stream().map(ServiceRank::shard).min(Comparator.comparingLong(Shard::weight));
    if (smallest.isEmpty() || !gainsFromAny(smallest.get(), donor, receivers)) {
      return false;
    }
    List<ServiceRank> ranks = moves.from(donor);
    return moveOne(ranks, donor, receivers.getFirst()) || followChain(ranks, donor);
  }

  /** Any rank suits the emptiest host better than a fuller one, which might have to pass it on. */
  private boolean moveOne(List<ServiceRank> ranks, Host donor, Host emptiest) {
    for (ServiceRank rank : ranks) {
      if (tally.evensOut(rank.shard(), donor, emptiest) && moves.isAllowed(rank, emptiest)) {
        moves.make(rank, emptiest);
        return true;
      }
    }
    return false;
  }

  private boolean followChain(List<ServiceRank> ranks, Host donor) {
    Set<Long> tried = new HashSet<>();
    for (ServiceRank rank : ranks) {
      Shard shard = rank.shard();
      if (tried.add(shard.weight())
          && !deadEnds.contains(new Start(donor, shard.weight()))
          && gainsFromAny(shard, donor, receivers)) {
        Map<Host, Step> reached = new HashMap<>();
        Optional<Host> end = findPath(shard, donor, reached);
        if (end.isEmpty()) {
          // The hosts that the search has reached can reach no others.
          reached.keySet().stream()
              .filter(host -> !gainsFromAny(shard, host, reached.keySet()))
              .forEach(host -> deadEnds.add(new Start(host, shard.weight())));
        } else if (service.cluster().journal().attempt(() -> follow(reached, end.get()))) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean gainsFromAny(Shard shard, Host donor, Collection<Host> hosts) {
    for (Host to : hosts) {
      if (tally.evensOut(shard, donor, to)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Searches for the shortest chain from a host to an emptier one.
   *
   * @param shard any shard of the chain's weight
   * @param reached receives the last step to each host that the search has reached
   */
  private Optional<Host> findPath(Shard shard, Host start, Map<Host, Step> reached) {
    for (Deque<Host> queue = new ArrayDeque<>(List.of(start)); !queue.isEmpty(); ) {
      Host from = queue.remove();
      List<ServiceRank> ranks =
          moves.from(from).stream()
              .filter(rank -> rank.shard().weight() == shard.weight())
              .toList();
      for (Host to : ranks.isEmpty() ? List.<Host>of() : receivers) {
        Optional<ServiceRank> rank =
            to.equals(start) || reached.containsKey(to) ? Optional.empty() : first(ranks, to);
        if (rank.isPresent()) {
          reached.put(to, new Step(rank.get(), from, to));
          if (tally.evensOut(shard, start, to)) {
            return Optional.of(to);
          }
          queue.add(to);
        }
      }
    }
    return Optional.empty();
  }

  private Optional<ServiceRank> first(List<ServiceRank> ranks, Host to) {
    for (ServiceRank rank : ranks) {
      if (moves.isAllowed(rank, to)) {
        return Optional.of(rank);
      }
    }
    return Optional.empty();
  }

  /** Makes the moves of a path, from its end. Returns false if one of them rules out another. */
  private boolean follow(Map<Host, Step> reached, Host end) {
    for (Step step = reached.get(end); step != null; step = reached.get(step.from)) {
      if (!moves.isAllowed(step.rank, step.to)) {
        return false;
      }
      moves.make(step.rank, step.to);
    }
    return true;
  }
}
