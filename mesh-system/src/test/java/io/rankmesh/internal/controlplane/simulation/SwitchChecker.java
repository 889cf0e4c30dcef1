package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.WorldCause;
import io.rankmesh.internal.controlplane.core.service.LastPlan;
import io.rankmesh.internal.controlplane.core.service.ServiceMembers;
import io.rankmesh.internal.controlplane.core.service.ServiceWorkload;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.service.ShardMap;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.service.WaitReason;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks each request to stop a serving member of a service, when a control plane sends it. The new
 * host must be usable and have prepared the rank, and another replica of the shard must serve.
 *
 * <p>The checks use the true state of the hosts, and not what they have reported. No control plane
 * can know of a failure that has only just happened, so they ignore the last seconds.
 */
final class SwitchChecker {
  /** The greatest age of the facts on which a stop may rely. */
  static final long RECENT = 4 * Times.SLOW_WRITE + 2 * Times.TICK;

  private final Mesh mesh;
  private final Set<ProcIncarnation> restarted = new HashSet<>();

  /** The hosts whose drain has been forced, so that their members wait for nothing. */
  private final Set<HostNode> forced = new HashSet<>();

  /** The members to which any control plane has sent a stop. It can't be taken back. */
  private final Set<SimulatedProc> stopped = new HashSet<>();

  private final Map<SimulatedHost, Long> availableAt = new HashMap<>();
  private final Map<SimulatedProc, Long> servedAt = new HashMap<>();

  /** When each rank was last held back by something else than the check of its hosts. */
  private final Map<ProcId, Long> delayedAt = new HashMap<>();

  SwitchChecker(Mesh mesh) {
    this.mesh = mesh;
  }

  void tick() {
    mesh.singleton.current().filter(Plane::hasTakenOver).stream()
        .flatMap(plane -> ServiceWorkload.allIn(plane.state()).stream())
        .forEach(world ->
            LastPlan.of(world).delayedMoves().forEach(delay -> noteDelay(world.id(), delay)));
    noteAvailableHosts();
  }

  private void noteAvailableHosts() {
    for (Member member : mesh.cluster.members()) {
      SimulatedHost host = mesh.hosts.get(member.node.id.uid());
      if (host != null && host.node.isRunning()) {
        noteAvailable(host);
      }
    }
  }

  private void noteDelay(WorldId world, WorldCause.MoveDelayed delay) {
    if (delay.reason() != WaitReason.UNCONFIRMED) {
      delay.ranks().stream().forEach(rank -> delayedAt.put(world.proc(rank), mesh.clock.now()));
    }
  }

  void noteAvailable(SimulatedHost host) {
    availableAt.put(host, mesh.clock.now());
    for (SimulatedProc proc : host.procs()) {
      if (!proc.isStopping() && host.services.servingMillis(proc.id()) >= 0) {
        servedAt.put(proc, mesh.clock.now());
      }
    }
  }

  boolean hasServedSince(long millis, ProcId rank, SimulatedHost apartFrom) {
    return servedAt.entrySet().stream()
        .filter(member -> member.getKey().id().equals(rank) && member.getKey().host != apartFrom)
        .anyMatch(member -> member.getValue() >= millis);
  }

  /**
   * Notes the members that an operator restarts. They load again, so they wait for no preparation.
   */
  void accepted(Plane plane, Change change) {
    mesh.clock.say("%s accepts %s", plane, change);
    mesh.seen.add(change.getClass().getSimpleName() + " accepted");
    mesh.checker.replicas.accepted(change);
    if (change instanceof Change.Restart restart) {
      plane.state().world(restart.world()).stream()
          .flatMap(world -> world.ranks().from(0))
          .filter(slot -> restart.ranks().isEmpty() || restart.ranks().contains(slot.rank()))
          .forEach(slot -> restarted.add(new ProcIncarnation(slot.proc(), slot.incarnation())));
    } else if (change instanceof Change.Drain drain && drain.isForced()) {
      plane.state().hosts().named(drain.node()).ifPresent(forced::add);
    }
  }

  /** Checks a request to stop procs that a control plane sends now. */
  void sending(Plane plane, SimulatedHost host, ProcIncarnations procs) {
    if (!mesh.hasServices()) {
      return;
    }
    noteAvailableHosts();
    for (SimulatedProc proc : host.procs()) {
      if (procs.stream().anyMatch(proc.start::equals)
          && stopped.add(proc)
          && couldKeepServing(plane, proc)) {
        WorldState world = plane.state().world(proc.id().world()).orElseThrow();
        if (!restarted.contains(proc.start)
            && !isRetirement(world, proc)
            && !isSuspension(world, proc)
            && !isEviction(plane, world, proc)) {
          checkTarget(plane, world, proc);
        }
        if (!isRecent(host.services.recoveredAt(proc.id()))) { // it may still be known as hung
          checkReplicas(world, proc);
        }
      }
    }
  }

