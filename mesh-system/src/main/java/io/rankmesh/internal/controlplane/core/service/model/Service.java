package io.rankmesh.internal.controlplane.core.service.model;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.controlplane.core.service.model.Snapshot.Availability;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.NodeInfo;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.ServiceInfo;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.service.PerShard;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/** The hosts, shards and ranks of one service. */
public final class Service {
  private final Cluster cluster;
  private final ServiceInfo info;
  private final List<Host> hosts = new ArrayList<>();
  private final List<Shard> shards;
  private final List<ServiceRank> ranks = new ArrayList<>();
  private final int usableHosts;
  private final boolean hasSizes;
  private final long weight;
  private final long largestWeight;
  private final long smallestWeight;
  private final boolean hasHostWithoutReplicas;
  private final int servingShards;
  private final boolean hasStoredShards;
  private final boolean mayLoseNode;
  private final boolean hasRequestedMoves;
  private boolean isBeingRemoved;

  /**
   * @param rooms returns the room of a node
   */
  Service(Cluster cluster, ServiceInfo info, Function<NodeInfo, Room> rooms) {
    this.cluster = cluster;
    this.info = info;
    List<NodeInfo> nodes =
        cluster.snapshot().nodes().stream()
            .filter(node ->
                node.reports().containsKey(info.id())
                    && reportOf(node).layout().equals(info.layout()))
            .toList();
    int count = info.layout().shards();
    PerShard bytes =
        PerShard.combine(
                count,
                nodes.stream()
                    .map(this::reportOf)
                    .map(report -> report.shardBytes().orElse(PerShard.all(report.rankBytes()))),
                Math::max)
            .orElse(PerShard.all(0));
    this.shards =
        IntStream.range(0, count)
            .mapToObj(shard -> new Shard(shard, bytes.get(shard), (int) info.replicas().get(shard)))
            .toList();
    info.resized().stream().mapToObj(shards::get).forEach(Shard::markResized);
    this.largestWeight = Math.max(1, bytes.max());
    this.smallestWeight = Math.max(1, bytes.min());
    Map<HostNode, Host> byId = new HashMap<>();
    for (NodeInfo node : nodes) {
      Host host = new Host(this, Optional.of(node), reportOf(node), rooms.apply(node));
      hosts.add(host);
      byId.put(node.id(), host);
    }
    DoubleSummaryStatistics capacities =
        hosts.stream()
            .filter(Host::isUsable)
            .mapToDouble(host -> host.room().capacityBytes())
            .summaryStatistics();
    this.usableHosts = (int) capacities.getCount();
    this.weight =
        shards.stream()
            .filter(shard -> shard.bytes() <= Math.max(0, capacities.getMax()))
            .mapToLong(shard -> shard.weight() * shard.wantedReplicas())
            .sum();
    this.hasSizes = bytes.max() > 0;
    if (hasSizes) {
      hosts.forEach(host -> host.compareWith(Math.max(1, capacities.getAverage())));
    }
    this.hasHostWithoutReplicas =
        hosts.stream().anyMatch(host -> host.report().replicas().isEmpty());
    Host unknown = unknownHost();
    info.ranks()
        .forEach((number, rank) -> {
          Host host = rank.host().map(byId::get).orElse(unknown);
          Optional<Host> target =
              rank.target().map(id -> byId.computeIfAbsent(id, any -> unknownHost()));
          ranks.add(new ServiceRank(this, number, rank, host, target));
        });
    ranks.forEach(ServiceRank::findReplicas);
    this.servingShards = (int) shards.stream().filter(Shard::isServing).count();
    this.hasStoredShards = shards.stream().anyMatch(Shard::isStored);
    this.mayLoseNode =
        hosts.stream().anyMatch(host -> !host.report().returnTimeout().isZero())
            && ranks.stream()
                .anyMatch(rank ->
                    rank.hasMember() && rank.host().availability() == Availability.UNREACHABLE);
    this.hasRequestedMoves =
        ranks.stream().anyMatch(rank -> rank.isRequested() && rank.target().isPresent());
  }

  private ServiceReport reportOf(NodeInfo node) {
    return requireNonNull(node.reports().get(info.id()));
  }

  private Host unknownHost() {
    return new Host(this, Optional.empty(), ServiceReport.empty(info.layout()), new Room(0));
  }

  public Cluster cluster() {
    return cluster;
  }

  public WorldId id() {
    return info.id();
  }

  public boolean hasBeenUp() {
    return info.hasBeenUp();
  }

  /** Returns the nodes that have declared the service with its running layout. */
  public List<Host> hosts() {
    return hosts;
  }

  /** Returns all shards, by their numbers. */
  public List<Shard> shards() {
    return shards;
  }

  /** Returns all ranks, in the order of their numbers. */
  public List<ServiceRank> ranks() {
    return ranks;
  }

  /** Returns a rank, or another replica of its shard if a report names one that was given up. */
  public ServiceRank rankOrReplica(int number) {
    List<ServiceRank> replicas = shardOf(number).replicas();
    return replicas.stream()
        .filter(rank -> rank.number() == number)
        .findAny()
        .orElseGet(replicas::getFirst);
  }

  Shard shardOf(int rank) {
    return shards.get(info.layout().shardOf(rank));
  }

  public int servingShards() {
    return servingShards;
  }

  public boolean hasStoredShards() {
    return hasStoredShards;
  }

  /** Returns the ranks of each node that may return, the oldest absence first. */
  public List<List<ServiceRank>> absences() {
    return info.absences().stream()
        .map(absence -> absence.stream().mapToObj(this::rankOrReplica).toList())
        .toList();
  }

  /**
   * Returns whether an absence will begin if an unreachable host is removed. A new host may be that
   * node after its restart, so it is kept free until then.
   */
  public boolean mayLoseNode() {
    return mayLoseNode;
  }

  /** Returns whether a node may return, or an operator's move is about to change the placement. */
  public boolean awaitsChange() {
    return mayLoseNode || !info.absences().isEmpty() || hasRequestedMoves;
  }

  /** Returns whether the release that is being deployed omits this service. */
  public boolean isBeingRemoved() {
    return isBeingRemoved;
  }

  /** Only the step that assesses the rollout calls this, before the first phase. */
  public void markAsBeingRemoved() {
    isBeingRemoved = true;
  }

  /**
   * Returns whether a host has declared no replicas, and so can run only the first of each shard.
   */
  public boolean hasHostWithoutReplicas() {
    return hasHostWithoutReplicas;
  }

  /** Returns whether any host has declared the sizes of the shards. */
  public boolean hasSizes() {
    return hasSizes;
  }

  int usableHosts() {
    return usableHosts;
  }

  /**
   * Returns the sum of the {@linkplain Shard#weight weights} of all replicas that it should have,
   * apart from those that are larger than any usable host.
   */
  long weight() {
    return weight;
  }

  public long largestWeight() {
    return largestWeight;
  }

  public long smallestWeight() {
    return smallestWeight;
  }
}
