package io.rankmesh.internal.controlplane.core.reconcile;

import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState;
import io.rankmesh.internal.controlplane.core.state.RankState.Starting;
import io.rankmesh.internal.controlplane.core.state.RankState.Stopping;
import io.rankmesh.internal.controlplane.core.state.RankState.Unknown;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.OutputSelection.OfReader;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.protocol.host.ProcessGroup;
import io.rankmesh.protocol.host.ProcessGroup.Rendezvous;
import io.rankmesh.protocol.host.ProcessGroup.RestartCounts;
import io.rankmesh.protocol.system.Recovery.Respawn;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.RankSet;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Asks hosts to start and stop procs, and repeats these idempotent requests if they get lost. */
public record Launcher(MeshState state) {
  // Starts

  /** Starts ranks that have a host and no process. */
  public void start(WorldState world, List<ProcSlot> slots, Instant now) {
    if (slots.isEmpty()) {
      return;
    }
    long incarnation = incarnation(world, slots, now);
    RankSet restarted =
        RankSet.of(
            slots.stream()
                .filter(slot -> slot.incarnation() != ProcSlot.NEVER)
                .mapToInt(ProcSlot::rank));
    if (world.runsPrograms() && !restarted.isEmpty()) {
      restartPrograms(world, restarted);
    }
    for (ProcSlot slot : slots) {
      world.ranks().start(slot, incarnation, world.hosts().of(slot).orElseThrow());
    }
    spawn(world, slots.stream().map(slot -> world.slot(slot.proc()).orElseThrow()).toList());
  }

  /**
   * Returns the incarnation number for starting these ranks. Reuses the world's newest one if it is
   * new to all of them, which keeps the stored record small.
   */
  private long incarnation(WorldState world, List<ProcSlot> slots, Instant now) {
    long shared = world.ranks().newestIncarnation();
    for (ProcSlot slot : slots) {
      if (shared <= slot.incarnation()) {
        return state.nextNumber(now);
      }
    }
    return shared;
  }

  /**
   * Counts a restart of programs. Removes the standard input if rank 0 restarts, because it can't
   * be replayed.
   */
  private static void restartPrograms(WorldState world, RankSet ranks) {
    WorldRecord.Group group = world.group();
    if (world.restartsJointly()) {
      RestartCounts counts = group.restartCounts().allRestarted(world.shape().size());
      world.group(group.withRestartCounts(counts).withRendezvous(Optional.empty()));
    } else {
      world.group(group.withRestartCounts(group.restartCounts().restarted(ranks)));
    }
    if (ranks.contains(0)) {
      world.request(world.request().orElseThrow().withoutInput());
    }
  }

  /**
   * Asks hosts to start these ranks. For programs, first requests the port at which they find each
   * other.
   */
  private void spawn(WorldState world, List<ProcSlot> slots) {
    WorldRequest request = world.request().orElseThrow();
    Optional<Rendezvous> rendezvous = world.group().rendezvous();
    if (world.runsPrograms() && rendezvous.isEmpty() && !slots.isEmpty()) {
      findPort(world);
      return;
    }
    int limit = world.respawn().map(Respawn::maxRestarts).orElse(0);
    RestartCounts restarts = world.group().restartCounts();
    state.emitToHosts(
        slots,
        (host, starts) ->
            new Effect.SpawnProcs(
                host,
                starts,
                request.uid(),
                request.environment(),
                request.shape(),
                request.procsPerHost(),
                rendezvous.map(at ->
                    new ProcessGroup(
                        at, request.uid().value(), limit, restarts.only(starts.ranks()))),
                world.respawns(),
                request.gracePeriod(),
                OfReader.nameIn(request.labels()),
                RankSet.of(starts.ranks().stream().filter(world.goal()::isHandedOver))));
  }

  // Stops

  /** Stops ranks gracefully. Their hosts report the exits. */
  void stop(WorldState world, List<ProcSlot> slots) {
    markStopping(world, slots);
    terminate(slots);
  }

  /** Like {@link #stop}, but the requests don't wait for the store. The goals must be stored. */
  public void stopImmediately(WorldState world, List<ProcSlot> slots) {
    markStopping(world, slots);
    state.emitToHosts(
        slots, (host, procs) -> new Effect.TerminateProcs(host, procs, /* isImmediate= */ true));
  }

  private static void markStopping(WorldState world, List<ProcSlot> slots) {
    slots.forEach(slot -> world.ranks().transition(slot, new Stopping(slot.joined())));
  }