  /** A replica stops for good if its shard has too many, but only while another one serves. */
  private boolean isRetirement(WorldState world, SimulatedProc proc) {
    ShardMap shards = PlacementChecker.shards(world);
    boolean isRetirement =
        !world.goal().isMoving(proc.rank())
            && shards.isOptional(proc.rank())
            && shards.otherReplicas(proc.rank()).count()
                >= shards.wanted(shards.layout().shardOf(proc.rank()));
    if (isRetirement) {
      mesh.seen.add("replica given up");
      check(
          hasServingReplica(world, proc), "%s is given up, although no other replica serves", proc);
    }
    return isRetirement;
  }

  /** A replica may stop without a new host if it is going to wait for its node. */
  private boolean isSuspension(WorldState world, SimulatedProc proc) {
    boolean isSuspension =
        !world.goal().isMoving(proc.rank())
            && proc.host.services.isLeaving()
            && !proc.host.services.report().get(world.id()).returnTimeout().isZero();
    if (isSuspension) {
      mesh.seen.add("replica suspended");
      check(
          hasServingReplica(world, proc),
          "%s is suspended, although no other replica serves",
          proc);
    }
    return isSuspension;
  }

  /** So may a replica whose room another shard waits for. */
  private boolean isEviction(Plane plane, WorldState world, SimulatedProc proc) {
    boolean isEviction =
        !world.goal().isMoving(proc.rank())
            && PlacementChecker.shards(world).otherReplicas(proc.rank()).findAny().isPresent()
            && ServiceWorkload.allIn(plane.state()).stream()
                .anyMatch(any -> mayWaitForRoom(any, proc));
    if (isEviction) {
      mesh.seen.add("replica evicted");
      check(
          hasServingReplica(world, proc), "%s is evicted, although no other replica serves", proc);
    }
    return isEviction;
  }

  private static boolean mayWaitForRoom(WorldState world, SimulatedProc evicted) {
    return PlacementChecker.waitsForRoom(world)
        || world.ranks().count(RankState.Stopping.class)
            > (world.id().equals(evicted.id().world()) ? 1 : 0);
  }

  private void checkTarget(Plane plane, WorldState world, SimulatedProc proc) {
    Optional<HostNode> next = world.hosts().next(proc.rank());
    check(
        next.filter(host -> plane.state().hosts().isUsable(host, world)).isPresent(),
        "%s is stopped, although the control plane knows that it has no usable target",
        proc);
    SimulatedHost target = mesh.hosts.get(next.get().incarnation().nodeUid());
    check(isRecent(availableAt.get(target)), "%s is stopped for the silent %s", proc, target);
    check(
        availableAt.get(target) >= delayedAt.getOrDefault(proc.id(), 0L),
        "%s is stopped for %s, which fell silent while the move waited",
        proc,
        target);
    if (hasPreparation(proc)) {
      check(
          target.services.relyOn(proc.id()),
          "%s is stopped before %s has prepared it",
          proc,
          target);
      mesh.seen.add("prepared switch");
    }
  }

  private void checkReplicas(WorldState world, SimulatedProc proc) {
    if (PlacementChecker.shards(world)
        .otherReplicas(proc.rank())
        .anyMatch(other -> world.ranks().get(other).filter(ProcSlot::hasProcess).isPresent())) {
      check(
          hasServingReplica(world, proc),
          "%s is stopped, although it is the last replica that serves",
          proc);
      mesh.seen.add("replica switch");
    }
  }

  private boolean hasServingReplica(WorldState world, SimulatedProc proc) {
    return PlacementChecker.shards(world)
        .otherReplicas(proc.rank())
        .boxed()
        .flatMap(proc.world::procs)
        .anyMatch(other -> isRecent(servedAt.get(other)) && !stopped.contains(other));
  }

  /** Checks that a host which need not wait any longer serves no rank that another could take. */
  void released(Plane plane, SimulatedHost host) {
    for (SimulatedProc proc : host.procs()) {
      if (hasPreparation(proc)
          && couldKeepServing(plane, proc)
          && !restarted.contains(proc.start)) {
        WorldState world = plane.state().world(proc.id().world()).orElseThrow();
        ServiceMembers members = ServiceMembers.of(world);
        check(
            world.slot(proc.id()).filter(members::isServing).isEmpty()
                || members
                    .hosts()
                    .noneMatch(other ->
                        mesh.checker.placement.couldTake(plane.state(), world, other, proc.rank())),
            "%s is given up, although another host could prepare it",
            proc);
      }
    }
  }

  /**
   * Returns whether a member has served for a while, and neither its host nor its world must stop.
   */
  private boolean couldKeepServing(Plane plane, SimulatedProc proc) {
    return proc.host.services.servingMillis(proc.id()) > RECENT
        && !proc.isStopping()
        && !proc.host.services.hasStoppedWaiting()
        && !proc.host.node.wasRemoved()
        && !forced.contains(proc.host.id)
        && plane.state().converging(proc.id().world()).isPresent();
  }

  private boolean hasPreparation(SimulatedProc proc) {
    return proc.host.services.report().get(proc.id().world()).hasPreparation();
  }

  private boolean isRecent(Long millis) {
    return millis != null && mesh.clock.now() - millis <= RECENT;
  }

  private void check(boolean holds, String format, Object... arguments) {
    mesh.checker.check(holds, format, arguments);
  }
}
