package io.rankmesh.internal.controlplane.core.service;

import io.rankmesh.internal.protocol.service.PerShard;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.topology.Shape;
import java.util.Optional;

/** The shards and replicas that a node declares in a test. */
public record Declaration(ServiceLayout layout, Optional<PerShard> replicas) {

  /**
   * Returns the declaration for a world.
   *
   * @param ranks the shape of the service's world: {@code replica=2,shard=6} stands for six shards
   *     and {@code withReplicas(2)}, and {@code shard=6} for a declaration without replicas
   */
  public static Declaration of(Shape ranks) {
    Shape.Dimension first = ranks.dimensions().getFirst();
    return first.name().equals(ServiceLayout.REPLICA)
        ? new Declaration(
            ServiceLayout.of(ranks.without(first.name())), Optional.of(PerShard.all(first.size())))
        : new Declaration(ServiceLayout.of(ranks), Optional.empty());
  }
}
