package io.rankmesh.internal.controlplane.core.service.rollout;

import io.rankmesh.internal.controlplane.core.service.model.Cluster;
import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.NodeState;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.Service;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.Availability;
import io.rankmesh.internal.controlplane.core.service.rules.Purpose;
import io.rankmesh.internal.controlplane.core.service.rules.Rules;
import io.rankmesh.service.WaitReason;
import java.util.Optional;

/**
 * Decides when a service lets a new node become ready, which lets a rolling update stop the next
 * old node. A node that is ready stays so.
 */
public final class Readiness {
  private final Cluster cluster;

  /** What all hosts wait for, because the service is starting for the first time. */
  private final Optional<WaitReason> firstStart;

  /** Looks at a service whose plan is complete. */
  public Readiness(Service service) {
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
        && !rank.shard().isServing();
  }

  /** Returns why a host is not ready; empty if it is. */
  public Optional<WaitReason> whyNot(Host host) {
    if (host.report().isReady() || host.availability() == Availability.DEDICATED) {
      return Optional.empty();
    } else if (!host.isUsable()) {
      boolean isLeaving = host.availability() == Availability.LEAVING;
      return Optional.of(isLeaving ? WaitReason.NODE_LEAVING : WaitReason.HOST_UNREACHABLE);
    } else if (hasFailures(host)) {
      return Optional.of(WaitReason.FAILED_START);
    } else if (host.service().ranks().stream().allMatch(host::isTooSmallFor)
        && !Trials.isVersionProven(host)) {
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
    } else if (cluster.state().hasMixedVersions()) {
      return Optional.of(WaitReason.RELEASE_ON_TRIAL).filter(any -> Trials.isVersionOnTrial(host));
    }
    // The rebalance that follows the delay will give it its share.
    return cluster.state().expectedChange().filter(any -> host.report().hasPreparation());
  }

  /**
   * Returns whether a host has yet to make up for failed starts. It need not if it can't try them
   * again for lack of a place.
   */
  private static boolean hasFailures(Host host) {
    return host.state() == NodeState.REJECTED
        && !isBestOffer(host)
        && host.failedRanks()
            .anyMatch(rank -> !Blame.isShardAtFault(rank, host) && hasPlaceFor(rank, host));
  }

  /**
   * While no node is ready, no query gets an answer, and no rollout could stop a better node. So
   * failures then hold up no host that serves its part of a service that mostly works.
   */
  private static boolean isBestOffer(Host host) {
    return !host.report().serving().isEmpty()
        && Blame.mostlyServes(host.service())
        && host.service().hosts().stream().noneMatch(other -> other.report().isReady());
  }

  private static boolean hasPlaceFor(ServiceRank rank, Host host) {
    return rank.isPlannedOn(host)
        || rank.runsOn(host)
        || !(Rules.mayTake(rank, host, Purpose.TRIAL) instanceof Ruling.No no)
        || no.reason() == WaitReason.FAILED_START;
  }

  /** Returns whether ranks that are planned for a host have yet to prove that they serve there. */
  static boolean awaitsRanks(Host host) {
    return host.report().isSettling()
        || host.ranks().stream()
            .filter(rank -> !rank.isStuck() && !Blame.isShardAtFault(rank, host))
            .anyMatch(rank ->
                rank.runsOn(host)
                    ? !rank.isServing() && rank.state() != ServiceRank.State.FAILING
                    : !rank.isHeldByReplica());
  }
}
