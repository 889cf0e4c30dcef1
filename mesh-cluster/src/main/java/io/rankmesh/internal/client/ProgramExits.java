package io.rankmesh.internal.client;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.topology.ValueMesh;
import java.time.Instant;
import java.util.List;
import java.util.function.IntFunction;

/**
 * The {@link Goal} of waiting until all programs of a world have exited. It is reached even if the
 * world was removed afterwards.
 */
final class ProgramExits implements Goal<CachedWorld, ValueMesh<ProcExit>> {
  private static final ProcExit COMPLETED = new ProcExit(new Outcome.Exited(0), List.of());
  private static final ProcExit UNKNOWN = new ProcExit(new Outcome.Forgotten(), List.of());

  @Override
  public Verdict<ValueMesh<ProcExit>> judge(CachedWorld world, Instant now) {
    WorldStatus status = world.summary().status();
    if (status.isOver()) {
      IntFunction<ProcExit> exits =
          status instanceof WorldStatus.Completed
              ? rank -> COMPLETED
              : rank -> world.rank(rank).loss().map(ProgramExits::exit).orElse(UNKNOWN);
      return new Verdict.Reached<>(ValueMesh.of(world.summary().shape().size(), exits));
    }
    String error = "world " + world.id() + ": not all of its programs have exited: it ";
    return world.end().isPresent()
        ? new Verdict.Failed<>(error + world.end().get().how())
        : new Verdict.Pending<>(world);
  }

  private static ProcExit exit(ProcHealth end) {
    if (end instanceof ProcHealth.Exited exited) {
      return exited.exit();
    }
    return end instanceof ProcHealth.Completed ? COMPLETED : UNKNOWN;
  }
}
