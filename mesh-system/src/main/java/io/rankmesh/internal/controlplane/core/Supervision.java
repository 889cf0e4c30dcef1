package io.rankmesh.internal.controlplane.core;

import io.rankmesh.admin.FailedActor;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.controlplane.core.health.Causes;
import io.rankmesh.internal.controlplane.core.routing.Routing;
import io.rankmesh.internal.controlplane.core.shutdown.Shutdowns;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState.Completed;
import io.rankmesh.internal.controlplane.core.state.RankState.Lost;
import io.rankmesh.internal.controlplane.core.state.RankState.Pending;
import io.rankmesh.internal.controlplane.core.state.RankState.Running;
import io.rankmesh.internal.controlplane.core.state.RankState.Starting;
import io.rankmesh.internal.controlplane.core.state.RankState.Stopping;
import io.rankmesh.internal.controlplane.core.state.RankState.Unknown;
import io.rankmesh.internal.controlplane.core.state.SupervisionLedger;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.ProcStarts;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.system.ProcSupervisionState;
import io.rankmesh.topology.ProcId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Turns reports on procs from hosts, agents and the cluster into the observed state of their ranks.
 * The reconciler decides what follows from it.
 */
record Supervision(MeshState state, Shutdowns shutdowns, Routing routing) {

  /**
   * Resets the eviction deadline of a world that waits for the proc, because the proc's restart is
   * making progress.
   */
  void procLoading(ProcId proc, long start, String progress) {
    if (starting(proc, start, new Starting(progress, Optional.empty()))
        && !state.isStopping(proc.world())) {
      state.cancelEviction(state.world(proc.world()).orElseThrow());
    }
  }

  void procWarning(ProcId proc, long start, String warning) {
    if (slot(proc, start).isPresent()) {
      state.publish(
          state.world(proc.world()).orElseThrow(), new WorldEvent.ProcWarning(proc, warning));
    }
  }

  void procStarted(ProcId proc, long start, String hostNode, long pid) {
    starting(proc, start, Starting.as(pid, hostNode));
  }

  /** Records the progress of a start, and returns whether it had no process yet. */
  private boolean starting(ProcId proc, long start, Starting next) {
    Optional<ProcSlot> slot =
        slot(proc, start)
            .filter(its -> its.state() instanceof Starting before && before.pid().isEmpty());
    slot.ifPresent(its -> state.world(proc.world()).orElseThrow().ranks().transition(its, next));
    return slot.isPresent();
  }

  /** A proc counts as unreachable while its process is unresponsive or its host is unreachable. */
  void procResponsiveness(ProcId proc, long start, boolean isResponsive, Instant now) {
    Optional<JoinRequest> joined = slot(proc, start).flatMap(ProcSlot::joined);
    boolean isReachable =
        isResponsive && joined.filter(j -> state.ledger().isUnreachable(j.member())).isEmpty();
    joined
        .flatMap(
            j ->
                state
                    .ledger()
                    .update(
                        proc, isReachable ? new ProcHealth.Alive() : new ProcHealth.Expired(false)))
        .ifPresent(changed -> healthChanged(changed, now));
  }

  /** Handles the exit of a process. The exit of an older start is a repeated report. */
  void procExited(ProcId proc, long start, ProcExit exit, Instant now) {
    ProcHealth health =
        exit.isClean() && isProgram(proc)
            ? new ProcHealth.Completed()
            : new ProcHealth.Exited(exit);
    ended(slot(proc, start).stream().toList(), health, now);
  }

  private boolean isProgram(ProcId proc) {
    return state.world(proc.world()).filter(WorldState::runsPrograms).isPresent();
  }

  /**
   * Returns a join request on behalf of a program that exited before its agent could join, so that
   * its rank is reported like that of any other program.
   */
  Optional<JoinRequest> lateJoin(ProcId proc, long start) {
    return isProgram(proc) ? slot(proc, start).flatMap(ProcSlot::lateJoin) : Optional.empty();
  }

