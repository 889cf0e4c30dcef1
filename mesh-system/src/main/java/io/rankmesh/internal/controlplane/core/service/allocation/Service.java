package io.rankmesh.internal.controlplane.core.service.allocation;

import io.rankmesh.internal.controlplane.core.service.allocation.Snapshot.Availability;
import io.rankmesh.internal.controlplane.core.service.allocation.Snapshot.NodeInfo;
import io.rankmesh.internal.controlplane.core.service.allocation.Snapshot.RankInfo;
import io.rankmesh.internal.controlplane.core.service.allocation.Snapshot.ServiceInfo;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/** The hosts and ranks of one service. */
final class Service {
  private final Cluster cluster;
  private final ServiceInfo info;
  private final List<Host> hosts = new ArrayList<>();
  private final List<ServiceRank> ranks = new ArrayList<>();
  private final int share;
  private final Set<Integer> storedShards = new HashSet<>();
  private final boolean mayLoseNode;

  /**
   * @param rooms returns the room of a node
   */
  Service(Cluster cluster, ServiceInfo info, Function<NodeInfo, Room> rooms) {
    this.cluster = cluster;
    this.info = info;
    Map<HostNode, Host> byId = new HashMap<>();
    for (NodeInfo node : cluster.nodes()) {
      ServiceReport report = node.reports().get(info.id());
      if (report != null && report.layout().equals(info.layout())) {
        Host host = new Host(this, Optional.of(node), report, rooms.apply(node));
        hosts.add(host);
        byId.put(node.id(), host);
      }
    }
    this.share = shareAmong((int) hosts.stream().filter(Host::isUsable).count());
    for (RankInfo rank : info.ranks()) {
      Host host = rank.host().map(byId::get).orElseGet(this::unknownHost);
      Optional<Host> target =
          rank.target().map(id -> byId.computeIfAbsent(id, any -> unknownHost()));
      ranks.add(new ServiceRank(this, ranks.size(), rank, host, target));
    }
    ranks.forEach(ServiceRank::findReplicas);
    hosts.forEach(Host::assess);
    hosts.forEach(host -> storedShards.addAll(host.report().localShards()));
    this.mayLoseNode =
        hosts.stream().anyMatch(host -> !host.report().returnTimeout().isZero())
            && ranks.stream()
                .anyMatch(rank ->
                    rank.hasMember() && rank.host().availability() == Availability.UNREACHABLE);
  }

  private Host unknownHost() {
    return new Host(this, Optional.empty(), ServiceReport.empty(info.layout()), new Room(0));
  }

  Cluster cluster() {
    return cluster;
  }

  WorldId id() {
    return info.id();
  }

  ServiceLayout layout() {
    return info.layout();
  }

  boolean hasBeenUp() {
    return info.hasBeenUp();
  }

  /** Returns the nodes that have declared the service with its running layout. */
  List<Host> hosts() {
    return hosts;
  }

  /** Returns all ranks, by their numbers. */
  List<ServiceRank> ranks() {
    return ranks;
  }

  Stream<ServiceRank> replicasOf(int shard) {
    return layout().ranksOf(shard).mapToObj(ranks::get);
  }

  /** Returns the shards whose files are on any host. */
  Set<Integer> storedShards() {
    return storedShards;
  }

  /** Returns the ranks of each node that may return, the oldest absence first. */
  List<List<ServiceRank>> absences() {
    return info.absences().stream()
        .map(absence -> absence.stream().mapToObj(ranks::get).toList())
        .toList();
  }

  /**
   * Returns whether an absence will begin if an unreachable host is removed. A new host may be that
   * node after its restart, so it is kept free until then.
   */
  boolean mayLoseNode() {
    return mayLoseNode;
  }

  /**
   * Returns whether a rebalance must wait for a node that may return, or for an operator's move.
   */
  boolean holdsUpRebalance() {
    return mayLoseNode
        || !info.absences().isEmpty()
        || ranks.stream().anyMatch(rank -> rank.isRequested() && rank.target().isPresent());
  }

  /** Returns the most ranks that a host has if they are spread evenly over the usable ones. */
  int share() {
    return share;
  }

  int shareAmong(int nodes) {
    return (info.ranks().size() + nodes - 1) / Math.max(1, nodes);
  }

  /**
   * Returns whether a rank's shard is the likely reason for its failure on a host, as with corrupt
   * data. That is so if no replica serves, and the shard has also failed on another host that is
   * ready and serves other ranks.
   */
  boolean isShardAtFault(ServiceRank rank, Host host) {
    return !rank.isServing()
        && rank.otherReplicas().stream().noneMatch(ServiceRank::isServing)
        && hosts.stream()
            .filter(other -> !other.equals(host) && other.hasFailed(rank))
            .anyMatch(other -> other.isReady() && !other.report().serving().isEmpty());
  }
}
