package io.rankmesh.internal.controlplane.core.reconcile;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankRuns;
import io.rankmesh.internal.controlplane.core.state.RankState;
import io.rankmesh.internal.controlplane.core.state.RankState.Starting;
import io.rankmesh.internal.controlplane.core.state.RankState.Stopping;
import io.rankmesh.internal.controlplane.core.state.RankState.Unknown;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.host.OutputSelection.OfReader;
import io.rankmesh.protocol.host.ProcStarts;
import io.rankmesh.protocol.host.ProcessGroup;
import io.rankmesh.protocol.host.Rendezvous;
import io.rankmesh.protocol.host.RestartCounts;
import io.rankmesh.protocol.system.Recovery.Respawn;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.ProcStart;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Asks hosts to start and stop procs, and repeats these idempotent requests if they get lost. */
public record Launcher(MeshState state) {
  // Starts

  /** Starts ranks that have a host and no process. */
  void start(WorldState world, List<ProcSlot> slots, Instant now) {
    if (slots.isEmpty()) {
      return;
    }
    long start = startNumber(world, slots, now);
    RankSet restarted =
        RankSet.of(
            slots.stream().filter(slot -> slot.start() != ProcSlot.NEVER).mapToInt(ProcSlot::rank));
    if (world.runsPrograms() && !restarted.isEmpty()) {
      restartPrograms(world, restarted);
    }
    for (ProcSlot slot : slots) {
      world.ranks().start(slot, start, slot.hostRank().flatMap(world.hosts()::at).orElseThrow());
    }
    spawn(world, slots.stream().map(slot -> world.slot(slot.proc()).orElseThrow()).toList());
  }

  /**
   * Ranks share a number whenever it is new for each of them, so that the record stays small when
   * they restart one by one. A new rank may have had a predecessor before the latest change.
   */
  private long startNumber(WorldState world, List<ProcSlot> slots, Instant now) {
    long shared = world.ranks().newestStart();
    boolean isNew =
        slots.stream()
            .allMatch(
                slot ->
                    shared
                        > (slot.start() == ProcSlot.NEVER
                            ? world.goal().generation()
                            : slot.start()));
    return isNew ? shared : state.nextNumber(now);
  }

  /** Rank 0 has no standard input after a restart, because the input can't be replayed. */
  private static void restartPrograms(WorldState world, RankSet ranks) {
    RestartCounts counts = world.group().restartCounts();
    world.group(
        world.restartsJointly()
            ? world
                .group()
                .withRestartCounts(counts.allRestarted(world.shape().size()))
                .withRendezvous(Optional.empty())
            : world.group().withRestartCounts(counts.restarted(ranks)));
    if (ranks.contains(0)) {
      world.request(world.request().orElseThrow().withoutInput());
    }
  }

  /** Programs start as soon as there is a port at which they can find each other. */
  private void spawn(WorldState world, List<ProcSlot> slots) {
    WorldRequest request = world.request().orElseThrow();
    Optional<Rendezvous> rendezvous = world.group().rendezvous();
    if (world.runsPrograms() && rendezvous.isEmpty() && !slots.isEmpty()) {
      findPort(world);
      return;
    }
    int limit = world.respawn().map(Respawn::maxRestarts).orElse(0);
    Optional<ProcessGroup> group =
        rendezvous.map(
            at -> new ProcessGroup(at, request.id(), limit, world.group().restartCounts()));
    toHosts(
        slots,
        (host, starts) ->
            new Effect.SpawnProcs(
                host,
                starts,
                request.environment(),
                request.shape(),
                group,
                world.respawns(),
                request.gracePeriod(),
                OfReader.nameIn(request.labels()),
                expectedActors(world, starts.ranks())));
  }

  /** Returns, by name, the ranks on which an actor has a successor. */
  private static Map<String, RankSet> expectedActors(WorldState world, RankSet ranks) {
    Map<String, RankRuns> byName = new HashMap<>();
    for (int rank : ranks.stream().toArray()) {
      world
          .goal()
          .handedOver(rank)
          .map(ProcHealth.Restarting::actors)
          .orElse(Set.of())
          .forEach(name -> byName.computeIfAbsent(name, its -> new RankRuns()).add(rank));
    }
    return byName.keySet().stream()
        .collect(Collectors.toMap(name -> name, name -> byName.get(name).toSet()));
  }

