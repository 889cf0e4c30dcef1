package io.rankmesh.internal.controlplane.core.service.allocation;

import io.rankmesh.internal.controlplane.core.service.model.Decision;
import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Service;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.controlplane.core.service.model.Shard;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.Availability;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the replicas that the shards of a service give up, if they have more than they should. A
 * shard gives up those that do least for it. Among equally good ones, the choice keeps the most
 * zones and the best balance, so that no load has to follow.
 */
final class Retirement implements Chains.Moves {
  /** What a replica does for its shard, the least first. */
  private enum Worth {
    ABSENT,
    FAULTY,
    LOADING,
    /** It serves, but its host is leaving, or it is moving for the sake of the placement. */
    UNSETTLED,
    SERVING,
    /** It is the only one that some host can run. */
    NEEDED;

    static Worth of(ServiceRank rank) {
      if (rank.isFirstReplica() && rank.service().hasHostWithoutReplicas()) {
        return NEEDED;
      } else if (!rank.hasMember()) {
        return ABSENT;
      } else if (isFaulty(rank)) {
        return FAULTY;
      } else if (!rank.isServing()) {
        return LOADING;
      }
      return rank.host().isUsable() && (rank.target().isEmpty() || rank.isRequested())
          ? SERVING
          : UNSETTLED;
    }
  }

  private Retirement() {}

  static void plan(Service service) {
    List<Shard> shrinking =
        service.shards().stream()
            .filter(shard -> shard.replicas().size() > shard.wantedReplicas())
            .toList();
    if (!shrinking.isEmpty()) {
      Tally tally = new Tally(service.cluster());
      shrinking.forEach(shard -> shrink(shard, tally));
      Chains.evenOut(service, new Tally(service.cluster()), new Retirement());
    }
  }

  private static void shrink(Shard shard, Tally tally) {
    Comparator<ServiceRank> order =
        Comparator.comparing(Worth::of)
            .thenComparingInt(rank -> -rank.replicasInZoneOf(rank.host()))
            .thenComparing(ServiceRank::host, tally.donorOrder().reversed())
            .thenComparingInt(rank -> -rank.number());
    List<ServiceRank> kept = new ArrayList<>(shard.replicas());
    while (kept.size() > shard.wantedReplicas()) {
      ServiceRank least = Collections.min(kept, order);
      kept.remove(least);
      if (mayServe(least)
          && kept.stream().noneMatch(other -> other.isServing() && !isFaulty(other))) {
        return; // it stays until another one can answer
      }
      least.decide(Decision.RETIRED);
    }
  }

  /**
   * Returns whether its host reports that the member serves. After a takeover, that is known before
   * the proc has rejoined.
   */
  private static boolean mayServe(ServiceRank rank) {
    return rank.hasMember() && rank.host().report().serving().contains(rank.number());
  }

  private static boolean isFaulty(ServiceRank rank) {
    return rank.state() == ServiceRank.State.FAILING
        || rank.isHung()
        || rank.isStuck()
        || rank.host().availability() == Availability.UNREACHABLE;
  }

  // A shard may even out the hosts by giving up its replica on host A instead of that on host B.
  // The
  // methods below present that to Chains as a move from A to B.

  @Override
  public List<ServiceRank> from(Host host) {
    return host.ranks().stream()
        .filter(rank ->
            Worth.of(rank) == Worth.SERVING
                && rank.otherReplicas().stream().anyMatch(ServiceRank::isRetired))
        .toList();
  }

  @Override
  public boolean isAllowed(ServiceRank rank, Host to) {
    return rank.isPlaced()
        && retiredOn(to, rank).isPresent()
        && rank.replicasInZoneOf(to) <= rank.replicasInZoneOf(rank.host());
  }

  @Override
  public void make(ServiceRank rank, Host to) {
    retiredOn(to, rank).orElseThrow().decide(Decision.on(to));
    rank.decide(Decision.RETIRED);
  }

  private static Optional<ServiceRank> retiredOn(Host host, ServiceRank rank) {
    for (ServiceRank other : rank.otherReplicas()) {
      if (other.isRetired() && other.runsOn(host) && Worth.of(other) == Worth.SERVING) {
        return Optional.of(other);
      }
    }
    return Optional.empty();
  }
}