  /** Marks procs that the host refuses to start as lost, with the refusal as the reason. */
  void spawnRefused(ProcStarts procs, Refusal refusal, Instant now) {
    ProcExit exit = new ProcExit(new ProcExit.Outcome.NotStarted(refusal.toString()), List.of());
    List<ProcSlot> refused =
        procs.stream()
            .flatMap(proc -> slot(proc.proc(), proc.start()).stream())
            .filter(slot -> slot.state() instanceof Starting || slot.state() instanceof Unknown)
            .toList();
    ended(refused, new ProcHealth.Exited(exit), now);
  }

  private Optional<ProcSlot> slot(ProcId proc, long start) {
    return state
        .world(proc.world())
        .flatMap(world -> world.slot(proc))
        .filter(slot -> slot.start() == start);
  }

  /**
   * Handles starts that have ended together, by the word of their host or because it is gone. A
   * proc's own cluster node is downed without waiting for the failure detector.
   */
  void ended(List<ProcSlot> slots, ProcHealth health, Instant now) {
    List<ProcSupervisionState> gone = new ArrayList<>();
    for (ProcSlot slot : slots) {
      if (slot.state() instanceof Stopping) {
        handOver(worldOf(slot), slot, health);
      }
      Optional<ProcSupervisionState> last =
          slot.joined().flatMap(join -> state.ledger().update(slot.proc(), health));
      last.ifPresent(gone::add);
      last.map(its -> slot.joined().orElseThrow().member())
          .filter(node -> !state.hosts().isHost(node.address()))
          .ifPresent(node -> state.emit(new Effect.DownNode(node)));
    }
    routing.procsTerminated(gone);
    for (ProcSlot slot : slots) {
      if (slot.state() instanceof Stopping && isStopped(worldOf(slot), health)) {
        stopped(worldOf(slot), slot, health, now);
      } else if (slot.hasProcess()) {
        lost(worldOf(slot), slot, health, now);
      }
    }
  }

  private WorldState worldOf(ProcSlot slot) {
    return state.world(slot.proc().world()).orElseThrow();
  }

  /** Only a lease stops a proc whose host is gone. */
  private static boolean isStopped(WorldState world, ProcHealth health) {
    return world.respawns() || !(health instanceof ProcHealth.Expired);
  }

  /** Keeps the restartable actors of a planned stop. A start that never joined passes them on. */
  private static void handOver(WorldState world, ProcSlot slot, ProcHealth health) {
    Set<String> actors =
        health instanceof ProcHealth.Exited exited ? exited.exit().restartableActors() : Set.of();
    if (world.hasRank(slot.rank()) && isStopped(world, health)) {
      boolean passesOn = actors.isEmpty() && slot.joined().isEmpty();
      world
          .goal()
          .edit(
              slot.rank(),
              goal ->
                  !goal.isPlanned() || passesOn && goal.handedOver().isPresent()
                      ? goal
                      : goal.withHandedOver(Optional.of(new ProcHealth.Restarting(actors))));
    }
  }

  /**
   * Handles the exit of a proc that was asked to stop, which is no failure. In a joint recovery,
   * though, the proc may have failed on its own before, and be the cause of the loss.
   */
  private void stopped(WorldState world, ProcSlot slot, ProcHealth health, Instant now) {
    world.ranks().transition(slot, new Pending());
    world.failures().reachable(slot.rank());
    if (state.isStopping(world.id()) || !world.hasRank(slot.rank())) {
      return;
    }
    Optional<ProcHealth.Restarting> planned = world.goal().handedOver(slot.rank());
    if (planned.isPresent()) {
      state.ledger().remove(slot.proc());
      state.publish(world, new WorldEvent.ProcLost(slot.proc(), planned.get()));
    } else if (health instanceof ProcHealth.Exited exited
        && !exited.exit().isClean()
        && exited.exit().at().isPresent()) {
      world.failures().addLate(slot.failure(health, now));
    }
  }

