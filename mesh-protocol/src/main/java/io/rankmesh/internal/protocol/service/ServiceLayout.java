package io.rankmesh.internal.protocol.service;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.Environment;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The part of a service's declaration on which all nodes must agree, because it decides which ranks
 * a key selects.
 *
 * <p>A <em>shard</em> is a group of ranks that differ only in the dimension of the replicas.
 * Without that dimension, each rank is a shard of its own.
 *
 * @param replicas the name of the dimension that holds replicas, if there is one
 */
@JsonTypeName("service-layout")
public record ServiceLayout(Shape shape, Optional<String> replicas) {
  private static final String REPLICAS_LABEL = "mesh-replicas";

  /** Returns the layout of a running service, from the shape and the labels of its world. */
  public static ServiceLayout of(Shape shape, Labels labels) {
    return new ServiceLayout(shape, Optional.ofNullable(labels.entries().get(REPLICAS_LABEL)));
  }

  /** Returns the layout that a node declares. */
  public static ServiceLayout of(ServiceSpec<?> service) {
    return new ServiceLayout(service.shape(), service.replicas());
  }

  /**
   * Returns the name of a member in errors and logs, such as {@code index[3] (shard 1, replica 1,
   * node 10.0.0.7:25520)}. It begins with the rank, by which commands select the member.
   *
   * @param node where the member runs; empty if it has no proc
   */
  public String nameOf(ProcId proc, Optional<String> node) {
    int rank = proc.rank().value();
    return proc
        + " (shard "
        + shardOf(rank)
        + (replicas.isPresent() ? ", replica " + rank / stride() % replicaCount() : "")
        + node.map(address -> ", node " + Addresses.hostAndPort(address)).orElse("")
        + ")";
  }

  /** Removes the nodes from the {@linkplain #nameOf names} in a text. */
  public static String withoutNodes(String text) {
    return text.replaceAll(", node [^ )]+\\)", ")");
  }

  /** Returns the labels for the service's world. */
  public Labels labels() {
    Labels service = Environment.Service.LABEL;
    return replicas.map(dimension -> service.with(REPLICAS_LABEL, dimension)).orElse(service);
  }

  /** Returns the shape that has one rank for each shard. */
  public Shape shards() {
    return replicas.map(shape::without).orElse(shape);
  }

  /** Returns the shard of a rank, as a rank of {@link #shards}. */
  public int shardOf(int rank) {
    int stride = stride();
    return rank / (stride * replicaCount()) * stride + rank % stride;
  }

  /** Returns the ranks of a shard, in ascending order. */
  public IntStream ranksOf(int shard) {
    int stride = stride();
    int count = replicaCount();
    int first = shard / stride * stride * count + shard % stride;
    return IntStream.range(0, count).map(replica -> first + replica * stride);
  }

  /** Returns the other ranks of a rank's shard. */
  public IntStream otherReplicas(int rank) {
    return ranksOf(shardOf(rank)).filter(other -> other != rank);
  }

  /** Returns the number of ranks in each shard. */
  public int replicaCount() {
    for (Shape.Dimension dimension : shape.dimensions()) {
      if (holdsReplicas(dimension)) {
        return dimension.size();
      }
    }
    return 1;
  }

  /** Returns the difference between the ranks of two neighbouring replicas. */
  private int stride() {
    int stride = 1;
    for (Shape.Dimension dimension : shape.dimensions()) {
      stride = holdsReplicas(dimension) ? 1 : stride * dimension.size();
    }
    return stride;
  }

  private boolean holdsReplicas(Shape.Dimension dimension) {
    return replicas.filter(dimension.name()::equals).isPresent();
  }

  @Override
  public String toString() {
    return shape + replicas.map(dimension -> " (with replicas along " + dimension + ")").orElse("");
  }
}
