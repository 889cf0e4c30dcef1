package io.rankmesh.internal.protocol.service;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.Environment;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of a service's declaration on which all nodes must agree, because it decides which shard
 * a key selects.
 *
 * <p>The rank of a replica is {@code replica × shards + shard}, so a further replica renumbers
 * nothing. A world that has such ranks gets the dimension {@link #REPLICA} in front of the shards.
 *
 * @param shape has one position for each shard
 * @param foreignReplicas present for a service of a Rankmesh that declares the replicas as a
 *     dimension of the shape. Its ranks have other numbers, so this version leaves it alone.
 */
@JsonTypeName("service-layout")
public record ServiceLayout(
    Shape shape, @JsonProperty("replicas") Optional<String> foreignReplicas) {
  public static final String REPLICA = "replica";

  /** The most replicas of all shards together, so that a round of planning stays short. */
  public static final int MAX_RANKS = 10_000;

  /** The cause and the remedy, for a service with {@link #foreignReplicas}. */
  public static final String FOREIGN_REPLICAS =
      "an earlier Rankmesh runs it with the replicas as a dimension of its shape; stop all nodes before you start those of this version, which keeps the files of the shards, or give the service a new name";

  private static final Labels REPLICATED = Labels.of("mesh-replicated", "true");
  private static final String FOREIGN_REPLICAS_LABEL = "mesh-replicas";

  public static ServiceLayout of(Shape shards) {
    return new ServiceLayout(shards, Optional.empty());
  }

  /** Returns the layout of a running service, from the shape and the labels of its world. */
  public static ServiceLayout of(Shape shape, Labels labels) {
    return REPLICATED.matches(labels)
        ? of(shape.without(REPLICA))
        : new ServiceLayout(
            shape, Optional.ofNullable(labels.entries().get(FOREIGN_REPLICAS_LABEL)));
  }

  /** Returns the shape of a world that has these ranks. */
  public Shape worldShape(RankSet ranks) {
    int replicas = replicaOf(ranks.end() - 1) + 1;
    return replicas == 1
        ? shape
        : Shape.of(
            Stream.concat(
                    Stream.of(new Shape.Dimension(REPLICA, replicas)), shape.dimensions().stream())
                .toList());
  }

  /** Returns the labels of a world that has these ranks. */
  public Labels worldLabels(RankSet ranks) {
    Labels service = Environment.Service.LABEL;
    return ranks.end() > shards() ? service.and(REPLICATED) : service;
  }

  /** Returns the number of shards. */
  public int shards() {
    return shape.size();
  }

  public int shardOf(int rank) {
    return rank % shards();
  }

  public int replicaOf(int rank) {
    return rank / shards();
  }

  public int rankOf(int shard, int replica) {
    return replica * shards() + shard;
  }

  /**
   * Returns the name of a member in errors and logs, such as {@code index[4] (shard 1, replica 1,
   * node 10.0.0.7:25520)}. It begins with the rank, by which commands select the member.
   *
   * @param node the host and port where the member runs; empty if it has no proc
   */
  public String nameOf(ProcId proc, boolean hasReplicas, Optional<String> node) {
    int rank = proc.rank().value();
    return proc
        + " (shard "
        + shardOf(rank)
        + (hasReplicas ? ", replica " + replicaOf(rank) : "")
        + node.map(address -> ", node " + address).orElse("")
        + ")";
  }

  /** Returns the {@linkplain #nameOf name} of a member on a node that has this declaration. */
  public static String nameOf(ServiceSpec<?> declaration, ProcId proc, Optional<String> node) {
    return of(declaration.shape()).nameOf(proc, declaration.replicas().isPresent(), node);
  }

  /** Removes the nodes from the {@linkplain #nameOf names} in a text. */
  public static String withoutNodes(String text) {
    return text.replaceAll(", node [^ )]+\\)", ")");
  }
}
