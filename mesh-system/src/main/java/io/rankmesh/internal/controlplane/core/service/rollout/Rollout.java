package io.rankmesh.internal.controlplane.core.service.rollout;

import static io.rankmesh.internal.controlplane.core.service.model.NodeState.HANGING;
import static io.rankmesh.internal.controlplane.core.service.model.NodeState.NEW;
import static io.rankmesh.internal.controlplane.core.service.model.NodeState.READY;
import static io.rankmesh.internal.controlplane.core.service.model.NodeState.REJECTED;
import static io.rankmesh.internal.controlplane.core.service.model.NodeState.STARTING;
import static io.rankmesh.internal.controlplane.core.service.model.NodeState.SUSPECT;
import static io.rankmesh.internal.controlplane.core.service.model.RolloutState.JOINING;
import static io.rankmesh.internal.controlplane.core.service.model.RolloutState.LEAVING;
import static io.rankmesh.internal.controlplane.core.service.model.RolloutState.MIXED;
import static io.rankmesh.internal.controlplane.core.service.model.RolloutState.PAUSED;
import static io.rankmesh.internal.controlplane.core.service.model.RolloutState.STABLE;
import static io.rankmesh.internal.controlplane.core.service.model.RolloutState.UPDATING;

import io.rankmesh.internal.controlplane.core.service.model.Cluster;
import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.NodeState;
import io.rankmesh.internal.controlplane.core.service.model.RolloutState;
import io.rankmesh.internal.controlplane.core.service.model.Service;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.NodeInfo;
import java.util.List;
import java.util.function.Predicate;

/**
 * Gives each node one state for each service, and the cluster one. No state is remembered: each
 * begins anew, and takes the first transition that applies until none does. So a fault that has
 * ended needs no way back, and a control plane that takes over finds the same states.
 */
public final class Rollout {
  private static final List<Transition<NodeState, Host>> NODE =
      List.of(
          new Transition<>(NEW, host -> host.report().isReady(), READY),
          new Transition<>(NEW, Blame::hasFailedStarts, REJECTED),
          new Transition<>(NEW, Blame::hasOverdueLoads, HANGING),
          new Transition<>(NEW, Host::hadRanks, STARTING),
          new Transition<>(READY, Blame::hasFailedStarts, SUSPECT),
          new Transition<>(READY, Blame::hasOverdueLoads, HANGING));

  private static final List<Transition<RolloutState, Cluster>> CLUSTER =
      List.of(
          new Transition<>(STABLE, Rollout::hasSeveralVersions, MIXED),
          new Transition<>(STABLE, Rollout::hasNodeJoined, JOINING),
          new Transition<>(STABLE, Rollout::isNodeLeaving, LEAVING),
          new Transition<>(MIXED, Rollout::hasNodeJoined, UPDATING),
          new Transition<>(MIXED, Rollout::isNodeLeaving, UPDATING),
          new Transition<>(MIXED, Rollout::isNodeStarting, UPDATING),
          new Transition<>(MIXED, Rollout::hasShrunk, PAUSED));

  private record Transition<S, T>(S from, Predicate<T> when, S to) {}

  private Rollout() {}

  /** Returns the cluster of a snapshot, with all its states. */
  public static Cluster assess(Snapshot snapshot) {
    Cluster cluster = new Cluster(snapshot);
    cluster.hosts().forEach(host -> host.enter(follow(NODE, NEW, host)));
    cluster.enter(follow(CLUSTER, STABLE, cluster));
    cluster.services().stream().filter(Rollout::isOmitted).forEach(Service::markAsBeingRemoved);
    return cluster;
  }

  private static <S, T> S follow(List<Transition<S, T>> table, S state, T subject) {
    for (Transition<S, T> transition : table) {
      if (transition.from.equals(state) && transition.when.test(subject)) {
        return follow(table, transition.to, subject);
      }
    }
    return state;
  }

  private static boolean hasSeveralVersions(Cluster cluster) {
    return cluster.snapshot().nodes().stream().map(NodeInfo::version).distinct().count() > 1;
  }

  private static boolean hasNodeJoined(Cluster cluster) {
    return cluster.snapshot().membership().isJoining();
  }

  private static boolean isNodeLeaving(Cluster cluster) {
    return cluster.snapshot().membership().isAnyLeaving();
  }

  private static boolean isNodeStarting(Cluster cluster) {
    return cluster.hosts().anyMatch(host -> host.isUsable() && host.state() == STARTING);
  }

  private static boolean hasShrunk(Cluster cluster) {
    return cluster.snapshot().membership().hasShrunk();
  }

  /**
   * Returns whether the incoming version omits a service, and keeps another one of the same nodes.
   * Without such a common service, the versions may belong to two applications that run side by
   * side.
   */
  private static boolean isOmitted(Service service) {
    return !isIncoming(service)
        && service.hosts().stream()
            .flatMap(host -> host.room().hosts().stream())
            .map(Host::service)
            .distinct()
            .anyMatch(Rollout::isIncoming);
  }

  private static boolean isIncoming(Service service) {
    return service.hosts().stream().anyMatch(Host::hasIncomingVersion);
  }
}
