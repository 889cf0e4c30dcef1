package io.rankmesh.internal.client;

import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.actor.UndeliverableReason.ProcLost;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.cast.Locator;
import io.rankmesh.internal.link.core.Holds.Absent;
import io.rankmesh.internal.link.core.Holds.Gone;
import io.rankmesh.internal.link.core.Holds.Location;
import io.rankmesh.internal.link.core.Holds.Running;
import io.rankmesh.topology.ProcId;
import java.util.Optional;
import java.util.stream.IntStream;

/** Locates the ranks of a world by its placement and by what its watch has reported. */
record RankLocator(WorldClient world, WorldWatch.Handle watch) implements Locator {
  @Override
  public Location locate(int rank) {
    ProcId proc = world.id().proc(rank);
    if (watch.termination().isDone()) {
      return new Gone(new ProcLost(proc, watch.termination().join().ofItsProcs()));
    }
    Optional<ProcHealth> loss = watch.losses().of(proc);
    if (loss.isPresent()) {
      return locate(proc, loss.get());
    }
    return world
        .placement()
        .proc(rank)
        .<Location>map(info -> new Running(info.node(), info.incarnation().start()))
        .orElseGet(() -> unplaced(proc));
  }

  /** A rank that was restarting when the view was created may still join. */
  private Location unplaced(ProcId proc) {
    return world.shape().contains(proc.rank())
        ? new Absent(new NoSuchName(proc))
        : new Gone(new NoSuchName(proc));
  }

  /** A proc that has not rejoined since a takeover may still do so. */
  private static Location locate(ProcId proc, ProcHealth health) {
    if (health instanceof ProcHealth.Restarting) {
      return new Absent(
          new ProcLost(
              proc,
              "was stopped on request and has not restarted within mesh.link.delivery-timeout"));
    }
    return health instanceof ProcHealth.ConnectionFailure
        ? new Absent(health.loss(proc))
        : new Gone(health.loss(proc));
  }

  @Override
  public Group member(String actor, int rank) {
    return world.placement().group(actor, IntStream.of(rank));
  }
}
