package io.rankmesh.internal.controlplane.core.service.rollout;

import io.rankmesh.internal.controlplane.core.service.model.Cluster;
import io.rankmesh.internal.controlplane.core.service.model.Decision;
import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Service;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.controlplane.core.service.rules.Purpose;
import io.rankmesh.internal.controlplane.core.service.rules.Rules;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Gives ranks to new hosts in order to test them, so that a broken release is noticed before the
 * old nodes leave. One rank on one host proves a version. The other ranks move when their node
 * really leaves, which needs no guess about the order of a rollout. If one of them then fails, it
 * returns to an old node, and is the trial of the next new one.
 */
public final class Trials {
  private Trials() {}

  /** Plans the trials of a service, unless a new host may be a lost one that has restarted. */
  public static void plan(Service service) {
    if (!service.mayLoseNode()) {
      service.hosts().stream().filter(Host::isUsable).forEach(Trials::plan);
    }
  }

  private static void plan(Host host) {
    switch (host.state()) {
      case REJECTED -> host.failedRanks().forEach(rank -> tryOn(host, rank));
      case NEW, STARTING -> {
        failuresOfVersion(host).forEach(rank -> tryOn(host, rank));
        takeFromLastOldHost(host);
        if (host.ranks().stream().allMatch(rank -> Blame.isShardAtFault(rank, host))
            && needsTrial(host)) {
          begin(host);
        }
      }
      case READY, SUSPECT, HANGING -> {}
    }
  }

  private static void tryOn(Host host, ServiceRank rank) {
    if (Rules.mayMove(rank, host, Purpose.TRIAL)) {
      rank.decide(Decision.on(host));
    }
  }

  /** Returns the ranks whose shards have failed on a host's version, and serve only on others. */
  static Stream<ServiceRank> failuresOfVersion(Host host) {
    return ofSameVersion(host)
        .flatMap(Host::failedRanks)
        .map(ServiceRank::shard)
        .distinct()
        .filter(shard -> !shard.servesOnVersionOf(host))
        .flatMap(shard -> shard.replicas().stream())
        .filter(ServiceRank::isServing);
  }

  /**
   * A shard of the last old node could not return if it failed on the new version, so it is tested
   * before that node stops. A canary is no such node, because it is younger than the others.
   */
  private static void takeFromLastOldHost(Host host) {
    List<Host> usable = host.service().hosts().stream().filter(Host::isUsable).toList();
    List<Host> old = usable.stream().filter(other -> !other.hasVersionOf(host)).toList();
    if (host.report().hasPreparation()
        && usable.size() > 2
        && old.size() == 1
        && usable.stream().noneMatch(other -> other.isOlderThan(old.get(0)))) {
      for (ServiceRank rank : List.copyOf(old.get(0).ranks())) {
        if (!rank.shard().servesOnVersionOf(host)) {
          tryOn(host, rank);
        }
      }
    }
  }

  /**
   * Without a preparation, each move interrupts a rank. Such a service therefore tests a host only
   * after a failure on another host of its version.
   */
  private static boolean needsTrial(Host host) {
    if (ofSameVersion(host)
        .anyMatch(other -> other.state().hasFailedStarts() && other.report().serving().isEmpty())) {
      return true;
    }
    return host.service().cluster().state().hasMixedVersions()
        && host.report().hasPreparation()
        && !isVersionProven(host)
        && !isVersionOnTrial(host)
        && !hasEnoughTrials(host);
  }

  /** Returns whether members serve on a host of this host's version. */
  static boolean isVersionProven(Host host) {
    return ofSameVersion(host).anyMatch(other -> other.report().hasSettledMembers());
  }

  /** Returns whether the first members of this host's version are on their way. */
  static boolean isVersionOnTrial(Host host) {
    return !isVersionProven(host)
        && ofSameVersion(host)
            .anyMatch(other ->
                other.isUsable() && other.state().isHealthy() && Readiness.awaitsRanks(other));
  }

  /**
   * With many small services, a rank of each could overload the first node of a release. So it
   * tests at most twice as many as an old node has ranks, and the next nodes test the others.
   */
  private static boolean hasEnoughTrials(Host host) {
    Cluster cluster = host.service().cluster();
    long trials = host.room().hosts().stream().filter(other -> other.rankCount() > 0).count();
    long ranks = cluster.services().stream().mapToInt(service -> service.ranks().size()).sum();
    return trials * (cluster.usableNodes() - 1) >= 2 * ranks;
  }

  /** Moves one rank to the host, if possible without bringing two replicas into one zone. */
  private static void begin(Host host) {
    host.service().ranks().stream()
        .filter(rank -> Rules.mayMove(rank, host, Purpose.TRIAL))
        .min(
            Comparator.comparingInt((ServiceRank rank) -> rank.replicasInZoneOf(host))
                .thenComparing(rank -> !host.hasFilesOf(rank.shard()))
                .thenComparing(rank -> rank.host().hasVersionOf(host))
                .thenComparingDouble(rank -> -rank.host().load() / rank.host().size()))
        .ifPresent(rank -> rank.decide(Decision.on(host)));
  }

  private static Stream<Host> ofSameVersion(Host host) {
    return host.service().hosts().stream().filter(host::hasVersionOf);
  }
}
