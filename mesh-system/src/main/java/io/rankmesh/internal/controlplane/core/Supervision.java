package io.rankmesh.internal.controlplane.core;

import io.rankmesh.admin.FailedActor;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.controlplane.core.health.Causes;
import io.rankmesh.internal.controlplane.core.health.Evictions;
import io.rankmesh.internal.controlplane.core.reconcile.RankPlacement;
import io.rankmesh.internal.controlplane.core.reconcile.RankRestarts;
import io.rankmesh.internal.controlplane.core.routing.Routing;
import io.rankmesh.internal.controlplane.core.shutdown.Shutdowns;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.SupervisionLedger;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.host.ProcStarts;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.system.ProcSupervisionState;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Handles reports on procs from hosts, agents and the cluster, and updates their worlds. */
record Supervision(
    MeshState state,
    Shutdowns shutdowns,
    Routing routing,
    RankPlacement placement,
    RankRestarts restarts,
    Evictions evictions) {
  private static final long UNKNOWN_PID = 0;

  /**
   * Resets the eviction deadline of a world that waits for the proc, because the proc's restart is
   * making progress.
   */
  void procLoading(ProcId proc, long start, String hostNode, String progress, Instant now) {
    Optional<ProcSlot> waiting =
        slot(proc, start).filter(slot -> slot.stage() instanceof ProcSlot.Scheduled);
    if (waiting.isPresent() && !state.isStopping(proc.world())) {
      WorldState world = state.world(proc.world()).orElseThrow();
      world.put(waiting.get().at(new ProcSlot.Scheduled(hostNode, progress)));
      state.cancelEviction(world);
      evictions.review(world, now);
    }
  }

  void procWarning(ProcId proc, long start, String warning) {
    if (slot(proc, start).isPresent()) {
      state.publish(
          state.world(proc.world()).orElseThrow(), new WorldEvent.ProcWarning(proc, warning));
    }
  }

  void procStarted(ProcId proc, long start, String hostNode, long pid) {
    slot(proc, start)
        .filter(slot -> slot.stage() instanceof ProcSlot.Scheduled)
        .map(slot -> slot.at(new ProcSlot.Started(hostNode, pid)))
        .ifPresent(started -> state.world(proc.world()).orElseThrow().put(started));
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

  /**
   * Handles the exit of a process, once per start. The exit of an older start is only added to the
   * failures of its world.
   */
  void procExited(ProcId proc, long start, ProcExit exit, Instant now) {
    ProcHealth health =
        exit.isClean() && isProgram(proc)
            ? new ProcHealth.Completed()
            : new ProcHealth.Exited(exit);
    slot(proc, start)
        .filter(slot -> !slot.isStopped())
        .ifPresent(
            slot -> {
              WorldState world = state.world(proc.world()).orElseThrow();
              world
                  .restarts()
                  .handedOver(
                      proc.rank().value(),
                      Optional.of(new ProcHealth.Restarting(exit.restartableActors()))
                          .filter(
                              its -> world.restarts().isRequested(slot) && world.hasRankOf(slot)));
            });
    slot(proc, start)
        .ifPresentOrElse(
            slot -> lost(slot, health, now), () -> exitedBeforeRestart(proc, start, exit, now));
  }

  /**
   * Records the failure of an older start. When all ranks are restarted together, the first report
   * may come from a rank that failed because of another. The exit of a process that its host has
   * replaced is not a failure, and has no timestamp.
   */
  private void exitedBeforeRestart(ProcId proc, long start, ProcExit exit, Instant now) {
    Optional<WorldState> world =
        state
            .world(proc.world())
            .filter(w -> !state.isStopping(w.id()) && start > state.newestStartOfStopped(w.id()));
    Optional<ProcSlot> newer = world.flatMap(w -> w.slot(proc));
    if (newer.isPresent() && !exit.isClean() && exit.at().isPresent()) {
      String node = newer.get().host().map(HostNode::node).orElse("");
      RankFailure failure =
          RankFailure.ofProc(proc, new ProcHealth.Exited(exit), now, node, UNKNOWN_PID);
      world.get().failures().addLate(failure);
      state.changed(world.get());
    }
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
    procs.stream()
        .flatMap(proc -> slot(proc.proc(), proc.start()).stream())
        .filter(slot -> slot.joined().isEmpty())
        .forEach(slot -> lost(slot, new ProcHealth.Exited(exit), now));
  }

  private Optional<ProcSlot> slot(ProcId proc, long start) {
    return state
        .world(proc.world())
        .flatMap(world -> world.slot(proc))
        .filter(slot -> slot.start() == start);
  }

  /** Marks the newest start of a rank as lost. */
  void lost(ProcSlot slot, ProcHealth health, Instant now) {
    if (slot.joined().isPresent()) {
      loseJoined(slot, health, now);
    } else if (!slot.isLost() && !slot.hasCompleted()) {
      losePending(slot, health, now);
    }
  }

  /**
   * If the proc's own node is a member of the cluster, the node is downed immediately, without
   * waiting for the failure detector. The node of a host outlives its procs.
   */
  private void loseJoined(ProcSlot slot, ProcHealth health, Instant now) {
    Optional<ProcSupervisionState> lost = state.ledger().update(slot.proc(), health);
    if (lost.isPresent()) {
      ClusterNode node = slot.joined().orElseThrow().member();
      if (!state.hosts().isHost(node.address())) {
        state.emit(new Effect.DownNode(node));
      }
      routing.procsTerminated(List.of(lost.get()));
      healthChanged(lost.get(), now);
    }
  }

  private void losePending(ProcSlot slot, ProcHealth health, Instant now) {
    ProcSlot lost = slot.at(new ProcSlot.Lost(health, slot.isAssumed()));
    Optional<WorldState> world = state.world(slot.proc().world());
    world.ifPresent(its -> its.put(lost));
    if (world.isPresent() && !state.isStopping(world.get().id())) {
      failed(world.get(), slot, health, now);
      newestLost(world.get(), lost, health, now);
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
        state.world(proc.world()).ifPresent(world -> evictions.review(world, now));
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
    if (known.isEmpty() || state.isStopping(proc.world())) {
      return;
    }
    WorldState world = known.get();
    Optional<ProcSlot> slot = world.slot(proc).filter(newest -> newest.isJoinOf(after));
    if (isLost && slot.isPresent()) {
      failed(world, slot.get(), after.health(), now);
      newestLost(world, slot.get(), after.health(), now);
    } else if (slot.filter(its -> !world.hasRankOf(its)).isEmpty()) {
      if (slot.isPresent() && !(after.health() instanceof ProcHealth.Alive)) {
        world.failures().unreachable(slot.get().failure(after.health(), now));
        state.publish(world, new WorldEvent.ProcLost(proc, after.health()));
      } else {
        world.failures().reachable(proc.rank().value());
      }
      evictions.review(world, now);
    }
  }

  /**
   * Records the failure of a rank, unless it was stopped on request. A removed node counts as
   * failed from the time it stopped responding.
   */
  private static void failed(WorldState world, ProcSlot slot, ProcHealth health, Instant now) {
    if (!(health instanceof ProcHealth.Completed) && !world.restarts().isRequested(slot)) {
      Instant at =
          health instanceof ProcHealth.Expired
              ? world.failures().unreachableSince(slot.proc().rank().value()).orElse(now)
              : now;
      world.failures().add(slot.failure(health, at));
    }
  }

  /**
   * Handles the loss of a rank's newest start. Stops everything if the world manages the system and
   * does not restart ranks.
   */
  private void newestLost(WorldState world, ProcSlot slot, ProcHealth health, Instant now) {
    if (world.restarts().isRequested(slot)
        && world.hasRankOf(slot)
        && restarts.mayStillRun(world, slot)) {
      world.restarts().remove(slot.proc().rank().value());
      failed(world, slot, health, now);
    }
    if (world.restarts().isRequested(slot)) {
      if (health instanceof ProcHealth.Expired && !isHostRemoved(slot)) {
        return; // the process has left the cluster; its host reports its exit
      }
      if (world.hasRankOf(slot)) {
        restarts.stopped(world, slot);
        state.publish(
            world,
            new WorldEvent.ProcLost(
                slot.proc(),
                world
                    .restarts()
                    .handedOver(slot.proc().rank().value())
                    .orElseGet(ProcHealth.Restarting::new)));
      } else {
        restarts.removed(world, slot);
      }
      evictions.review(world, now);
      return;
    }
    state.changed(world);
    world.ended(slot.proc().rank().value(), health);
    if (health instanceof ProcHealth.Completed) {
      state.publish(world, new WorldEvent.ProcCompleted(slot.proc()));
      evictions.review(world, now);
      return;
    }
    restarts.lost(world, slot, health, now);
    state.publish(world, new WorldEvent.ProcLost(slot.proc(), health));
    evictions.review(world, now);
    if (world.managesSystem()
        && world.request().orElseThrow().recovery() instanceof Recovery.Evict) {
      shutdowns.stopEverything();
    }
  }

  private boolean isHostRemoved(ProcSlot slot) {
    return slot.host().filter(host -> state.isRemoved(host.clusterNode())).isPresent();
  }

  /**
   * Checks a proc that another one could not reach. That report alone is not evidence that the proc
   * is lost: the sender's link may be broken, or the proc slow. The request to start the proc is
   * therefore resent. Its host ignores the duplicate, but reports again if the process has exited.
   */
  void check(ProcId proc) {
    Optional<WorldState> world = state.world(proc.world()).filter(w -> !state.isStopping(w.id()));
    Optional<ProcSlot> slot =
        world
            .flatMap(w -> w.slot(proc).filter(w::hasRankOf))
            .filter(s -> !state.ledger().isGone(proc));
    Optional<HostNode> host = slot.flatMap(ProcSlot::host).filter(state.hosts()::contains);
    if (host.isPresent()) {
      int rank = proc.rank().value();
      RankSet ranks = RankSet.range(rank, rank + 1);
      placement.spawn(
          world.get(), host.get(), new ProcStarts(proc.world(), ranks, slot.get().start()));
    }
  }
}
