package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.WorldCause;
import io.rankmesh.internal.controlplane.core.service.LastPlan;
import io.rankmesh.internal.controlplane.core.service.ServiceMembers;
import io.rankmesh.internal.controlplane.core.service.ServiceWorkload;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.service.WaitReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Checks the reasons for which ranks and nodes wait, in a mesh in which all members respond. It
 * shares no code with the allocator. {@link ServiceChecker} allows a false reason for as long as
 * news can take.
 */
final class WaitChecker {
  private final Mesh mesh;
  private final Plane plane;
  private final MeshState state;
  private final PlacementChecker placement;

  WaitChecker(Mesh mesh, Plane plane) {
    this.mesh = mesh;
    this.plane = plane;
    this.state = plane.state();
    this.placement = mesh.checker.placement;
  }

  Stream<String> falseReasons() {
    List<String> found = new ArrayList<>();
    for (WorldState world : ServiceWorkload.allIn(state)) {
      LastPlan plan = LastPlan.of(world);
      for (WorldCause.Unplaced unplaced : plan.unplaced()) {
        unplaced.ranks().stream()
            .filter(rank -> !holdsRank(unplaced.reason(), Optional.empty(), world, rank))
            .forEach(rank -> found.add(falsely(world.id().proc(rank), unplaced.reason())));
      }
      for (WorldCause.MoveDelayed delay : plan.delayedMoves()) {
        delay.ranks().stream()
            .filter(rank -> !holdsRank(delay.reason(), delay.node(), world, rank))
            .forEach(rank -> found.add(falsely(world.id().proc(rank), delay.reason())));
      }
      plan.nodes()
          .forEach((host, node) ->
              node.whyNotReady()
                  .filter(reason -> !holdsNode(reason, world, host))
                  .ifPresent(
                      reason -> found.add(falsely(host.node() + " of " + world.id(), reason))));
    }
    return found.stream();
  }

  private static String falsely(Object subject, WaitReason reason) {
    return subject + " waits because of " + reason + ", which is not true";
  }

  private boolean holdsRank(WaitReason reason, Optional<String> node, WorldState world, int rank) {
    ServiceMembers members = ServiceMembers.of(world);
    List<HostNode> usable =
        members.hosts().filter(it -> state.hosts().isUsable(it, world)).toList();
    long bytes = placement.rankBytes(world.id(), rank);
    BooleanSupplier hasNoHost =
        () -> usable.stream().noneMatch(it -> placement.couldTake(state, world, it, rank));
    return switch (reason) {
      case NO_HOST -> usable.stream().noneMatch(it -> PlacementChecker.canRun(world, it, rank));
      case TOO_LARGE ->
          hasNoHost.getAsBoolean() && members.hosts().anyMatch(it -> bytes > capacity(it));
      case NO_ROOM -> hasNoHost.getAsBoolean() && bytes > 0;
      case FREEING_ROOM -> usable.stream().anyMatch(this::isFreeingRoom);
      case REPLICA_ON_HOST ->
          hasNoHost.getAsBoolean()
              && (members.hosts().anyMatch(it -> PlacementChecker.hasOtherReplica(world, it, rank))
                  || hasReplicaThatAwaitsRoom(world, rank));
      case FAILED_START -> members.hosts().anyMatch(it -> hasFailedStarts(world, it));
      case CALL_STUCK ->
          hasNoHost.getAsBoolean()
              && members.hosts().anyMatch(it -> PlacementChecker.isBlocked(world, it, rank));
      case UPDATE_IN_PROGRESS ->
          state.hosts().haveMixedVersions()
              && (mesh.checker.services.haveNodesChangedLately()
                  || isAnyLeaving()
                  || isAnyUnready());
      case NODE_JOINED -> mesh.checker.services.haveNodesChangedLately();
      case NODE_ABSENT ->
          (hasNeverRun(world, rank) ? ServiceWorkload.allIn(state) : List.of(world))
              .stream()
                  .flatMap(any -> ServiceWorkload.of(any).absences().all().stream())
                  .anyMatch(it -> hasNeverRun(world, rank) || it.ranks().contains(rank));
      case NODE_LEAVING -> isAnyLeaving();
      case HOST_UNREACHABLE -> isAnyRemoved(node);
      case HOST_ON_TRIAL ->
          members
              .hosts()
              .filter(it -> node.equals(Optional.of(it.node())))
              .anyMatch(it -> isUntested(world, it));
      case OTHER_SWITCHES -> countSwitches() >= 2;
      case LAST_REPLICA ->
          PlacementChecker.shards(world).otherReplicas(rank).noneMatch(it -> isSteady(world, it));
      case UNCONFIRMED, RELEASE_ON_TRIAL, LOADING, UNRECOGNIZED -> false;
    };
  }

