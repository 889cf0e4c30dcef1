package io.rankmesh.internal.controlplane.core.service.allocation;

import io.rankmesh.internal.controlplane.core.service.allocation.Snapshot.Availability;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.service.WaitReason;
import java.util.Optional;

/**
 * Decides when a service lets a new node become ready, which lets a rolling update stop the next
 * old node. A node that is ready stays so.
 */
final class Readiness {
  private final Cluster cluster;

  /** What all hosts wait for, because the service is starting for the first time. */
  private final Optional<WaitReason> firstStart;

  /** Looks at a service whose plan is complete. */
  Readiness(Service service) {
    this.cluster = service.cluster();
    if (service.ranks().stream().anyMatch(Readiness::awaitsFurtherNodes)) {
      firstStart = Optional.of(WaitReason.NODE_JOINED);
    } else if (!service.hasBeenUp()
        && service.ranks().stream().anyMatch(Readiness::isAwaitedReplica)) {
      firstStart = Optional.of(WaitReason.LOADING);
    } else {
      firstStart = Optional.empty();
    }
  }

  private static boolean awaitsFurtherNodes(ServiceRank rank) {
    return rank.decision().obstacle().equals(Optional.of(new Ruling.Wait(WaitReason.NODE_JOINED)));
  }

  /** Returns whether a shard can't answer until this rank's preparation ends, as it should soon. */
  private static boolean isAwaitedReplica(ServiceRank rank) {
    Host host = rank.decision().host();
    return host != null
        && host.isUsable()
        && host.report().hasPreparation()
        && !host.isDoubtfulFor(rank)
        && !rank.isServing()
        && rank.otherReplicas().stream().noneMatch(ServiceRank::isServing);
  }

  /** Returns why a host is not ready; empty if it is. */
  Optional<WaitReason> whyNot(Host host) {
    if (host.isReady() || host.availability() == Availability.DEDICATED) {
      return Optional.empty();
    } else if (!host.isUsable()) {
      boolean isLeaving = host.availability() == Availability.LEAVING;
      return Optional.of(isLeaving ? WaitReason.NODE_LEAVING : WaitReason.HOST_UNREACHABLE);
    } else if (hasFailures(host)) {
      return Optional.of(WaitReason.FAILED_START);
    } else if (host.isTooSmall() && !Trials.isVersionProven(host)) {
      return Optional.of(WaitReason.TOO_LARGE);
    } else if (awaitsRanks(host)) {
      return Optional.of(WaitReason.LOADING);
    } else if (host.service().mayLoseNode()) {
      return Optional.of(WaitReason.HOST_UNREACHABLE);
    }
    return firstStart.or(() -> whyVersionIsInDoubt(host)).or(() -> whyIdle(host));
  }

  /** The ranks of a leaving node may be about to fail on a new version, if none has yet. */
  private Optional<WaitReason> whyVersionIsInDoubt(Host host) {
    if (Trials.failuresOfVersion(host).findAny().isPresent()) {
      return Optional.of(WaitReason.FAILED_START);
    }
    boolean isAnyAboutToTry =
        host.report().hasPreparation()
            && host.service().hosts().stream()
                .filter(other -> !other.hasVersionOf(host))
                .anyMatch(other ->
                    other.availability() == Availability.LEAVING
                        && !other.report().serving().isEmpty());
    return Optional.of(WaitReason.NODE_LEAVING).filter(any -> isAnyAboutToTry);
  }

  /** Returns what a host without members waits for, because it has not been tested. */
  private Optional<WaitReason> whyIdle(Host host) {
    if (!host.report().serving().isEmpty()) {
      return Optional.empty();
    } else if (cluster.hasMixedVersions()) {
      return Optional.of(WaitReason.RELEASE_ON_TRIAL).filter(any -> Trials.isVersionOnTrial(host));
    }
    // The rebalance that follows the delay will give it its share.
    return cluster.membershipDelay().filter(any -> host.report().hasPreparation());
  }

  /**
   * Returns whether starts have failed on a host. A failure is excused if the shard fails on ready
   * hosts too, or if the host can't try it again for lack of a place.
   */
  private static boolean hasFailures(Host host) {
    ServiceReport report = host.report();
    return (report.serving().isEmpty() && !report.failing().isEmpty())
        || host.failedRanks()
            .anyMatch(
                rank -> !host.service().isShardAtFault(rank, host) && hasPlaceFor(rank, host));
  }

  private static boolean hasPlaceFor(ServiceRank rank, Host host) {
    return rank.isPlannedOn(host)
        || rank.runsOn(host)
        || !(Rules.check(rank, host) instanceof Ruling.No no)
        || no.reason() == WaitReason.FAILED_START;
  }

  /** Returns whether ranks that are planned for a host have yet to prove that they serve there. */
  static boolean awaitsRanks(Host host) {
    return host.report().isSettling()
        || host.ranks().stream()
            .anyMatch(rank ->
                rank.runsOn(host)
                    ? !rank.isServing()
                        && rank.state() != ServiceRank.State.FAILING
                        && !rank.isStuck()
                    : !rank.isStuck() && !rank.isHeldByReplica());
  }
}
