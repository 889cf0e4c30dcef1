package io.rankmesh.internal.controlplane.core.service.rollout;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Service;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.controlplane.core.service.model.Shard;
import java.util.List;

/**
 * Decides whether a failed start or an overdue load counts against its host, or is the fault of the
 * shard, as with corrupt data. A shard that serves anywhere is not at fault. For any other, the
 * first of these cases that applies decides:
 *
 * <ol>
 *   <li>A ready host of another version serves, and has tried the shard or can. The shard is at
 *       fault if it has failed on such a host, so that a release can't excuse itself.
 *   <li>It has also failed on another host that serves. It is at fault.
 *   <li>A ready host can still try it, or has another version. It is not at fault.
 *   <li>No further evidence can come, as on a single node or in a full cluster. It is at fault if
 *       the service {@linkplain #mostlyServes mostly serves}.
 * </ol>
 */
final class Blame {

  private Blame() {}

  static boolean hasFailedStarts(Host host) {
    return host.failedRanks().anyMatch(rank -> !isShardAtFault(rank, host));
  }

  static boolean hasOverdueLoads(Host host) {
    return host.overdueRanks().anyMatch(rank -> !isShardAtFault(rank, host));
  }

  static boolean isShardAtFault(ServiceRank rank, Host host) {
    Shard shard = rank.shard();
    if (!host.hasFaultWith(shard) || shard.isServing()) {
      return false;
    }
    List<Host> serving =
        host.service().hosts().stream()
            .filter(other -> !other.equals(host) && !other.report().serving().isEmpty())
            .toList();
    List<Host> ready = serving.stream().filter(other -> other.report().isReady()).toList();
    List<Host> ofOtherVersions = ready.stream().filter(other -> !other.hasVersionOf(host)).toList();
    if (ofOtherVersions.stream()
        .anyMatch(other -> other.hasFaultWith(shard) || canTry(rank, other))) {
      return ofOtherVersions.stream().anyMatch(other -> other.hasFaultWith(shard));
    } else if (serving.stream().anyMatch(other -> other.hasFaultWith(shard))) {
      return true;
    }
    return ofOtherVersions.isEmpty()
        && ready.stream().noneMatch(other -> canTry(rank, other))
        && mostlyServes(host.service());
  }

  /** Returns whether at least half of the shards serve, so that a node has something to offer. */
  static boolean mostlyServes(Service service) {
    return 2 * service.servingShards() >= service.shards().size();
  }

  /**
   * A move that is not urgent frees no room here. It could otherwise shift the blame to its own new
   * host, be cancelled for that, and begin again, for ever.
   */
  private static boolean hasRoom(Host host, ServiceRank rank) {
    return host.bytesOf(rank)
        <= Math.max(0, host.room().freeBytes() - host.room().departingBytes());
  }

  /** A rank whose load is overdue on its next host too tries no third one. */
  private static boolean canTry(ServiceRank rank, Host host) {
    return !host.isBlockedFor(rank.shard())
        && rank.shard().replicas().stream().noneMatch(ServiceRank::hasOverdueMove)
        && (hasRoom(host, rank)
            || rank.shard().replicas().stream().anyMatch(replica -> replica.isPlannedOn(host)));
  }
}
