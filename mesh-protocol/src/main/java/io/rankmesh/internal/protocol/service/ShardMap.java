package io.rankmesh.internal.protocol.service;

import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import java.util.BitSet;
import java.util.Optional;
import java.util.stream.IntStream;

/** The ranks of each shard of a service: a {@link ReplicaTable} for quick lookups. Immutable. */
public final class ShardMap {
  private final ServiceLayout layout;
  private final Optional<ReplicaTable> table;
  private final RankSet ranks;
  private final BitSet present = new BitSet();
  private final BitSet optional = new BitSet();

  /**
   * @param table empty for a service without replicas
   */
  public ShardMap(ServiceLayout layout, Optional<ReplicaTable> table) {
    this.layout = layout;
    this.table = table;
    this.ranks = table.map(ReplicaTable::ranks).orElse(RankSet.range(0, layout.shards()));
    ranks.stream().forEach(present::set);
    table.ifPresent(it -> it.optional().stream().forEach(optional::set));
  }

  /** Returns the map of a running service, from what its world has stored or published. */
  public static ShardMap of(Shape shape, Labels labels, Optional<ReplicaTable> table) {
    ServiceLayout layout = ServiceLayout.of(shape, labels);
    // A control plane of an earlier version drops the table.
    PerShard rows = PerShard.all(shape.size() / layout.shards());
    return new ShardMap(
        layout,
        table.isEmpty() && rows.max() > 1 ? Optional.of(ReplicaTable.of(layout, rows)) : table);
  }

  public static ShardMap of(WorldSnapshot service) {
    return of(service.shape(), service.labels(), service.replicas());
  }

  /** Returns the map of a service that has just the replicas of a declaration. */
  public static ShardMap of(ServiceLayout layout, Optional<PerShard> declared) {
    return new ShardMap(layout, declared.map(numbers -> ReplicaTable.of(layout, numbers)));
  }

  public static ShardMap of(ServiceSpec<?> declaration) {
    return of(ServiceLayout.of(declaration.shape()), declaration.replicas());
  }

  public ServiceLayout layout() {
    return layout;
  }

  /** Returns the table; empty for a service without replicas. */
  public Optional<ReplicaTable> table() {
    return table;
  }

  public boolean hasReplicas() {
    return table.isPresent();
  }

  public RankSet ranks() {
    return ranks;
  }

  /** Returns the number of ranks. */
  public int size() {
    return present.cardinality();
  }

  public Shape worldShape() {
    return layout.worldShape(ranks);
  }

  public Labels worldLabels() {
    return layout.worldLabels(ranks);
  }

  public boolean contains(int rank) {
    return present.get(rank);
  }

  /** Returns whether a rank is among the {@linkplain ReplicaTable#optional optional} ones. */
  public boolean isOptional(int rank) {
    return optional.get(rank);
  }

  /** Returns the ranks of a shard, in ascending order. */
  public IntStream ranksOf(int shard) {
    return IntStream.iterate(shard, rank -> rank < present.length(), rank -> rank + layout.shards())
        .filter(present::get);
  }

  /** Returns the other ranks of a rank's shard. */
  public IntStream otherReplicas(int rank) {
    return ranksOf(layout.shardOf(rank)).filter(other -> other != rank);
  }

  /** Returns how many replicas a shard should have. */
  public int wanted(int shard) {
    return table.isPresent() ? table.get().wanted(shard) : 1;
  }
}
