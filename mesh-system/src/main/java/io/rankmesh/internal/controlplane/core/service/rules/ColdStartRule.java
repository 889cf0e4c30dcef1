package io.rankmesh.internal.controlplane.core.service.rules;

import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.RolloutState;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.Service;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.service.WaitReason;

/**
 * While the nodes of a new cluster are still arriving, each shard starts with one replica. Further
 * ones would fill the first nodes, and then have to load again on the later ones. If the nodes
 * bring files from an earlier run, a shard starts where its files are, or waits for them.
 */
final class ColdStartRule implements Rule {
  private static final Ruling NODE_JOINED = new Ruling.Wait(WaitReason.NODE_JOINED);

  @Override
  public Ruling mayTake(ServiceRank rank, Host host, Purpose purpose) {
    Service service = host.service();
    boolean isEarly = rank.isNew() && service.cluster().state() == RolloutState.JOINING;
    if (!isEarly || host.hasFilesOf(rank.shard())) {
      return Ruling.YES;
    }
    boolean mayFilesArrive = service.hasStoredShards() && !rank.shard().isStored();
    return rank.placedReplicas() > 0 || mayFilesArrive ? NODE_JOINED : Ruling.YES;
  }
}
