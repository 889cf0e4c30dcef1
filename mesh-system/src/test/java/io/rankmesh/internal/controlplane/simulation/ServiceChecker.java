package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.controlplane.core.service.ServiceMembers;
import io.rankmesh.internal.controlplane.core.service.ServiceWorkload;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.topology.ProcId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks that each prepared value is closed once, and that services don't stall: while nothing
 * disturbs the mesh, each move that waits has a cause, and each cause is true.
 */
final class ServiceChecker {
  /** The time in which the control plane and the hosts agree, even after a lost message. */
  private static final long CATCH_UP = Times.HOST_REPORT + 5_000;

  private final Mesh mesh;
  private final Set<List<?>> openValues = new HashSet<>();

  /** Since when each problem has existed without a disturbance. */
  private final Map<String, Long> problems = new HashMap<>();

  /** Since when each control plane has had each absence. */
  private final Map<List<?>, Long> absences = new HashMap<>();

  /** What the control plane knew of the nodes at the last tick. */
  private List<Object> nodes = List.of();

  private long nodesChangedAt;
  private long rebalanceDueAt;

  ServiceChecker(Mesh mesh) {
    this.mesh = mesh;
  }

  /** Called when a host begins to load a rank. */
  void opened(SimulatedHost host, ProcId rank) {
    check(openValues.add(List.of(host, rank)), "%s has two values for %s", host, rank);
  }

  void closed(SimulatedHost host, ProcId rank) {
    check(openValues.remove(List.of(host, rank)), "%s closes the value of %s twice", host, rank);
    check(
        host.procs().stream().noneMatch(proc -> proc.id().equals(rank)),
        "%s closes the value of %s, which a member uses",
        host,
        rank);
  }

  /** Returns whether a host has come, gone or become ready within the delay of a rebalance. */
  boolean haveNodesChangedLately() {
    return mesh.clock.now() - nodesChangedAt <= Times.LIMITS.rebalanceDelay().toMillis();
  }

  /** Returns when a host has last come or gone, or has become ready in an update. */
  long rebalanceDueAt() {
    return rebalanceDueAt;
  }

  private void noteNodes(Plane plane) {
    List<Object> now =
        new ArrayList<>(List.of(plane, plane.hasTakenOver(), plane.state().hosts().all()));
    boolean areSame = nodes.size() >= now.size() && nodes.subList(0, now.size()).equals(now);
    for (Map<HostNode, ServiceReport> reports : plane.state().hosts().declarations().values()) {
      now.add(reports.values().stream().map(ServiceReport::isReady).toList());
    }
    if (!now.equals(nodes)) {
      nodes = now;
      nodesChangedAt = mesh.clock.now();
      if (!areSame || plane.state().hosts().haveMixedVersions()) {
        rebalanceDueAt = nodesChangedAt;
      }
    }
  }

  void tick() {
    if (mesh.singleton.isPresent()) {
      noteNodes(mesh.singleton.current().orElseThrow());
    }
    List<String> found =
        mesh.singleton.isPresent() && mesh.cluster.isUndisturbed()
            ? problems(mesh.singleton.current().orElseThrow()).toList()
            : List.of();
    problems.keySet().retainAll(found);
    for (String problem : found) {
      long since = problems.computeIfAbsent(problem, first -> mesh.clock.now());
      if (mesh.clock.now() - since > CATCH_UP) {
        List<WorldSnapshot> worlds = mesh.singleton.current().orElseThrow().snapshot();
        check(false, "%s; %s", problem, worlds.stream().map(WorldSnapshot::problems).toList());
      }
    }
  }

  private Stream<String> problems(Plane plane) {
    return Stream.of(
            staleLeaves(plane),
            unexplainedWaits(plane),
            new WaitChecker(mesh, plane).falseReasons(),
            leakedValues(plane),
            overdueAbsences(plane))
        .flatMap(some -> some);
  }

  /**
   * Finds the replicas that have waited for longer than the return timeout, under one control
   * plane.
   */
  private Stream<String> overdueAbsences(Plane plane) {
    return ServiceWorkload.allIn(plane.state()).stream()
        .flatMap(world -> ServiceWorkload.of(world).absences().all().stream())
        .filter(absence ->
            mesh.clock.now()
                    - absences.computeIfAbsent(
                        List.of(plane, absence.number()), first -> mesh.clock.now())
                > mesh.application.returnTimeout)
        .map(absence -> "ranks " + absence.ranks() + " wait beyond the return timeout");
  }

  private Stream<String> staleLeaves(Plane plane) {
    return plane.state().hosts().anyLeavingNode().stream()
        .filter(node -> !plane.sees(mesh.hosts.get(node.uid()).node))
        .map(node -> "moves wait for the leave of " + node + ", which is gone");
  }

  /**
   * Finds the members that should stop or move, and whose subscribers are not told why they don't.
   */
  private Stream<String> unexplainedWaits(Plane plane) {
    MeshState state = plane.state();
    return ServiceWorkload.allIn(state).stream()
        .flatMap(world ->
            world.ranks().all().stream()
                .filter(slot -> slot.state().isActive())
                .filter(
                    slot -> world.goal().isOutdated(slot) || isOnLeavingHost(state, world, slot)))
        .filter(slot ->
            plane.publishedCauses(slot.proc().world()).stream()
                .noneMatch(cause -> explains(plane, cause, slot.proc())))
        .map(slot -> slot.proc() + " waits to move or restart without a cause");
  }

  /** No move is planned from a host that has been silent since a takeover. */
  private static boolean isOnLeavingHost(MeshState state, WorldState world, ProcSlot slot) {
    return slot.host()
        .filter(state.hosts()::isGivingUpRanks)
        .flatMap(host -> ServiceMembers.of(world).on(host))
        .isPresent();
  }

  /** Returns whether a cause names a rank, and can be true while all members respond. */
  private boolean explains(Plane plane, WorldCause cause, ProcId proc) {
    int rank = proc.rank().value();
    if (cause instanceof WorldCause.Loading load && load.isAhead() && load.ranks().contains(rank)) {
      return hostsAt(plane, load.node()).anyMatch(host -> host.services.unused().contains(proc));
    }
    if (cause instanceof WorldCause.MoveDelayed delay && delay.ranks().contains(rank)) {
      return true; // falseReasons checks it
    }
    return cause instanceof WorldCause.Omitted;
  }

  private Stream<SimulatedHost> hostsAt(Plane plane, String address) {
    return mesh.hosts.values().stream()
        .filter(host -> host.id.node().equals(address) && plane.sees(host.node));
  }

  /** Finds the prepared values that no member uses, and that no move or start is going to use. */
  private Stream<String> leakedValues(Plane plane) {
    return mesh.cluster.members().stream()
        .flatMap(member -> Stream.ofNullable(mesh.hosts.get(member.node.id.uid())))
        .flatMap(host ->
            host.services.unused().stream()
                .filter(rank -> !isNextHost(plane, host, rank))
                .map(rank -> host + " keeps a needless value of " + rank));
  }

  private static boolean isNextHost(Plane plane, SimulatedHost host, ProcId rank) {
    return plane
        .state()
        .world(rank.world())
        .flatMap(world -> world.hosts().next(rank.rank().value()))
        .equals(Optional.of(host.id));
  }

  private void check(boolean holds, String format, Object... arguments) {
    mesh.checker.check(holds, format, arguments);
  }
}