  void terminate(List<ProcSlot> slots) {
    state.emitToHosts(slots, Effect.TerminateProcs::new);
  }

  /**
   * Terminates a host's procs whose world has ended, or that were replaced or given up. An outdated
   * list is harmless, because such a proc is never wanted again.
   */
  public void terminateUnwanted(HostNode host, ProcIncarnations running) {
    Optional<WorldState> world =
        state.world(running.world()).filter(existing -> existing.request().isPresent());
    RankSet unwanted =
        RankSet.of(
            running.ranks().stream()
                .filter(rank ->
                    world
                        .filter(existing -> isWanted(existing, rank, running.incarnation()))
                        .isEmpty()));
    if (!unwanted.isEmpty()) {
      state.emit(
          new Effect.TerminateProcs(
              host, new ProcIncarnations(running.world(), unwanted, running.incarnation())));
    }
  }

  /**
   * Returns whether an incarnation of a rank that a host reports may keep running. An incarnation
   * that is newer than the one on record may, because the store may have lost the write that
   * recorded its start.
   */
  private boolean isWanted(WorldState world, int rank, long incarnation) {
    return incarnation > state.newestStoppedIncarnation(world.id())
        && world.hasRank(rank)
        && world.ranks().get(rank).stream()
            .allMatch(slot ->
                incarnation > slot.incarnation()
                    || (incarnation == slot.incarnation() && slot.hasProcess()));
  }

  // Repetitions

  /**
   * Resends the start and stop requests for these ranks. A host that has already received them
   * reports the state of the procs again.
   */
  public void repeat(WorldState world, List<ProcSlot> slots) {
    spawn(world, slots.stream().filter(slot -> slot.state().isActive()).toList());
    terminate(slots.stream().filter(slot -> slot.state() instanceof Stopping).toList());
  }

  /** Repeats a request that has timed out, for the procs of which the host has reported nothing. */
  public void timedOut(Effect.HostRequest request) {
    switch (request) {
      case Effect.SpawnProcs spawn ->
          repeat(spawn.procs(), slot -> slot.awaitsProcess() || slot.state() instanceof Unknown);
      case Effect.TerminateProcs terminate ->
          repeat(terminate.procs(), slot -> slot.state() instanceof Stopping);
      case Effect.FindPort find -> { // rank 0 may have a new host
        state.converging(find.world()).filter(WorldState::runsPrograms).ifPresent(this::findPort);
      }
      default -> {}
    }
  }

  private void repeat(ProcIncarnations procs, Predicate<ProcSlot> isAwaited) {
    List<ProcSlot> awaited = state.slots(procs).filter(isAwaited).toList();
    state.converging(procs.world()).ifPresent(world -> repeat(world, awaited));
  }

  // The port of programs

  private void findPort(WorldState world) {
    if (world.group().rendezvous().isEmpty()) {
      portHost(world).ifPresent(host -> state.emit(new Effect.FindPort(host, world.id())));
    }
  }

  /** Returns the host of rank 0, or any host if that rank has ended for good without one. */
  private static Optional<HostNode> portHost(WorldState world) {
    boolean hasEnded =
        world.ranks().get(0).filter(slot -> slot.state() instanceof RankState.Ended).isPresent()
            && world.goal().of(0).isEmpty();
    return world
        .hosts()
        .first()
        .or(() -> world.hosts().byRank().values().stream().filter(any -> hasEnded).findFirst());
  }

  public void portFound(Effect.FindPort request, int port) {
    if (awaitingPort(request).isEmpty()) {
      timedOut(request);
      return;
    }
    WorldState world = state.world(request.world()).orElseThrow();
    String node = request.host().node();
    String address = node.substring(node.indexOf('@') + 1, node.lastIndexOf(':'));
    Rendezvous at = new Rendezvous(Addresses.withoutBrackets(address), port, world.procsPerHost());
    world.group(world.group().withRendezvous(Optional.of(at)));
    spawn(world, world.ranks().in(Starting.class));
  }

  /** Returns the ranks that wait for the requested port. */
  public List<ProcSlot> waitingFor(Effect.FindPort request) {
    return awaitingPort(request).stream()
        .flatMap(world -> world.ranks().in(Starting.class).stream())
        .filter(ProcSlot::awaitsProcess)
        .toList();
  }

  private Optional<WorldState> awaitingPort(Effect.FindPort request) {
    return state
        .converging(request.world())
        .filter(world -> world.group().rendezvous().isEmpty())
        .filter(world -> portHost(world).equals(Optional.of(request.host())));
  }
}
