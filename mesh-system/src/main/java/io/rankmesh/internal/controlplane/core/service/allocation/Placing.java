package io.rankmesh.internal.controlplane.core.service.allocation;

import io.rankmesh.internal.controlplane.core.service.model.Cluster;
import io.rankmesh.internal.controlplane.core.service.model.Decision;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot;
import io.rankmesh.internal.controlplane.core.service.rules.Rules;
import io.rankmesh.service.WaitReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Places the ranks that need a host. Every shard gets a first replica before any gets a second, and
 * so on. {@link RoomSearch} finds the host for each.
 */
final class Placing {

  private Placing() {}

  static void plan(Cluster cluster) {
    RoomSearch search = new RoomSearch(cluster);
    List<ServiceRank> homeless = byPriority(cluster);
    for (int replicas = 0; !homeless.isEmpty(); replicas++) {
      List<ServiceRank> later = new ArrayList<>();
      for (ServiceRank rank : homeless) {
        if (rank.placedReplicas() > replicas) {
          later.add(rank);
        } else if (!search.place(rank)) {
          rank.decide(Decision.NONE.after(whyUnplaced(rank)));
        }
      }
      homeless = later;
    }
  }

  /**
   * Returns the ranks that need a host. Those of a service that is being removed come last. Among
   * the others, one that restarts keeps its place. Those that have run before come next, and the
   * larger ones first, which are harder to fit. A replica without a member goes before one that
   * serves, so that the last replica of a shard need not stop.
   */
  private static List<ServiceRank> byPriority(Cluster cluster) {

    return cluster
        .ranks()
        .filter(rank -> !rank.isPlaced() && !rank.awaitsNode() && !rank.isRetired())
        .sorted(
            Comparator.comparing((ServiceRank rank) -> rank.service().isBeingRemoved())
                .thenComparing(rank -> !rank.host().isUsable())
                .thenComparing(Placing::replacesNoMember)
                .thenComparingLong(rank -> -rank.shard().bytes())
                .thenComparing(ServiceRank::state)
                .thenComparingInt(rank -> rank.shard().number()))
        .toList();
  }

  private static boolean replacesNoMember(ServiceRank rank) {
    return rank.isNew() && rank.otherReplicas().stream().noneMatch(ServiceRank::isOnLeavingHost);
  }

  /** A shard is not given up for lack of room while nodes may be about to declare its service. */
  private static Ruling.Objection whyUnplaced(ServiceRank rank) {
    Ruling.Objection objection = Rules.explain(rank);
    Snapshot.Membership membership = rank.service().cluster().snapshot().membership();
    return objection.reason() == WaitReason.NO_ROOM
            && rank.placedReplicas() == 0
            && membership.isJoining()
            && !rank.service().isBeingRemoved()
            && rank.service().hosts().size() < membership.hosts()
        ? new Ruling.Wait(WaitReason.NODE_JOINED)
        : objection;
  }
}
