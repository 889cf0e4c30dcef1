package io.rankmesh.internal.recorder;

import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.FinishedWorld.Exit;
import io.rankmesh.admin.FinishedWorld.Outcome;
import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.history.WorldHistory;
import io.rankmesh.internal.protocol.Notification.LastState;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The history of an existing world, and the state from which its outcome is derived. */
final class Recording {
  private final WorldId world;
  private final Instant createdAt;
  private WorldHistory history;
  private Shape shape = Shape.unknown();
  private Labels labels = Labels.none();
  private List<HostInfo> hosts = List.of();
  private WorldStatus status = new WorldStatus.AwaitingCreation();
  private WorldProblems causes = WorldProblems.none(); // the failures since the world was last up
  private Optional<Instant> overAt = Optional.empty();
  private WorldProblems jobFailure = WorldProblems.none();
  private Optional<LastState> last = Optional.empty();

  Recording(WorldId world, Instant createdAt) {
    this.world = world;
    this.createdAt = createdAt;
    this.history = new WorldHistory(world);
  }

  WorldHistory history() {
    return history;
  }

  Shape shape() {
    return shape;
  }

  void reshape(Shape next) {
    shape = next;
  }

  /** Returns whether ranks of the world may be running. */
  boolean isRunning() {
    return !status.isOver();
  }

  /** Frees the memory of the history, and begins a new one. */
  void discardHistory(Instant at) {
    history = WorldHistory.discarded(world, at);
  }

  void observe(Instant at, WorldSnapshot state) {
    history.observe(at, state);
    shape = state.shape();
    labels = state.labels();
    hosts = state.hosts();
    transition(at, state.status(), state.causes());
  }

  void record(Instant at, WorldEvent.Change event) {
    history.record(at, event);
    switch (event) {
      case WorldEvent.Created created -> shape = created.shape();
      case WorldEvent.Live _ -> transition(at, new WorldStatus.Live(), WorldProblems.none());
      case WorldEvent.Degraded _ ->
          transition(at, new WorldStatus.Degraded(), WorldProblems.none());
      case WorldEvent.Unhealthy unhealthy ->
          transition(at, new WorldStatus.Unhealthy(at), unhealthy.causes());
      case WorldEvent.CausesChanged changed -> causes = changed.causes();
      case WorldEvent.Completed _ ->
          transition(at, new WorldStatus.Completed(), WorldProblems.none());
      case WorldEvent.Failed failed -> transition(at, new WorldStatus.Failed(), failed.causes());
      default -> {}
    }
  }

  private void transition(Instant at, WorldStatus next, WorldProblems why) {
    status = next;
    causes = why;
    overAt = next.isOver() ? overAt.or(() -> Optional.of(at)) : Optional.empty();
  }

  /**
   * Records the result of a job. A success clears an earlier failure; a failure replaces it only if
   * it names a rank.
   */
  void jobEnded(Instant at, WorldProblems failure) {
    if (failure.isEmpty() || jobFailure.isEmpty() || failure.first().isPresent()) {
      jobFailure = failure;
    }
    failure.first().ifPresent(thrown -> history.failed(at, thrown));
  }

  void recordLastState(LastState state) {
    last = Optional.of(state);
    WorldSnapshot end = state.state();
    status = end.status();
    causes = end.causes();
  }

  /**
   * Returns the finished world. Called when the world is removed.
   *
   * @param evictedFor the causes, if it was evicted
   */
  FinishedWorld finish(Instant at, Optional<WorldProblems> evictedFor) {
    WorldSnapshot state =
        last.map(LastState::state)
            .orElseGet(
                () -> new WorldSnapshot(world, shape, status, labels, hosts, List.of(), List.of()));
    Outcome outcome = outcome(evictedFor.isPresent());
    if (!jobFailure.isEmpty() && causes.first().isEmpty() && !status.isOver()) {
      outcome = Outcome.FAILED;
      state = state.with(new WorldStatus.Failed(), jobFailure);
      causes = jobFailure;
    }
    WorldProblems why =
        switch (outcome) {
          case COMPLETED, STOPPED -> WorldProblems.none();
          case FAILED -> causes;
          case EVICTED -> evictedFor.orElseThrow();
        };
    int unique =
        last.map(known -> known.state().uid().value().hashCode()).orElseGet(createdAt::hashCode);
    String id = HexFormat.of().toHexDigits(unique);
    return new FinishedWorld(id, state, outcome, exits(state), why, createdAt, overAt.orElse(at));
  }

  /**
   * Returns how the world has ended. If all programs have exited, their exit codes decide, even
   * after an eviction.
   */
  private Outcome outcome(boolean isEvicted) {
    if (status.isOver()) {
      return status instanceof WorldStatus.Completed ? Outcome.COMPLETED : Outcome.FAILED;
    }
    return isEvicted
        ? Outcome.EVICTED
        : causes.first().isEmpty() ? Outcome.STOPPED : Outcome.FAILED;
  }

  private static List<Exit> exits(WorldSnapshot state) {
    Map<ProcHealth, List<Integer>> ranks = new LinkedHashMap<>();
    for (ProcInfo proc : state.procs()) {
      ProcHealth health =
          proc.health() instanceof ProcHealth.Exited exited
              ? new ProcHealth.Exited(new ProcExit(exited.exit().outcome(), List.of()))
              : proc.health();
      ranks.computeIfAbsent(health, same -> new ArrayList<>()).add(proc.proc().rank().value());
    }
    return ranks.entrySet().stream()
        .map(same -> new Exit(RankSet.of(same.getValue()), same.getKey()))
        .toList();
  }
}
