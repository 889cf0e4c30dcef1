package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.admin.EndedWorld;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.topology.WorldId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The worlds that this control plane has removed last, so that the state shows how they ended. */
public final class EndedWorlds {
  /**
   * The maximum number of procs in all remembered worlds, which bounds the memory. The newest world
   * is kept even if it has more procs.
   */
  private static final int MAX_PROCS = 10_000;

  private final Map<WorldId, EndedWorld> byName = new LinkedHashMap<>();

  /**
   * Returns the entry for a removed world. Omits the procs that stopped with it, and all procs if
   * it has completed.
   */
  public static EndedWorld of(WorldSnapshot last, WorldEvent.Change event) {
    List<ProcInfo> ended =
        last.status() instanceof WorldStatus.Completed
            ? List.of()
            : last.procs().stream()
                .filter(proc -> !(proc.health() instanceof ProcHealth.Stopped))
                .toList();
    return new EndedWorld(withProcs(last, ended), event);
  }

  public void add(EndedWorld world) {
    byName.remove(world.last().world());
    byName.put(world.last().world(), world);
    while (byName.size() > EndedWorld.MAX_KEPT || (byName.size() > 1 && procs() > MAX_PROCS)) {
      byName.remove(byName.keySet().iterator().next());
    }
  }

  /** Returns the matching worlds, in the order in which they have ended. */
  public List<EndedWorld> matching(SnapshotFilter filter) {
    boolean isAll = filter.equals(SnapshotFilter.all());
    return byName.values().stream()
        .filter(ended -> filter.matches(ended.last()))
        .map(ended ->
            isAll ? new EndedWorld(withProcs(ended.last(), List.of()), ended.event()) : ended)
        .toList();
  }

  private int procs() {
    return byName.values().stream().mapToInt(ended -> ended.last().procs().size()).sum();
  }

  private static WorldSnapshot withProcs(WorldSnapshot world, List<ProcInfo> procs) {
    return world.with(List.of(), procs, world.pending()).with(world.problems());
  }
}
