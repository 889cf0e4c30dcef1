package io.rankmesh.internal.controlplane.core.service.allocation;

import io.rankmesh.internal.controlplane.core.service.model.Decision;
import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Service;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.controlplane.core.service.model.Shard;
import io.rankmesh.internal.controlplane.core.service.rules.Purpose;
import io.rankmesh.internal.controlplane.core.service.rules.Rules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Evens out the hosts of a service by moves to hosts that already have the files of the shards, as
 * nodes do that return after a long time.
 *
 * <p>Any replica of a shard can make such a move, but only a host with more than the average can
 * spare one. So this is a bipartite matching between the files and those hosts, which augmenting
 * paths solve (Kuhn, 1955).
 */
final class WarmMoves {
  private final Service service;
  private final Purpose purpose;
  private final Tally tally;
  private final Predicate<ServiceRank> isMovable;

  /** The hosts from which ranks have been taken. */
  private final Map<ServiceRank, Host> origins = new LinkedHashMap<>();

  private WarmMoves(
      Service service, Purpose purpose, Tally tally, Predicate<ServiceRank> isMovable) {
    this.service = service;
    this.purpose = purpose;
    this.tally = tally;
    this.isMovable = isMovable;
  }

  /** Moves ranks from full hosts to emptier ones that have their files. */
  static void plan(
      Service service, Purpose purpose, Tally tally, Predicate<ServiceRank> isMovable) {
    if (service.hasStoredShards()) {
      new WarmMoves(service, purpose, tally, isMovable).fill();
    }
  }

  /** Gives one rank at a time to the emptiest host, until no host can get a further one. */
  private void fill() {
    List<Host> receivers =
        new ArrayList<>(service.hosts().stream().filter(Host::isUsable).toList());
    double mean = receivers.stream().mapToDouble(tally::least).average().orElse(0);
    while (!receivers.isEmpty()) {
      Host emptiest =
          Collections.min(
              receivers, Comparator.comparingDouble(host -> tally.most(host) / host.size()));
      Map<Long, Set<Host>> donors = new HashMap<>();
      Predicate<Shard> isBrought =
          shard -> {
            Set<Host> own =
                donors.computeIfAbsent(shard.weight(), _ -> donors(shard, emptiest, mean));
            return !own.isEmpty() && bring(shard, emptiest, own, new HashSet<>());
          };
      if (emptiest
          .storedShards()
          .filter(shard -> shard.replicas().stream().noneMatch(rank -> rank.isPlannedOn(emptiest)))
          .noneMatch(isBrought)) {
        receivers.remove(emptiest);
      }
    }
  }

  /** Returns the hosts that can spare a rank of a shard's weight for another host. */
  private Set<Host> donors(Shard shard, Host to, double meanLoad) {
    return service.hosts().stream()
        .filter(
            from -> tally.least(from) > meanLoad * from.size() && tally.evensOut(shard, from, to))
        .collect(Collectors.toSet());
  }

  /**
   * Moves a replica of a shard to a host. Returns false, and changes nothing, if none can be
   * spared.
   *
   * @param donors the hosts that can spare one
   * @param visited the hosts that this search has already tried to take a rank from
   */
  private boolean bring(Shard shard, Host to, Set<Host> donors, Set<Host> visited) {
    List<ServiceRank> replicas =
        shard.replicas().stream()
            .filter(rank -> isMovable.test(rank) && !origins.containsKey(rank))
            .sorted(
                Comparator.comparingDouble(
                    rank -> -tally.least(rank.plannedHost()) / rank.plannedHost().size()))
            .toList();
    for (ServiceRank rank : replicas) {
      Host from = rank.plannedHost();
      boolean canSpare = donors.contains(from);
      if (mayTake(rank, to)
          && visited.add(from)
          && moveIf(rank, to, () -> canSpare || takeBack(from, shard.weight(), donors, visited))) {
        origins.put(rank, from);
        return true;
      }
    }
    return false;
  }

  /**
   * Returns a rank of this weight to the host that has given it up, if another replica can move in
   * its place.
   */
  private boolean takeBack(Host donor, long weight, Set<Host> donors, Set<Host> visited) {
    for (ServiceRank given : List.copyOf(origins.keySet())) {
      Host receiver = given.plannedHost();
      if (donor.equals(origins.get(given))
          && given.shard().weight() == weight
          && mayTake(given, donor)
          && moveIf(given, donor, () -> bring(given.shard(), receiver, donors, visited))) {
        origins.remove(given);
        return true;
      }
    }
    return false;
  }

  private boolean mayTake(ServiceRank rank, Host to) {
    return !rank.isPlannedOn(to) && Rules.mayTake(rank, to, purpose).isYes();
  }

  /** Moves a rank, and undoes that unless the rest of the path succeeds. */
  private boolean moveIf(ServiceRank rank, Host to, BooleanSupplier rest) {
    return service
        .cluster()
        .journal()
        .attempt(() -> {
          rank.decide(Decision.on(to));
          return rest.getAsBoolean();
        });
  }
}