  private boolean holdsNode(WaitReason reason, WorldState world, HostNode host) {
    ServiceMembers members = ServiceMembers.of(world);
    List<HostNode> peers =
        members
            .hosts()
            .filter(it -> state.hosts().versionOf(it).equals(state.hosts().versionOf(host)))
            .toList();
    return switch (reason) {
      case TOO_LARGE ->
          mesh.application.service(world.id()).bytes().min() > capacity(host)
              && peers.stream().noneMatch(it -> members.on(it, ServiceReport::hasSettledMembers));
      case FAILED_START -> peers.stream().anyMatch(it -> hasFailedStarts(world, it));
      case NODE_JOINED -> mesh.checker.services.haveNodesChangedLately();
      case NODE_LEAVING -> isAnyLeaving();
      case HOST_UNREACHABLE -> isAnyRemoved(Optional.empty());
      case RELEASE_ON_TRIAL ->
          state.hosts().haveMixedVersions()
              && peers.stream().noneMatch(it -> members.on(it, ServiceReport::hasSettledMembers));
      case LOADING ->
          (world.hasBeenLive() ? Stream.of(host) : members.hosts())
              .anyMatch(it -> awaitsRanks(world, it));
      case NO_HOST,
          NO_ROOM,
          FREEING_ROOM,
          REPLICA_ON_HOST,
          CALL_STUCK,
          UPDATE_IN_PROGRESS,
          NODE_ABSENT,
          HOST_ON_TRIAL,
          OTHER_SWITCHES,
          LAST_REPLICA,
          UNCONFIRMED,
          UNRECOGNIZED ->
          false;
    };
  }

  /** Such a replica has a host already, which only the allocator knows. */
  private static boolean hasReplicaThatAwaitsRoom(WorldState world, int rank) {
    return PlacementChecker.shards(world)
        .otherReplicas(rank)
        .mapToObj(LastPlan.of(world)::whyUnplaced)
        .anyMatch(Optional.of(WaitReason.FREEING_ROOM)::equals);
  }

  private static boolean hasNeverRun(WorldState world, int rank) {
    return world.ranks().get(rank).stream().allMatch(slot -> slot.incarnation() == ProcSlot.NEVER);
  }

  private long capacity(HostNode host) {
    return PlacementChecker.capacity(state, host);
  }

  private boolean isFreeingRoom(HostNode host) {
    return state.hosts().declarations().keySet().stream()
        .anyMatch(id ->
            state.converging(id).isEmpty()
                || PlacementChecker.isAnyRankLeaving(state.converging(id).get(), host)
                || PlacementChecker.holdsFormerRank(state.converging(id).get(), host));
  }

  private static boolean hasFailedStarts(WorldState world, HostNode host) {
    return ServiceMembers.of(world).on(host, report -> !report.failed().ranks().isEmpty());
  }

  private static boolean isUntested(WorldState world, HostNode host) {
    return ServiceMembers.of(world).on(host, report -> !report.hasSettledMembers());
  }

  /** A rank may also wait for room on the host, which only the allocator knows. */
  private boolean awaitsRanks(WorldState world, HostNode host) {
    return PlacementChecker.waitsForRoom(world)
        || ServiceMembers.of(world)
            .on(
                host,
                it ->
                    it.isSettling()
                        || !it.serving().containsAll(PlacementChecker.ranksOn(world, host)));
  }

  private boolean isAnyLeaving() {
    return state.hosts().all().stream().anyMatch(state.hosts()::isGivingUpRanks)
        || state.hosts().anyLeavingNode().isPresent();
  }

  private boolean isAnyUnready() {
    return state.hosts().declarations().values().stream()
        .flatMap(reports -> reports.values().stream())
        .anyMatch(report -> !report.isReady());
  }

  private boolean isAnyRemoved(Optional<String> address) {
    return mesh.hosts.values().stream()
        .filter(host -> address.stream().allMatch(host.id.node()::equals))
        .anyMatch(host -> plane.sees(host.node) && host.node.wasRemoved());
  }

  /** Counts the ranks that have a place and don't serve, or are about to stop. */
  private long countSwitches() {
    return ServiceWorkload.allIn(state).stream()
        .mapToLong(world ->
            world.ranks().all().stream()
                .filter(slot -> slot.hostRank().isPresent())
                .filter(slot ->
                    !ServiceMembers.of(world).isServing(slot) || isUnconfirmed(world, slot.rank()))
                .count())
        .sum();
  }

  private static boolean isUnconfirmed(WorldState world, int rank) {
    return LastPlan.of(world).delayedMoves().stream()
        .anyMatch(it -> it.reason() == WaitReason.UNCONFIRMED && it.ranks().contains(rank));
  }

  private boolean isSteady(WorldState world, int rank) {
    ServiceMembers members = ServiceMembers.of(world);
    return world.ranks().get(rank).stream()
        .anyMatch(slot ->
            members.isServing(slot)
                && members.failure(slot).isEmpty()
                && members.on(slot.host().orElseThrow(), ServiceReport::hasSettledMembers)
                && !state.hosts().isUnreachable(slot.host().orElseThrow().clusterNode())
                && !isUnconfirmed(world, rank));
  }
}
