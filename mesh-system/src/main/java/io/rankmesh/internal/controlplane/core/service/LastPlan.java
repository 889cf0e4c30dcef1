package io.rankmesh.internal.controlplane.core.service;

import io.rankmesh.admin.WorldCause;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.service.ServiceNode;
import io.rankmesh.service.WaitReason;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the last round of planning has found for one service. It is not stored, because the next
 * control plane finds the same.
 *
 * @param unplaced the ranks without a proc that no host may take now
 * @param delayedMoves the members that should move or restart, and have to wait
 * @param refused the members that should move, and that no host will take until the cluster changes
 * @param deletions the files that each host may delete now
 */
public record LastPlan(
    List<WorldCause.Unplaced> unplaced,
    List<WorldCause.MoveDelayed> delayedMoves,
    Map<Integer, WaitReason> refused,
    Map<HostNode, ServiceNode> nodes,
    Map<HostNode, Deletions.Permit> deletions) {

  static final LastPlan NONE = new LastPlan(List.of(), List.of(), Map.of(), Map.of(), Map.of());

  public static LastPlan of(WorldState service) {
    return ServiceWorkload.of(service).lastPlan();
  }

  /** Returns why a rank has no place, if so. */
  public Optional<WaitReason> whyUnplaced(int rank) {
    return unplaced.stream()
        .filter(some -> some.ranks().contains(rank))
        .map(WorldCause.Unplaced::reason)
        .findAny();
  }

  /** Returns whether a rank will get no place until the cluster changes. */
  public boolean isGivenUp(int rank) {
    return unplaced.stream().anyMatch(some -> !some.isTemporary() && some.ranks().contains(rank));
  }

  /** Returns the same with the delays that the switches have added. */
  public LastPlan with(List<WorldCause.MoveDelayed> delays) {
    return new LastPlan(unplaced, delays, refused, nodes, deletions);
  }
}
