package io.rankmesh.internal.controlplane.core.allocation;

import io.rankmesh.admin.WaitReason;

/**
 * While the nodes of a new cluster are still arriving, each shard starts with one replica. Further
 * ones would fill the first nodes, and then have to load again on the later ones.
 */
final class ColdStartRule implements Rule {
  private static final Ruling NODE_JOINED = new Ruling.Wait(WaitReason.NODE_JOINED);

  @Override
  public Ruling check(ServiceRank rank, Host host) {
    Cluster cluster = host.service().cluster();
    boolean isEarly = rank.isNew() && cluster.isJoining() && !cluster.hasMixedVersions();
    return isEarly && rank.placedReplicas() > 0 ? NODE_JOINED : Ruling.YES;
  }
}
