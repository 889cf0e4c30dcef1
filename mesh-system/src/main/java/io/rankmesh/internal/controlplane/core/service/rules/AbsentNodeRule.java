package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Cluster;
import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.service.WaitReason;

/**
 * A node that is restarting keeps its share of a new service. The further replicas of a shard that
 * serves wait for it, instead of loading on another node, and then again on that one.
 */
final class AbsentNodeRule implements Rule {
  private static final Ruling NODE_ABSENT = new Ruling.No(WaitReason.NODE_ABSENT);

  @Override
  public Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    Cluster cluster = rank.service().cluster();
    boolean isKeptForAbsentNode =
        rank.isNew()
            && cluster.absentNodes() > 0
            && host.load() >= host.fairLoadAmong(cluster.usableNodes() + cluster.absentNodes())
            && rank.otherReplicas().stream().anyMatch(ServiceRank::servesAtRest);
    return isKeptForAbsentNode ? NODE_ABSENT : Ruling.YES;
  }
}
