package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.WorldCause;
import io.rankmesh.internal.controlplane.core.service.LastPlan;
import io.rankmesh.internal.controlplane.core.service.ServiceMembers;
import io.rankmesh.internal.controlplane.core.service.ServiceWorkload;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.internal.protocol.service.ShardMap;
import io.rankmesh.service.WaitReason;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks the rules of placement at each step. It shares no code with the allocator. */
final class PlacementChecker {
  private final Mesh mesh;

  /** The host that each rank had, or had reserved, at the last step. */
  private Map<ProcId, HostNode> assigned = Map.of();

  private final Map<WorldId, LastPlan> plans = new HashMap<>();
  private Optional<Plane> lastPlane = Optional.empty();

  PlacementChecker(Mesh mesh) {
    this.mesh = mesh;
  }

  /** Checks what a control plane has decided in one step. */
  void decided(Plane plane) {
    MeshState state = plane.state();
    Map<ProcId, HostNode> now = new HashMap<>();
    for (WorldState world : state.worlds()) {
      for (ProcSlot slot : world.ranks().all()) {
        if (ServiceWorkload.isService(world) && world.isConverging() && slot.hasProcess()) {
          world
              .hosts()
              .next(slot.rank())
              .or(slot::host)
              .ifPresent(host -> now.put(slot.proc(), host));
        }
      }
    }
    if (lastPlane.equals(Optional.of(plane)) && plane.hasTakenOver()) {
      now.forEach((rank, host) -> {
        WorldState world = state.world(rank.world()).orElseThrow();
        ProcSlot slot = world.slot(rank).orElseThrow();
        boolean hasStayed = slot.host().equals(Optional.of(host)) && assigned.containsKey(rank);
        if (!host.equals(assigned.get(rank)) && !hasStayed) {
          checkAssignment(state, world, slot, host);
        }
      });
    }
    ServiceWorkload.allIn(state).forEach(world -> checkPlan(state, world));
    assigned = now;
    lastPlane = Optional.of(plane).filter(Plane::hasTakenOver);
  }

  /** Checks a plan that has just been made for the replicas that wait, and the files to delete. */
  private void checkPlan(MeshState state, WorldState world) {
    LastPlan plan = LastPlan.of(world);
    if (plans.put(world.id(), plan) == plan) {
      return;
    }
    IntPredicate serves =
        rank -> world.ranks().get(rank).filter(ServiceMembers.of(world)::isServing).isPresent();
    for (int rank : shards(world).ranks().stream().toArray()) {
      if (plan.whyUnplaced(rank).equals(Optional.of(WaitReason.NODE_ABSENT))) {
        mesh.seen.add("replica waits for its node");
        check(
            shards(world).otherReplicas(rank).anyMatch(serves),
            "%s waits for its node, although its shard is down",
            world.id().proc(rank));
      }
    }
    plan.deletions()
        .forEach((host, permit) -> {
          boolean mayNeedSpace =
              ServiceWorkload.allIn(state).stream()
                  .anyMatch(
                      any -> ServiceMembers.of(any).on(host, it -> !it.failed().ranks().isEmpty()));
          for (int shard : permit.shards()) {
            int[] ranks = shards(world).ranksOf(shard).toArray();
            check(
                IntStream.of(ranks).noneMatch(ranksOn(world, host)::contains)
                    && IntStream.of(ranks).filter(serves).count()
                        >= (mayNeedSpace ? 1 : ranks.length),
                "%s is to delete shard %s of %s, which does not serve well enough elsewhere",
                host,
                shard,
                world.id());
          }
        });
  }

  private void checkAssignment(MeshState state, WorldState world, ProcSlot slot, HostNode host) {
    check(state.hosts().isUsable(host, world), "%s goes to %s, which is not usable", slot, host);
    check(!hasOtherReplica(world, host, slot.rank()), "%s joins another replica on %s", slot, host);
    check(
        usedBytes(state, host) <= capacity(state, host),
        "%s exceeds the capacity of %s",
        slot,
        host);
    ServiceReport.FailedStarts failed = ServiceMembers.of(world).on(host).orElseThrow().failed();
    check(
        !slot.state().isActive()
            || slot.host().equals(Optional.of(host))
            || !failed.isBackingOff()
            || !failed.ranks().contains(slot.rank()),
        "%s moves to %s, where it has just failed",
        slot,
        host);
  }

