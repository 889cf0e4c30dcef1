package io.rankmesh.internal.controlplane.core.shutdown;

import io.rankmesh.admin.FailureGroup;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.WorldShutdown;
import io.rankmesh.topology.ProcId;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Builds the last state of a world, in which stopped ranks are distinguished from failed ones. */
final class LastStates {
  /** The most stuck members that are listed, so that the state fits into a message. */
  private static final int MAX_STUCK = 20;

  private LastStates() {}

  /**
   * Returns the state in which a world has ended. If its stop began before a takeover, only the
   * failed ranks are listed.
   *
   * @param after the state when the stop is complete
   */
  static WorldSnapshot of(WorldShutdown shutdown, WorldSnapshot after) {
    Optional<WorldSnapshot> before = shutdown.before();
    BitSet failedSince = lost(after);
    before.ifPresent(state -> failedSince.andNot(lost(state)));
    Map<ProcId, ProcInfo> procs = new TreeMap<>();
    before.ifPresent(state -> state.procs().forEach(proc -> procs.put(proc.proc(), stopped(proc))));
    after.procs().stream()
        .filter(proc -> failedSince.get(proc.proc().rank().value()))
        .forEach(proc -> procs.put(proc.proc(), proc));
    WorldSnapshot state =
        before.orElseGet(
            () -> after.with(after.hosts(), List.of(), List.of()).with(after.problems()));
    return new WorldSnapshot(
        state.world(),
        state.uid(),
        state.shape(),
        status(state, after),
        state.labels(),
        state.hosts(),
        List.of(),
        List.copyOf(procs.values()),
        state.pending(),
        problems(shutdown, after),
        state.restartsLostRanks(),
        state.gracePeriod(),
        state.inputs(),
        false,
        state.replicas());
  }

  /**
   * Returns the final problems of a world, including failures reported during its stop. An eviction
   * keeps its causes even if unreachable ranks have returned. A service's stuck members are listed,
   * because they keep it from starting again.
   */
  private static WorldProblems problems(WorldShutdown shutdown, WorldSnapshot after) {
    WorldProblems last = after.problems();
    if (!shutdown.stuckMembers().isEmpty()) {
      return last.with(shutdown.stuckMembers().stream().limit(MAX_STUCK).toList());
    }
    return shutdown
        .ending()
        .evictedFor()
        .map(causes -> last.first().isPresent() ? last.with(causes.others()) : causes)
        .orElse(last);
  }

  /**
   * Returns the final status of a world, which is UNHEALTHY if an actor failure was reported during
   * its stop.
   */
  private static WorldStatus status(WorldSnapshot state, WorldSnapshot after) {
    List<FailureGroup> known = state.problems().groups();
    return after.problems().groups().stream()
        .filter(group -> group.first().actor().isPresent() && state.status().isUp())
        .filter(group -> !known.contains(group))
        .<WorldStatus>map(group -> new WorldStatus.Unhealthy(group.first().at()))
        .findFirst()
        .orElse(state.status());
  }

  private static BitSet lost(WorldSnapshot world) {
    BitSet ranks = new BitSet();
    world.problems().groups().stream()
        .filter(group -> group.first().actor().isEmpty() && !world.status().isUp())
        .forEach(group -> group.ranks().stream().forEach(ranks::set));
    return ranks;
  }

  private static ProcInfo stopped(ProcInfo proc) {
    boolean isRunning =
        proc.health() instanceof ProcHealth.Alive || proc.health().isStoppedOnRequest();
    return isRunning ? proc.with(new ProcHealth.Stopped()) : proc;
  }
}
