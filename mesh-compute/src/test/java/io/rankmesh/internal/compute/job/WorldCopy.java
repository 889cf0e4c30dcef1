package io.rankmesh.internal.compute.job;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.WorldCache;
import io.rankmesh.internal.cache.WorldDiff;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;

/** A client's copy of a world with two ranks, which restarts none of them by itself. */
public final class WorldCopy {
  public static final WorldId WORLD = new WorldId("w");
  public static final List<ProcId> PROCS = List.of(WORLD.proc(0), WORLD.proc(1));
  public static final ProcHealth KILLED =
      new ProcHealth.Exited(new ProcExit(new ProcExit.Outcome.Signaled(9), List.of()));

  private static final WorldSnapshot SUMMARY =
      new WorldSnapshot(
          WORLD,
          Shape.of(2),
          new WorldStatus.Live(),
          Labels.none(),
          List.of(),
          List.of(),
          List.of());

  private final WorldCache cache = new WorldCache();
  private final long[] incarnations = {0, 0};

  public WorldCopy() {
    replace(0);
    replace(1);
  }

  public CachedWorld state() {
    return cache.worlds().get(0);
  }

  /** Lets the next incarnation of a rank join. */
  public WorldDiff replace(int rank) {
    incarnations[rank]++;
    return set(rank, new ProcHealth.Alive());
  }

  public WorldDiff set(int rank, ProcHealth health) {
    ProcInfo proc =
        new ProcInfo(
            PROCS.get(rank),
            new Incarnation(incarnations[rank], incarnations[rank]),
            "node",
            100,
            new ProcAddress("akka://mesh@127.0.0.1:1/system/mesh-proc"),
            Labels.none(),
            health,
            Optional.empty(),
            List.of());
    var change =
        new WorldUpdate.Changed(SUMMARY.ref(), List.of(proc), List.of(), Optional.of(SUMMARY));
    return cache.apply(change).diffs().get(0);
  }
}