  /**
   * Returns whether a host could take a rank right now, by what a control plane knows. While ranks
   * leave a host or wait to, its free room may be kept for a larger rank that waits for theirs too.
   * Any room may be kept for a service whose starts are on hold.
   */
  boolean couldTake(MeshState state, WorldState world, HostNode host, int rank) {
    return state.hosts().isUsable(host, world)
        && !hasOtherReplica(world, host, rank)
        && ServiceMembers.of(world).on(host, report -> report.failed().ranks().isEmpty())
        && !isBlocked(world, host, rank)
        && usedBytes(state, host)
                + leftoverBytes(state, host)
                + lostBytes(host)
                + rankBytes(world.id(), rank)
            <= capacity(state, host)
        && canRun(world, host, rank)
        && (rankBytes(world.id(), rank) == 0
            || ServiceWorkload.allIn(state).stream().noneMatch(any -> any.group().isHeld()))
        && (rankBytes(world.id(), rank) == 0
            || ServiceWorkload.allIn(state).stream()
                .noneMatch(any -> waitsForRoom(any) || isLosingPlace(state, any))
            || (leftoverBytes(state, host) == 0
                && ServiceWorkload.allIn(state).stream()
                    .noneMatch(any -> isAnyRankLeaving(any, host) || holdsFormerRank(any, host))));
  }

  static ShardMap shards(WorldState service) {
    return ServiceMembers.of(service).shards();
  }

  /** A host that declares no replicas runs only the first of each shard. */
  static boolean canRun(WorldState world, HostNode host, int rank) {
    return rank < shards(world).layout().shards()
        || ServiceMembers.of(world).on(host, report -> report.replicas().isPresent());
  }

  static boolean isBlocked(WorldState world, HostNode host, int rank) {
    return ServiceMembers.of(world)
        .on(
            host,
            it ->
                it.loads()
                    .blocked()
                    .orElse(Set.of())
                    .contains(shards(world).layout().shardOf(rank)));
  }

  private long lostBytes(HostNode host) {
    return mesh.hosts.get(host.incarnation().nodeUid()).services.lostBytes();
  }

  /** Returns the memory of the members of stopped services that have not ended yet. */
  private long leftoverBytes(MeshState state, HostNode host) {
    return state.hosts().declarations().entrySet().stream()
        .filter(service -> state.converging(service.getKey()).isEmpty())
        .flatMap(service -> Stream.ofNullable(service.getValue().get(host)))
        .flatMapToLong(report ->
            report.loads().held().stream()
                .mapToLong(rank -> report.bytesOf(report.layout().shardOf(rank))))
        .sum();
  }

  /** Returns whether a rank of a service waits for others to leave a host. */
  static boolean waitsForRoom(WorldState world) {
    return Stream.concat(
            LastPlan.of(world).unplaced().stream().map(WorldCause.Unplaced::reason),
            LastPlan.of(world).delayedMoves().stream().map(WorldCause.MoveDelayed::reason))
        .anyMatch(WaitReason.FREEING_ROOM::equals);
  }

  /**
   * Returns whether a rank stops on a leaving host, and has no next one. It may wait for room
   * already, which shows only when its proc has ended.
   */
  private static boolean isLosingPlace(MeshState state, WorldState world) {
    return world.ranks().in(RankState.Stopping.class).stream()
        .flatMap(slot -> world.hosts().next(slot.rank()).stream())
        .anyMatch(state.hosts()::isGivingUpRanks);
  }

  /** Returns whether a host has yet to report that the memory of a rank that has left is free. */
  static boolean holdsFormerRank(WorldState world, HostNode host) {
    return ServiceMembers.of(world)
        .on(host, report -> !ranksOn(world, host).containsAll(report.loads().held()));
  }

  static boolean isAnyRankLeaving(WorldState world, HostNode host) {
    return world.hosts().processesOn(host).stream()
        .anyMatch(slot ->
            !slot.state().isActive()
                || world.goal().isMoving(slot.rank())
                || LastPlan.of(world).delayedMoves().stream()
                    .anyMatch(move -> move.ranks().contains(slot.rank())));
  }

  /** Returns the ranks that run on a host, stop there, or are moving there. */
  static Set<Integer> ranksOn(WorldState world, HostNode host) {
    Set<Integer> ranks = new HashSet<>();
    world.hosts().processesOn(host).forEach(slot -> ranks.add(slot.rank()));
    world
        .hosts()
        .rankOf(host)
        .ifPresent(own -> world.goal().reservedOn(own).stream().forEach(ranks::add));
    return ranks;
  }

  static boolean hasOtherReplica(WorldState world, HostNode host, int rank) {
    return shards(world).otherReplicas(rank).anyMatch(ranksOn(world, host)::contains);
  }

  long usedBytes(MeshState state, HostNode host) {
    return ServiceWorkload.allIn(state).stream()
        .flatMapToLong(
            world -> ranksOn(world, host).stream().mapToLong(rank -> rankBytes(world.id(), rank)))
        .sum();
  }

  static long capacity(MeshState state, HostNode host) {
    return state.hosts().resourcesOf(host).capacityBytes();
  }

  long rankBytes(WorldId id, int rank) {
    return mesh.application.service(id).bytesOf(rank);
  }

  private void check(boolean holds, String format, Object... arguments) {
    mesh.checker.check(holds, format, arguments);
  }
}
