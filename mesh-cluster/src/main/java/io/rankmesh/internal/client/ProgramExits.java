package io.rankmesh.internal.client;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcExit.Outcome;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.client.Verdict.Failed;
import io.rankmesh.internal.client.Verdict.Failing;
import io.rankmesh.internal.client.Verdict.Ignored;
import io.rankmesh.internal.client.Verdict.Pending;
import io.rankmesh.internal.client.Verdict.Reached;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ValueMesh;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The goal that all programs of a world have exited. It also collects the exits from events,
 * because the world may be stopped as soon as it is over.
 */
final class ProgramExits implements Goal<Optional<WorldSnapshot>, ValueMesh<ProcExit>> {
  private static final ProcExit COMPLETED = new ProcExit(new Outcome.Exited(0), List.of());
  private static final ProcExit UNKNOWN = new ProcExit(new Outcome.Forgotten(), List.of());

  private final WorldId world;
  private final int size;
  private final Supplier<TerminationCause> termination;
  private final Map<Integer, ProcExit> exits = new HashMap<>();

  /**
   * @param termination why the world is missing, as far as this client knows
   */
  ProgramExits(WorldId world, int size, Supplier<TerminationCause> termination) {
    this.world = world;
    this.size = size;
    this.termination = termination;
  }

  @Override
  public Deadlines deadlines() {
    return Deadlines.NONE;
  }

  @Override
  public Verdict<ValueMesh<ProcExit>> onState(Optional<WorldSnapshot> state, Instant now) {
    if (state.isEmpty()) {
      return new Failing<>(error(termination.get().how()));
    }
    if (!state.get().status().isOver()) {
      return new Pending<>(List.of());
    }
    state.get().procs().forEach(proc -> record(proc.proc(), proc.health()));
    return reached(state.get().status() instanceof WorldStatus.Completed ? COMPLETED : UNKNOWN);
  }

  @Override
  public Verdict<ValueMesh<ProcExit>> onChange(WorldEvent.Change change, Instant now) {
    if (change instanceof WorldEvent.ProcJoined joined) {
      exits.remove(joined.proc().rank().value());
    } else if (change instanceof WorldEvent.ProcLost lost) {
      record(lost.proc(), lost.health());
    } else if (change instanceof WorldEvent.ProcCompleted completed) {
      record(completed.proc(), new ProcHealth.Completed());
    } else if (change instanceof WorldEvent.Completed) {
      return reached(COMPLETED);
    } else if (change instanceof WorldEvent.Failed) {
      return reached(UNKNOWN);
    } else if (change instanceof WorldEvent.Stopped) {
      return new Failed<>(error(TerminationCause.STOPPED.how()));
    } else if (change instanceof WorldEvent.Evicted evicted) {
      return new Failed<>(error("was evicted" + TerminationCause.lines(evicted.causes().lines())));
    }
    return new Ignored<>();
  }

  private void record(ProcId proc, ProcHealth health) {
    if (health instanceof ProcHealth.Completed) {
      exits.put(proc.rank().value(), COMPLETED);
    } else if (health instanceof ProcHealth.Exited exited) {
      exits.put(proc.rank().value(), exited.exit());
    }
  }

  /**
   * @param others the exit status of the ranks whose exit was not reported
   */
  private Verdict<ValueMesh<ProcExit>> reached(ProcExit others) {
    return new Reached<>(ValueMesh.of(size, rank -> exits.getOrDefault(rank, others)));
  }

  private String error(String why) {
    return "world " + world + ": not all of its programs have exited: it " + why;
  }
}