  // Stops

  /** Stops ranks gracefully. Their hosts report the exits. */
  void stop(WorldState world, List<ProcSlot> slots) {
    slots.forEach(slot -> world.ranks().transition(slot, new Stopping(slot.joined())));
    terminate(slots);
  }

  void terminate(List<ProcSlot> slots) {
    toHosts(slots, Effect.TerminateProcs::new);
  }

  private void toHosts(List<ProcSlot> slots, BiFunction<HostNode, ProcStarts, Effect> request) {
    Map<HostNode, List<ProcStart>> byHost = new LinkedHashMap<>();
    for (ProcSlot slot : slots) {
      slot.host()
          .filter(state.hosts()::contains)
          .ifPresent(
              host -> byHost.computeIfAbsent(host, its -> new ArrayList<>()).add(slot.procStart()));
    }
    byHost.forEach(
        (host, procs) ->
            ProcStarts.of(procs).forEach(some -> state.emit(request.apply(host, some))));
  }

  // Repetitions

  /** Repeats the requests for these ranks. A host that has them already reports again. */
  public void repeat(WorldState world, List<ProcSlot> slots) {
    spawn(world, slots.stream().filter(slot -> slot.state().isActive()).toList());
    terminate(slots.stream().filter(slot -> slot.state() instanceof Stopping).toList());
  }

  /** Repeats a request that has timed out, for the procs of which the host has reported nothing. */
  public void timedOut(Effect.SpawnProcs spawn) {
    repeat(
        spawn.procs(),
        observed ->
            observed instanceof Unknown
                || observed instanceof Starting starting && starting.pid().isEmpty());
  }

  /** Repeats a request that has timed out, for the procs that have not exited. */
  public void timedOut(Effect.TerminateProcs terminate) {
    repeat(terminate.procs(), Stopping.class::isInstance);
  }

  private void repeat(ProcStarts procs, Predicate<RankState> isAwaited) {
    running(procs.world())
        .ifPresent(
            world ->
                repeat(
                    world,
                    world.ranks().get(procs.ranks()).stream()
                        .filter(
                            slot -> slot.start() == procs.start() && isAwaited.test(slot.state()))
                        .toList()));
  }

  private Optional<WorldState> running(WorldId id) {
    return state.world(id).filter(world -> world.request().isPresent() && !state.isStopping(id));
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
    awaitingPort(request)
        .ifPresentOrElse(
            world -> {
              String node = request.host().node();
              String address = node.substring(node.indexOf('@') + 1, node.lastIndexOf(':'));
              int procsPerHost = world.request().orElseThrow().procsPerHost();
              Rendezvous at =
                  new Rendezvous(address.replaceAll("[\\[\\]]", ""), port, procsPerHost);
              world.group(world.group().withRendezvous(Optional.of(at)));
              spawn(world, world.ranks().in(Starting.class));
            },
            () -> timedOut(request));
  }

  /** Asks again, another host if the one of the request no longer counts. */
  public void timedOut(Effect.FindPort request) {
    running(request.world()).filter(WorldState::runsPrograms).ifPresent(this::findPort);
  }

  /** Returns the starts that wait for the requested port. */
  public List<ProcStarts> waitingStarts(Effect.FindPort request) {
    return ProcStarts.of(
        awaitingPort(request).stream()
            .flatMap(world -> world.ranks().in(Starting.class).stream())
            .filter(slot -> ((Starting) slot.state()).pid().isEmpty())
            .map(ProcSlot::procStart)
            .toList());
  }

  private Optional<WorldState> awaitingPort(Effect.FindPort request) {
    return running(request.world())
        .filter(world -> world.group().rendezvous().isEmpty())
        .filter(world -> portHost(world).equals(Optional.of(request.host())));
  }
}
