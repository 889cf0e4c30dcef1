package io.rankmesh.internal.controlplane.core.reconcile;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.controlplane.core.health.Causes;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.WorldRestarts;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.host.ProcStarts;
import io.rankmesh.protocol.system.ProcSupervisionState;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.topology.ProcStart;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Starts ranks that wait for a host: lost ones, ones that were stopped for a restart, and new ones.
 */
public record RankRestarts(MeshState state, RankPlacement placement) {
  /** The guard of a lost host kills its programs within 4 s. JVM procs exit immediately. */
  private static final Duration PROGRAMS_KILLED_WITHIN = Duration.ofSeconds(5);

  // Ranks that have exited

  /**
   * Schedules the restart of a rank whose newest start was lost, if its world is configured for it.
   * If the old process may still be running, its host terminates it.
   */
  public void lost(WorldState world, ProcSlot slot, ProcHealth health, Instant now) {
    if (!state.isStopping(world.id())
        && world.request().isPresent()
        && world.request().get().recovery() instanceof Recovery.Respawn limits
        && world.restarts().died(slot, Causes.cut(health.toString()), limits, now)) {
      state.changed(world);
    }
  }

  /**
   * Handles the exit of a rank that is restarted on request. Its new host is used from now on. A
   * host without any other rank of the world is released.
   */
  public void stopped(WorldState world, ProcSlot slot) {
    int rank = slot.proc().rank().value();
    int before = world.hostRankOf(rank);
    WorldRestarts.Requested restart = world.restarts().requested().get(rank);
    world.restarts().stopped(rank);
    if (restart != null && restart.hostRank().isPresent()) {
      world.move(rank, restart.hostRank().get());
      release(world, before);
      if (rank == 0) {
        world.rendezvous(Optional.empty());
      }
    }
    state.ledger().remove(slot.proc());
    world.put(slot.at(new ProcSlot.Stopped()));
    state.changed(world);
  }

  /** Handles the exit of a rank that was removed from its world, and releases its host. */
  public void removed(WorldState world, ProcSlot slot) {
    int rank = slot.proc().rank().value();
    int before = world.hostRankOf(rank);
    Optional<Integer> destination =
        Optional.ofNullable(world.restarts().requested().get(rank))
            .flatMap(WorldRestarts.Requested::hostRank);
    state.ledger().remove(slot.proc());
    state.addresses().unbind(slot.proc());
    world.remove(slot);
    world.restarts().handedOver(rank, Optional.empty());
    release(world, before);
    destination.ifPresent(hostRank -> release(world, hostRank));
    state.changed(world);
    if (slot.start() != ProcSlot.NEVER) {
      state.publish(world, new WorldEvent.ProcLost(slot.proc(), new ProcHealth.Removed()));
    }
  }

  private void release(WorldState world, int hostRank) {
    world.removeEmptyHost(hostRank).ifPresent(state.hosts()::release);
  }

  /** Returns whether the newest start of the rank has terminated. */
  boolean hasTerminated(ProcSlot slot) {
    return slot.isLost()
        || slot.hasCompleted()
        || slot.joined().isPresent() && state.ledger().isGone(slot.proc());
  }

  /**
   * Returns whether the rank was lost with its host, and has no lease that would have stopped it.
   */
  public boolean mayStillRun(WorldState world, ProcSlot slot) {
    Optional<ProcHealth> health =
        slot.stage() instanceof ProcSlot.Lost lost
            ? Optional.of(lost.health())
            : state
                .ledger()
                .state(slot.proc())
                .filter(slot::isJoinOf)
                .map(ProcSupervisionState::health);
    return !world.respawns()
        && health.equals(Optional.of(new ProcHealth.Expired(true)))
        && slot.host().filter(host -> !state.isRemoved(host.clusterNode())).isEmpty();
  }

  /** Asks the hosts to stop these ranks gracefully. */
  void terminate(Collection<ProcSlot> slots) {
    Map<HostNode, List<ProcStart>> byHost = new LinkedHashMap<>();
    slots.forEach(
        slot ->
            byHost
                .computeIfAbsent(slot.host().orElseThrow(), host -> new ArrayList<>())
                .add(new ProcStart(slot.proc(), slot.start())));
    byHost.forEach(
        (host, procs) ->
            ProcStarts.of(procs)
                .forEach(some -> state.emit(new Effect.TerminateProcs(host, some))));
  }

