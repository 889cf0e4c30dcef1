package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.ServiceReport;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Checks that one control plane stops a serving member only after it has heard that the rank is
 * prepared, and not while it is the last serving replica of its shard. It looks at each decision at
 * once, because its effect may wait long for the store.
 */
final class SwitchChecker {
  private final Mesh mesh;
  private final Plane plane;
  private final Map<HostNode, Map<WorldId, ServiceReport>> heard = new HashMap<>();
  private final Set<SimulatedProc> active = new HashSet<>();

  SwitchChecker(Mesh mesh, Plane plane) {
    this.mesh = mesh;
    this.plane = plane;
  }

  void heard(HostMessage.Announcement announcement) {
    heard.put(announcement.host(), announcement.services());
  }

  /** Notes the members that an operator restarts. */
  void accepted(Change change) {
    mesh.clock.say("%s accepts %s", plane, change);
    mesh.seen.add(change.getClass().getSimpleName() + " accepted");
    if (change instanceof Change.Restart restart) {
      state().world(restart.world()).stream()
          .flatMap(world -> world.ranks().from(0))
          .filter(slot -> restart.ranks().isEmpty() || restart.ranks().contains(slot.rank()))
          .forEach(
              slot ->
                  mesh.checker.restarted.add(new ProcIncarnation(slot.proc(), slot.incarnation())));
    }
  }

  /** Checks the stops that the last input has caused. */
  void review() {
    for (SimulatedProc proc : mesh.runningProcs()) {
      if (is(proc, RankState::isActive)) {
        active.add(proc);
      } else if (active.remove(proc) && is(proc, RankState.Stopping.class::isInstance)) {
        if (mustBePrepared(proc)) {
          checkPreparation(proc);
        }
        if (couldKeepServing(proc)) {
          checkReplicas(proc);
        }
      }
    }
  }

  private void checkPreparation(SimulatedProc proc) {
    Optional<HostNode> target =
        state().world(proc.id().world()).orElseThrow().hosts().next(proc.rank());
    mesh.checker.check(
        target.filter(host -> hasReported(host, proc, ServiceReport::prepared)).isPresent(),
        "%s is stopped before %s has prepared it",
        proc,
        target.map(HostNode::node).orElse("any host"));
    mesh.seen.add("prepared switch");
  }

  private void checkReplicas(SimulatedProc proc) {
    WorldState world = state().world(proc.id().world()).orElseThrow();
    List<ProcSlot> others =
        world.ranks().get(RankSet.of(world.layout().otherReplicas(proc.rank())));
    if (!others.isEmpty()) {
      mesh.checker.check(
          others.stream().anyMatch(world.members()::isServing),
          "%s is stopped, although it is the last replica that serves",
          proc);
      mesh.seen.add("replica switch");
    }
  }

  /** Checks that a host which need not wait any longer serves no rank that another could take. */
  void released(SimulatedHost host) {
    for (SimulatedProc proc : host.procs()) {
      if (is(proc, RankState.Running.class::isInstance) && mustBePrepared(proc)) {
        WorldState world = state().world(proc.id().world()).orElseThrow();
        mesh.checker.check(
            heard.keySet().stream().noneMatch(other -> world.members().accepts(other, proc.rank())),
            "%s is given up, although another host could prepare it",
            proc);
      }
    }
  }

  private boolean mustBePrepared(SimulatedProc proc) {
    return couldKeepServing(proc)
        && heard.get(proc.host.id).get(proc.id().world()).hasPreparation()
        && !mesh.checker.restarted.contains(proc.start);
  }

  private boolean couldKeepServing(SimulatedProc proc) {
    return hasReported(proc.host.id, proc, ServiceReport::serving)
        && !proc.host.services.hasStoppedWaiting()
        && !state().hosts().drains().getOrDefault(proc.host.id, false); // a forced drain
  }

  private boolean hasReported(
      HostNode host, SimulatedProc proc, Function<ServiceReport, Set<Integer>> ranks) {
    return heard.getOrDefault(host, Map.of()).containsKey(proc.id().world())
        && ranks.apply(heard.get(host).get(proc.id().world())).contains(proc.rank());
  }

  private boolean is(SimulatedProc proc, Predicate<RankState> condition) {
    return state()
        .world(proc.id().world())
        .flatMap(world -> world.slot(proc.id()))
        .filter(
            slot -> slot.incarnation() == proc.start.incarnation() && condition.test(slot.state()))
        .isPresent();
  }

  private MeshState state() {
    return plane.worlds().hosts().state();
  }
}