  /** Handles a start that has ended unasked. A removed node has failed when it became silent. */
  private void lost(WorldState world, ProcSlot slot, ProcHealth health, Instant now) {
    boolean isCompleted = health instanceof ProcHealth.Completed;
    boolean hadJoined = slot.joined().isPresent() || slot.state() instanceof Unknown;
    world
        .ranks()
        .transition(
            slot,
            isCompleted
                ? new Completed(slot.joined())
                : new Lost(health, slot.joined(), hadJoined));
    if (state.isStopping(world.id()) || !world.hasRank(slot.rank())) {
      return;
    }
    if (isCompleted) {
      state.publish(world, new WorldEvent.ProcCompleted(slot.proc()));
      return;
    }
    Optional<Instant> silentSince =
        world
            .failures()
            .unreachableSince(slot.rank())
            .filter(since -> health instanceof ProcHealth.Expired);
    world.failures().add(slot.failure(health, silentSince.orElse(now)));
    state.publish(world, new WorldEvent.ProcLost(slot.proc(), health));
    if (world.managesSystem() && !world.respawns()) {
      shutdowns.stopEverything();
    }
  }

  /** Handles a cluster event about a node, which applies to all procs on the node. */
  void nodeReported(ClusterNode node, ProcHealth health, Instant now) {
    List<ProcSupervisionState> changed = state.ledger().updateNode(node, health);
    if (SupervisionLedger.isFinal(health)) {
      routing.procsTerminated(changed);
    }
    changed.forEach(proc -> healthChanged(proc, now));
  }

  /**
   * Handles the report of a proc's agent.
   *
   * @return the reason why the report was ignored, if it was
   */
  Optional<Refusal> reported(ProcSupervisionState report, Instant now) {
    ProcId proc = report.proc();
    Optional<ProcSupervisionState> known = state.ledger().state(proc);
    if (known.isEmpty()) {
      return ignored(proc, "the proc is not supervised", "it must join first");
    }
    if (!known.get().incarnation().equals(report.incarnation())) {
      return ignored(proc, "the report is from another incarnation", "nothing to do");
    }
    Optional<ProcSupervisionState> after = state.ledger().update(report);
    if (after.isPresent()) {
      publishFailures(known.get(), report);
      if (after.get().health().equals(known.get().health())) {
        state.world(proc.world()).ifPresent(state::wake);
      } else {
        healthChanged(after.get(), now);
      }
    }
    return Optional.empty();
  }

  private static Optional<Refusal> ignored(ProcId proc, String reason, String next) {
    return Optional.of(new Refusal("supervision report of proc " + proc, reason, next));
  }

  private void publishFailures(ProcSupervisionState before, ProcSupervisionState report) {
    Optional<WorldState> world = state.world(report.proc().world());
    if (world.isPresent() && !state.isStopping(world.get().id())) {
      Optional<ProcSlot> slot = world.get().slot(report.proc());
      for (ActorSupervisionEvent event : Causes.newFailures(before, report)) {
        FailedActor failed = Causes.failedActor(event);
        slot.ifPresent(its -> world.get().failures().add(its.failure(event)));
        state.changed(world.get());
        state.publish(world.get(), new WorldEvent.ActorFailed(failed, report.incarnation()));
      }
    }
  }

  private void healthChanged(ProcSupervisionState after, Instant now) {
    ProcId proc = after.proc();
    boolean isLost = SupervisionLedger.isFinal(after.health());
    if (isLost && state.ledger().managesSystem(proc)) {
      shutdowns.stopEverything();
    }
    Optional<WorldState> known = state.world(proc.world());
    known.ifPresent(state::wake);
    Optional<ProcSlot> slot =
        known
            .flatMap(world -> world.slot(proc))
            .filter(its -> its.isJoinOf(after) && its.state() instanceof Running);
    // A proc that is stopping may fall silent or leave the cluster. Its host reports the exit.
    if (slot.isEmpty()) {
      return;
    }
    WorldState world = known.get();
    if (isLost) {
      lost(world, slot.get(), after.health(), now);
    } else if (after.health() instanceof ProcHealth.Alive) {
      world.failures().reachable(proc.rank().value());
    } else if (!state.isStopping(world.id())) {
      world.failures().unreachable(slot.get().failure(after.health(), now));
      state.publish(world, new WorldEvent.ProcLost(proc, after.health()));
    }
  }
}
