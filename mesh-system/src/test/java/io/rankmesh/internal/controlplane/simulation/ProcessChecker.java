package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.topology.ProcIncarnation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks which processes run, and whether they may. */
final class ProcessChecker {
  /** For this time after a fault, a process may still be considered lost. */
  private static final long AFTERMATH = 60_000;

  private final Mesh mesh;
  private final List<SimulatedProc> alive = new ArrayList<>();
  private final Set<ProcIncarnation> everBegun = new HashSet<>();

  ProcessChecker(Mesh mesh) {
    this.mesh = mesh;
  }

  void begun(SimulatedProc proc) {
    WorldHistory world = proc.world;
    check(everBegun.add(proc.start), "%s was begun twice", proc);
    int onHost = 1;
    for (SimulatedProc other : alive) {
      if (other.world == world) {
        check(other.rank() != proc.rank(), "a rank runs twice: %s and %s", other, proc);
        onHost += other.host == proc.host ? 1 : 0;
      } else if (other.id().equals(proc.id())) {
        // Only a lease stops the procs of a host that was removed.
        check(
            !other.world.respawns() && other.host.node.wasRemoved(),
            "a rank runs twice: %s of %s, and %s of %s",
            other,
            other.world,
            proc,
            world);
      }
    }
    check(
        mesh.hasServices() || onHost <= world.spec.procsPerHost(),
        "%s exceeds the capacity of its host",
        proc);
    alive.add(proc);
    world.begun(proc);
    checkRestartLimit(proc);
  }

  /** Each change may start a rank once more, and begins a new limit. Silences don't count. */
  private void checkRestartLimit(SimulatedProc proc) {
    WorldHistory world = proc.world;
    long from = world.respawns() ? proc.begunAt - Times.RESTART_WINDOW / 2 : -1;
    long starts = world.procs(proc.rank()).filter(other -> other.begunAt > from).count();
    long most = (world.maxRestarts() + 1L) * (mesh.checker.changes.count(world) + 1);
    check(starts - world.lossesToSilence(proc.rank()) <= most, "%s is started too often", proc);
  }

  void ended(SimulatedProc proc) {
    alive.remove(proc);
    if (!proc.isStopping() && !proc.hasCompleted()) {
      proc.world.failed(proc);
    }
  }

  /** Checks that a user has asked for the stop, or that the process may be considered lost. */
  void toldToStop(SimulatedProc proc, String by) {
    check(
        mesh.hasServices() // see SwitchChecker
            || proc.world.isGivenUp()
            || mesh.checker.changes.explainStop(proc)
            || proc.world.restartsJointly(proc.rank())
            || mayBeConsideredLost(proc),
        "nobody asked for the %s of %s",
        by,
        proc);
    mesh.checker.changes.stopping(proc);
  }

  private boolean mayBeConsideredLost(SimulatedProc proc) {
    long since = mesh.clock.now() - AFTERMATH;
    if (proc.world.isJoint()) {
      return mesh.disturbedAt() >= proc.begunAt - AFTERMATH; // any other rank may be
    }
    return proc.isDisturbedSince(since)
        || !mesh.network.isWhole()
        || mesh.singleton.current().filter(p -> p.node.disturbedAt() >= since).isPresent();
  }

  /** Returns the running processes in the order in which they began. */
  List<SimulatedProc> alive() {
    return List.copyOf(alive);
  }

  private void check(boolean holds, String format, Object... arguments) {
    mesh.checker.check(holds, format, arguments);
  }
}
