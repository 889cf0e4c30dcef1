package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks the final state, after all faults were repaired. */
final class FinalChecker {
  private final Mesh mesh;
  private final List<SimulatedProc> left;

  FinalChecker(Mesh mesh) {
    this.mesh = mesh;
    this.left = new ArrayList<>(mesh.checker.processes.alive());
  }

  /** Checks the worlds after a long time without faults. */
  void atTheEnd(List<WorldSnapshot> worlds) {
    Map<WorldHistory, WorldSnapshot> there = new HashMap<>();
    worlds.forEach(world -> there.put(mesh.checker.worlds.of(world.labels()), world));
    for (WorldHistory history : mesh.checker.worlds.histories()) {
      if (history.isThere()) {
        WorldSnapshot world = there.remove(history);
        check(world != null && !history.isGivenUp(), "%s is %s", history, world);
        checkRanks(history, world);
      }
    }
    check(there.isEmpty(), "nobody wanted %s", there.values());
    check(left.isEmpty(), "left over: %s", left);
  }

  private void checkRanks(WorldHistory history, WorldSnapshot world) {
    boolean isWhole = true;
    for (int rank = 0; rank < history.size(); rank++) {
      Optional<SimulatedProc> proc = history.newest(rank).filter(left::remove);
      if (proc.isPresent()) {
        check(
            world.procs().stream()
                .filter(info -> info.proc().equals(proc.get().id()))
                .filter(info -> info.incarnation().equals(proc.get().incarnation()))
                .anyMatch(info -> info.health() instanceof ProcHealth.Alive),
            "%s is running, but the world is %s",
            proc.get(),
            world);
      } else if (history.newest(rank).filter(SimulatedProc::hasCompleted).isEmpty()) {
        isWhole = false;
        check(
            (history.hasIndependentRanks() || world.status().isOver())
                && (!history.respawns() || world.problems().abandoned().contains(rank)),
            "rank %s is missing in %s",
            rank,
            world);
      }
    }
    boolean isRunning = history.procs().anyMatch(SimulatedProc::isAlive);
    boolean hasCompleted = history.procs().anyMatch(SimulatedProc::hasCompleted);
    check(
        isRunning
            ? !isWhole || hasCompleted || world.status() instanceof WorldStatus.Live
            : world.status().isOver(),
        "%s has the wrong status: %s",
        history,
        world);
  }

  private void check(boolean holds, String format, Object... arguments) {
    mesh.checker.check(holds, format, arguments);
  }
}
