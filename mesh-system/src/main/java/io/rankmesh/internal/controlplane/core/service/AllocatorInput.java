package io.rankmesh.internal.controlplane.core.service;

import io.rankmesh.internal.controlplane.core.service.allocation.Allocator;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.Availability;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.Membership;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.NodeInfo;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.ProcState;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.RankInfo;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.ServiceInfo;
import io.rankmesh.internal.controlplane.core.state.HostPool;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.protocol.service.PerShard;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.internal.protocol.service.ShardMap;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Describes the state of the control plane to the {@link Allocator}. */
final class AllocatorInput {
  private AllocatorInput() {}

  static Snapshot of(MeshState state, Membership membership, Resizes resizes) {
    HostPool pool = state.hosts();
    Map<HostNode, Map<WorldId, ServiceReport>> reports =
        new TreeMap<>(Comparator.comparing(HostNode::node));
    pool.declarations()
        .forEach((service, hosts) ->
            hosts.forEach((host, report) ->
                reports.computeIfAbsent(host, first -> new HashMap<>()).put(service, report)));
    List<NodeInfo> nodes = new ArrayList<>();
    reports.forEach((host, own) ->
        nodes.add(
            new NodeInfo(
                host,
                pool.versionOf(host),
                availability(pool, host),
                pool.resourcesOf(host),
                own)));
    return new Snapshot(
        nodes,
        ServiceWorkload.allIn(state).stream().map(world -> service(world, resizes)).toList(),
        membership);
  }

  private static Availability availability(HostPool pool, HostNode host) {
    if (pool.isGivingUpRanks(host)) {
      return Availability.LEAVING;
    } else if (pool.isUnreachable(host.clusterNode())) {
      return Availability.UNREACHABLE;
    }
    return host.dedicated().isPresent() ? Availability.DEDICATED : Availability.USABLE;
  }

  private static ServiceInfo service(WorldState world, Resizes resizes) {
    ServiceWorkload workload = ServiceWorkload.of(world);
    ShardMap shards = workload.replicas().map();
    SortedMap<Integer, RankInfo> ranks = new TreeMap<>();
    shards.ranks().stream()
        .forEach(rank ->
            ranks.put(
                rank, world.ranks().get(rank).map(slot -> rank(world, slot)).orElse(RankInfo.NEW)));
    return new ServiceInfo(
        world.id(),
        shards.layout(),
        world.hasBeenLive(),
        ranks,
        PerShard.of(shards.layout().shards(), shards::wanted),
        resizes.of(world.id()),
        workload.absences().all().stream().map(WorldRecord.Absence::ranks).toList());
  }

  private static RankInfo rank(WorldState world, ProcSlot slot) {
    int rank = slot.rank();
    boolean isMoving = world.goal().isMoving(rank);
    boolean isRestarting = !isMoving && slot.state().isActive() && world.goal().isOutdated(slot);
    return new RankInfo(
        procState(slot),
        slot.hasProcess() ? slot.host() : world.hosts().of(slot),
        isMoving ? world.hosts().next(rank) : Optional.empty(),
        isRestarting
            || world.changes().open().stream().anyMatch(change -> change.awaited().contains(rank)),
        ServiceWorkload.of(world).rescues().of(rank));
  }

  private static ProcState procState(ProcSlot slot) {
    if (slot.state() instanceof RankState.Running) {
      return ProcState.RUNNING;
    } else if (slot.hasProcess()) {
      return slot.state().isActive() ? ProcState.STARTING : ProcState.STOPPING;
    } else if (slot.incarnation() == ProcSlot.NEVER) {
      return ProcState.NEW;
    }
    return slot.lostIncarnation() == slot.incarnation() ? ProcState.LOST : ProcState.STOPPED;
  }
}
