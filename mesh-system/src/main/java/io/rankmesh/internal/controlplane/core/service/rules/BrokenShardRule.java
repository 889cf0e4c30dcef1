package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.controlplane.core.service.model.Shard;

/**
 * A rank that may be unable to serve moves no healthy one. Its shard takes no part in the balance,
 * which also leaves it room on the nodes where it has failed. Its further replicas take only free
 * room. One replica gets room like any other, because only a new attempt can show that the shard
 * has been repaired.
 */
final class BrokenShardRule implements Rule {
  private static final Ruling IN_DOUBT = new Ruling.Declined("a replica of its shard is in doubt");
  private static final Ruling KEPT = new Ruling.Declined("a failing rank may need the room again");
  private static final Ruling BROKEN = new Ruling.Declined("the other rank's shard is broken");

  @Override
  public Ruling mayLeave(ServiceRank rank, Purpose purpose) {
    return isForBalance(purpose) && rank.shard().isInDoubt() ? IN_DOUBT : Ruling.YES;
  }

  @Override
  public Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    if (!isForBalance(purpose) || !rank.isServing() || host.bytesOf(rank) == 0) {
      return Ruling.YES;
    }
    long bytes = host.bytesOf(rank);
    for (Host other : host.room().hosts()) {
      for (Shard shard : other.faultyShards()) {
        bytes += bytesToComeBack(shard, other);
      }
    }
    return bytes > host.room().freeBytes() ? KEPT : Ruling.YES;
  }

  private static long bytesToComeBack(Shard shard, Host host) {
    boolean mayComeBack =
        shard.replicas().stream().anyMatch(rank -> rank.isPlaced() && !rank.isServing())
            && shard.replicas().stream().noneMatch(rank -> rank.isPlannedOn(host));
    return mayComeBack ? host.bytesOf(shard.replicas().getFirst()) : 0;
  }

  private static boolean isForBalance(Purpose purpose) {
    return purpose != Purpose.MAKE_ROOM && purpose != Purpose.PREEMPT;
  }

  @Override
  public Ruling mayDisplace(ServiceRank rank, ServiceRank other, Purpose purpose) {
    return other.hasMember() && rank.placedReplicas() > 0 && rank.shard().isBroken()
        ? BROKEN
        : Ruling.YES;
  }
}
