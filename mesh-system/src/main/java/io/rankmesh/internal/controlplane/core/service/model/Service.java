package io.rankmesh.internal.controlplane.core.service.model;

import io.rankmesh.internal.controlplane.core.service.model.Snapshot.Availability;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.NodeInfo;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.RankInfo;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.ServiceInfo;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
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
  private final int share;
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
    this.shards = IntStream.range(0, info.layout().shards().size()).mapToObj(Shard::new).toList();
    Map<HostNode, Host> byId = new HashMap<>();
    for (NodeInfo node : cluster.snapshot().nodes()) {
      ServiceReport report = node.reports().get(info.id());
      if (report != null && report.layout().equals(info.layout())) {
        Host host = new Host(this, Optional.of(node), report, rooms.apply(node));
        hosts.add(host);
        byId.put(node.id(), host);
      }
    }
    this.share = shareAmong((int) hosts.stream().filter(Host::isUsable).count());
    Host unknown = unknownHost();
    for (RankInfo rank : info.ranks()) {
      Host host = rank.host().map(byId::get).orElse(unknown);
      Optional<Host> target =
          rank.target().map(id -> byId.computeIfAbsent(id, any -> unknownHost()));
      ranks.add(new ServiceRank(this, ranks.size(), rank, host, target));
    }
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

  /** Returns all ranks, by their numbers. */
  public List<ServiceRank> ranks() {
    return ranks;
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
        .map(absence -> absence.stream().mapToObj(ranks::get).toList())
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

  /** Returns the most ranks that a host has if they are spread evenly over the usable ones. */
  public int share() {
    return share;
  }

  public int shareAmong(int nodes) {
    return (info.ranks().size() + nodes - 1) / Math.max(1, nodes);
  }
}