  /** Returns why no rank of the world can be restarted or removed, if that is the case. */
  Optional<Refusal> refusal(WorldId id) {
    String subject = "world " + id;
    Optional<WorldState> world = state.world(id).filter(its -> its.request().isPresent());
    if (world.isEmpty()) {
      return Optional.of(new Refusal(subject, "it does not exist", "create it first"));
    }
    if (state.isStopping(id)) {
      return Optional.of(new Refusal(subject, "it is being stopped", "create it again"));
    }
    return world.get().status().isOver()
        ? Optional.of(new Refusal(subject, "its programs have exited", "create it again"))
        : Optional.empty();
  }

  // Starts

  /** Delays restarts in a world that had programs on a lost host. */
  public void awaitProgramsKilled(WorldState world) {
    if (world.runsPrograms()) {
      world.restarts().hold(true);
      state.emit(
          new Effect.StartDeadline(
              new Deadline.ProgramsKilled(world.id()), PROGRAMS_KILLED_WITHIN));
    }
  }

  /** Permits restarts again. */
  public void programsKilled(WorldId id) {
    state.world(id).ifPresent(world -> world.restarts().hold(false));
  }

  /**
   * Starts waiting ranks if hosts are available. The ranks of a host start together: on the same
   * host if it is running, else on a spare host. Call this method after every input that may have
   * changed either.
   */
  public void startWaiting(Instant now) {
    for (WorldState world : state.worlds()) {
      if (!world.restarts().isReady(world) || state.isStopping(world.id())) {
        continue;
      }
      if (world.restartsJointly()) {
        restartAll(world, now);
      } else {
        world.restarts().waiting(world).forEach((rank, some) -> start(world, rank, some, now));
      }
    }
  }

  /**
   * Restarts every rank as soon as all hosts are available. If ranks were lost, running procs are
   * replaced. Otherwise, their actors stop first.
   */
  private void restartAll(WorldState world, Instant now) {
    Map<Integer, RankSet> ranks = world.ranksByHost();
    List<HostNode> hosts = new ArrayList<>();
    for (int hostRank : ranks.keySet()) {
      if (world.hosts().at(hostRank).isEmpty()) {
        placement.useSpareHost(world, hostRank, now);
      }
      world.hosts().at(hostRank).filter(state.hosts()::isUsable).ifPresent(hosts::add);
    }
    if (hosts.size() < ranks.size()) {
      return;
    }
    boolean isRequested = world.restarts().isOnlyRequested();
    List<ProcSlot> running = isRequested ? running(world) : List.of();
    state.changed(world);
    if (!running.isEmpty()) {
      running.forEach(slot -> world.restarts().request(slot, Optional.empty()));
      terminate(running);
      return;
    }
    world.rendezvous(Optional.empty());
    world.restartCounts(world.restartCounts().allRestarted(world.shape().size()));
    ranks.forEach(
        (hostRank, some) -> {
          ProcStarts starts = world.restart(some, hostRank, state.nextStart(now));
          if (!isRequested) {
            some.stream().forEach(world.restarts()::missing);
          }
          placement.spawn(world, world.hosts().at(hostRank).orElseThrow(), starts);
        });
  }

  /** Returns the ranks whose newest start was requested from a host and has not terminated. */
  List<ProcSlot> running(WorldState world) {
    return world.slots().stream()
        .filter(slot -> slot.host().isPresent() && !slot.isStopped() && !hasTerminated(slot))
        .toList();
  }

  private void start(WorldState world, int hostRank, RankSet waiting, Instant now) {
    if (world.hosts().at(hostRank).isEmpty()) {
      placement.useSpareHost(world, hostRank, now);
    }
    Optional<HostNode> host = world.hosts().at(hostRank).filter(state.hosts()::isUsable);
    if (host.isPresent()) {
      world.restartCounts(world.restartCounts().restarted(startedBefore(world, waiting)));
      ProcStarts starts = world.restart(waiting, hostRank, state.nextStart(now));
      state.changed(world);
      placement.spawn(world, host.get(), starts);
    }
  }

  /** Omits the ranks that a resize has added. */
  private static RankSet startedBefore(WorldState world, RankSet ranks) {
    return RankSet.of(
        ranks.stream()
            .filter(
                rank ->
                    world
                        .slot(world.id().proc(rank))
                        .filter(slot -> slot.start() != ProcSlot.NEVER)
                        .isPresent()));
  }
}
