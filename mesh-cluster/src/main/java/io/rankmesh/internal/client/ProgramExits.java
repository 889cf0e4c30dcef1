package io.rankmesh.internal.client;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.SystemSnapshot.EndedWorld;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.client.Verdict.Failed;
import io.rankmesh.internal.client.Verdict.Pending;
import io.rankmesh.internal.client.Verdict.Reached;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ValueMesh;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The goal that all programs of a world have exited, even if it was removed since. */
final class ProgramExits implements Goal<SystemSnapshot, ValueMesh<ProcExit>> {
  private static final ProcExit COMPLETED = new ProcExit(new Outcome.Exited(0), List.of());
  private static final ProcExit UNKNOWN = new ProcExit(new Outcome.Forgotten(), List.of());

  private final WorldId world;
  private final Function<SystemSnapshot, TerminationCause> whyMissing;

  /**
   * @param whyMissing why the world is missing from a state
   */
  ProgramExits(WorldId world, Function<SystemSnapshot, TerminationCause> whyMissing) {
    this.world = world;
    this.whyMissing = whyMissing;
  }

  @Override
  public WaitLimits limits() {
    return WaitLimits.NONE;
  }

  @Override
  public Verdict<ValueMesh<ProcExit>> onState(SystemSnapshot state, Instant now) {
    Optional<WorldSnapshot> over =
        Stream.concat(state.worlds().stream(), state.ended().stream().map(EndedWorld::last))
            .filter(its -> its.status().isOver())
            .findFirst();
    if (over.isPresent()) {
      return new Reached<>(exits(over.get()));
    }
    if (!state.worlds().isEmpty()) {
      return new Pending<>(List.of());
    }
    return new Failed<>(error(whyMissing.apply(state).how()));
  }

  private static ValueMesh<ProcExit> exits(WorldSnapshot over) {
    Map<ProcId, ProcHealth> ends = over.endedWithoutJoin();
    over.procs().forEach(proc -> ends.put(proc.proc(), proc.health()));
    return ValueMesh.of(
        over.shape().size(),
        rank ->
            over.status() instanceof WorldStatus.Completed
                ? COMPLETED
                : Optional.ofNullable(ends.get(over.world().proc(rank)))
                    .map(ProgramExits::exit)
                    .orElse(UNKNOWN));
  }

  private static ProcExit exit(ProcHealth end) {
    if (end instanceof ProcHealth.Exited exited) {
      return exited.exit();
    }
    return end instanceof ProcHealth.Completed ? COMPLETED : UNKNOWN;
  }

  private String error(String why) {
    return "world " + world + ": not all of its programs have exited: it " + why;
  }
}
