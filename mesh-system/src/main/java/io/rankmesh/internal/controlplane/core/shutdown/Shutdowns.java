package io.rankmesh.internal.controlplane.core.shutdown;

import io.rankmesh.admin.EndedWorld;
import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.controlplane.core.routing.Routing;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.EndedWorlds;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.WorldShutdown;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.Notification.LastState;
import io.rankmesh.internal.protocol.WorldRecord.Ending;
import io.rankmesh.internal.protocol.WorldRecord.UnconfirmedStop;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostMessage.Extent;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Stops worlds or the whole system.
 *
 * <p>Each proc is asked to stop once, and each host whenever it reports, until it confirms the
 * stop. A world ends at its deadline even if hosts are silent. These hosts then stay in its {@link
 * UnconfirmedStop}, as do the hosts on which a member of a service is stuck.
 *
 * <p>While the whole system stops, the state has a shutdown of the world {@code system}, which
 * waits for all hosts and completes last.
 */
public final class Shutdowns {
  private final MeshState state;
  private final Routing routing;
  private final Function<WorldState, WorldSnapshot> snapshots;
  private final Map<ClusterNode, Effect.StopHost> hostsShuttingDown = new HashMap<>();
  private final Set<ClusterNode> expectedHosts = new HashSet<>();
  private final List<Waiter> waiters = new ArrayList<>();

  /** A caller that gets one reply, when the last of its worlds has stopped. */
  private record Waiter(
      Consumer<ShutdownReport> caller, Set<WorldId> remaining, List<ShutdownReport> parts) {}

  public Shutdowns(
      MeshState state, Routing routing, Function<WorldState, WorldSnapshot> snapshots) {
    this.snapshots = snapshots;
    this.state = state;
    this.routing = routing;
  }

  /**
   * Stops the worlds in the scope, or everything if one of them manages the system.
   *
   * @param gracePeriod replaces the grace periods of the worlds
   * @return the worlds that are being stopped
   */
  public List<WorldId> stop(
      StopScope scope, Optional<Duration> gracePeriod, Optional<Consumer<ShutdownReport>> caller) {
    List<WorldId> worlds = worlds(scope);
    boolean everything = scope instanceof StopScope.Everything;
    List<WorldState> selected = worlds.stream().flatMap(id -> state.world(id).stream()).toList();
    if (!everything && selected.stream().anyMatch(WorldState::managesSystem)) {
      return stop(new StopScope.Everything(), gracePeriod, caller);
    }
    for (WorldState world : selected) {
      if (state.shutdown(world.id()).isEmpty()) {
        stop(world, new Ending(Optional.empty(), everything, gracePeriod));
      } else {
        gracePeriod.ifPresent(period -> shorten(world, period));
      }
    }
    List<WorldId> stopping = new ArrayList<>(worlds);
    if (everything) {
      stopping.add(WorldId.SYSTEM);
      stopHosts(gracePeriod);
    }
    caller.ifPresent(
        listener -> waiters.add(new Waiter(listener, new TreeSet<>(stopping), new ArrayList<>())));
    stopping.forEach(this::finishIfComplete);
    replyToWaiters();
    return worlds;
  }

  private List<WorldId> worlds(StopScope scope) {
    if (scope instanceof StopScope.Worlds some) {
      return some.worlds().stream()
          .distinct()
          .flatMap(ref -> state.world(ref).stream())
          .map(WorldState::id)
          .toList();
    }
    return state.worlds().stream()
        .map(WorldState::id)
        .filter(id -> !id.equals(WorldId.USER))
        .toList();
  }

  /** Stops everything because the proc that manages the system is lost. */
  public void stopEverything() {
    stop(new StopScope.Everything(), Optional.empty(), Optional.empty());
  }

  /** Stops the remaining procs of a world that has not recovered in time. */
  public void evict(WorldState world, WorldProblems causes) {
    stop(world, new Ending(Optional.of(causes), false, Optional.empty()));
    if (world.managesSystem()) {
      stopEverything();
    }
    finishIfComplete(world.id());
  }

  private void stop(WorldState world, Ending ending) {
    world.unpublished().status(); // the last update before its end says that it is stopping
    state.wake(world); // the hosts of a service must discard what they have prepared for it
    WorldShutdown shutdown = begin(world.id(), ending, false);
    shutdown.before(snapshots.apply(world));
    stopProcs(world);
    world.hosts().byRank().values().forEach(host -> stopOnHost(host, shutdown));
  }

  /** Gives the procs of a stopping world at most this much more time. */
  private void shorten(WorldState world, Duration gracePeriod) {
    if (gracePeriod.compareTo(state.gracePeriod(world)) < 0) {
      WorldShutdown shutdown = state.shutdown(world.id()).orElseThrow();
      shutdown.gracePeriod(gracePeriod);
      world.changed();
      startDeadline(world.id());
      for (HostNode host : world.hosts().byRank().values()) {
        state.emit(
            new Effect.StopWorldOnHost(
                host, world.id(), shutdown.newestIncarnation(), gracePeriod));
      }
    }
  }

  /** Asks the procs to stop, or their host if they run in its JVM. */
  private void stopProcs(WorldState world) {
    List<ProcSlot> insideHosts = new ArrayList<>();
    for (ProcSlot slot : world.ranks().all()) {
      if (slot.joined().isPresent() && !state.ledger().isGone(slot.proc())) {
        if (slot.isInsideHost()) {
          await(slot.joined().get());
          insideHosts.add(slot);
        } else {
          stopProc(slot.joined().get());
        }
      }
    }
    Duration timeout = state.gracePeriod(world);
    state.emitToHosts(
        insideHosts, (host, procs) -> new Effect.StopLocalProcs(host, procs, timeout));
  }

  private void stopHosts(Optional<Duration> gracePeriod) {
    if (state.shutdown(WorldId.SYSTEM).isEmpty()) {
      WorldShutdown system =
          begin(WorldId.SYSTEM, new Ending(Optional.empty(), true, gracePeriod), false);
      state.hosts().all().forEach(host -> stopWithSystem(host, system));
      expectedHosts.forEach(system::awaitHost);
    }
  }

  /** Makes a shutdown of the system wait for a host that has not announced itself yet. */
  public void expectHost(ClusterNode node) {
    expectedHosts.add(node);
    state.shutdown(WorldId.SYSTEM).ifPresent(system -> system.awaitHost(node));
  }

  /** Returns whether a member has the host role, and has not announced itself yet. */
  public boolean expects(ClusterNode node) {
    return expectedHosts.contains(node);
  }

  /** Handles the announcement of a host, and stops the host if the whole system stops. */
  public void hostReported(HostNode host) {
    expectedHosts.remove(host.clusterNode());
    if (!isShuttingDown(host)) {
      state.shutdown(WorldId.SYSTEM).ifPresent(system -> stopWithSystem(host, system));
    }
  }

  private void stopWithSystem(HostNode host, WorldShutdown system) {
    system.awaitHost(host.clusterNode());
    shutDownHost(host, Extent.SYSTEM, system.ending().gracePeriod());
  }

  /**
   * Begins the stop of a world, or continues one that the previous control plane has begun. Fails
   * the restarts, moves or drains in progress, and starts to wait for the replies of the world's
   * hosts.
   */
  private WorldShutdown begin(WorldId id, Ending ending, boolean isInherited) {
    long newestIncarnation = state.world(id).map(state::newestIncarnation).orElse(ProcSlot.NEVER);
    WorldShutdown shutdown = new WorldShutdown(id, newestIncarnation, ending, isInherited);
    state.changes(id).orElseThrow().fail(any -> true, shutdown.interruption());
    state.add(shutdown);
    startDeadline(id);
    for (WorldState world : state.world(id).stream().toList()) {
      world.cancelEviction();
      world.hosts().byRank().values().forEach(host -> shutdown.awaitHost(host.clusterNode()));
    }
    return shutdown;
  }

  private void startDeadline(WorldId id) {
    Duration timeout = state.limits().stopTimeout(gracePeriod(id));
    state.emit(new Effect.StartDeadline(new Deadline.StopTimeout(id), timeout));
  }

  /** Returns the grace period of a world that is stopping, or the longest one for the system. */
  private Duration gracePeriod(WorldId id) {
    return state
        .world(id)
        .map(state::gracePeriod)
        .or(() -> state.shutdown(id).flatMap(system -> system.ending().gracePeriod()))
        .orElseGet(this::longestGracePeriod);
  }

  private Duration longestGracePeriod() {
    return state.worlds().stream()
        .map(state::gracePeriod)
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  /**
   * Asks a proc of a stopping world to stop. Also called when such a proc rejoins, to repeat the
   * request.
   */
  public void stopProc(JoinRequest proc) {
    WorldId world = proc.proc().world();
    await(proc);
    Optional<HostNode> host = state.hosts().on(proc.clusterNode());
    state.emit(
        new Effect.StopProc(
            proc.proc(), proc.incarnation(), proc.address(), host, gracePeriod(world)));
  }

  /** Makes the stop of its world wait for a proc's reply, and for its exit if it has a host. */
  private void await(JoinRequest proc) {
    WorldShutdown shutdown = state.shutdown(proc.proc().world()).orElseThrow();
    shutdown.awaitProc(proc);
    state
        .slot(proc.proc())
        .filter(slot -> slot.hasProcess() && slot.incarnation() == proc.incarnation().number())
        .flatMap(ProcSlot::host)
        .ifPresent(host -> shutdown.awaitExit(proc.proc(), host.clusterNode()));
  }

  /**
   * Asks the host to stop its procs of the world. The host itself also shuts down if the whole
   * system stops, or if the host was started for this world and the world was not evicted.
   */
  private void stopOnHost(HostNode host, WorldShutdown shutdown) {
    WorldId world = shutdown.world();
    Ending ending = shutdown.ending();
    boolean stopsWithTheWorld = host.dedicated().isPresent() && ending.evictedFor().isEmpty();
    if (ending.everything() || stopsWithTheWorld) {
      shutDownHost(host, ending.everything() ? Extent.SYSTEM : Extent.HOST, ending.gracePeriod());
    } else {
      state.emit(
          new Effect.StopWorldOnHost(
              host, world, shutdown.newestIncarnation(), gracePeriod(world)));
    }
  }

  /** Asks the host to shut down, at most once per host. */
  public void shutDownHost(HostNode host, Extent extent, Optional<Duration> gracePeriod) {
    if (!isShuttingDown(host)) {
      Duration longest = gracePeriod.orElseGet(this::longestGracePeriod);
      Effect.StopHost request = new Effect.StopHost(host, extent, gracePeriod, longest);
      hostsShuttingDown.put(host.clusterNode(), request);
      state.emit(request);
    }
  }

  /** Returns whether the host was asked to shut down. */
  public boolean isShuttingDown(HostNode host) {
    return hostsShuttingDown.containsKey(host.clusterNode());
  }

  // Resending

  /**
   * Continues a stop that was in progress at the time of the takeover. Which hosts and procs were
   * already notified is unknown, so all are notified again when they report.
   */
  public void inherit(WorldId id, Ending ending) {
    begin(id, ending, true);
  }

  /**
   * Starts the deadlines again, because the grace period of a returning host may begin only now.
   */
  public void restartDeadlines(WorldId world) {
    Stream.of(world, WorldId.SYSTEM)
        .filter(id -> state.shutdown(id).isPresent())
        .forEach(this::startDeadline);
  }

  /** Sends a host the stops that it has not confirmed. */
  public void repeatTo(HostNode host) {
    ClusterNode node = host.clusterNode();
    Optional.ofNullable(hostsShuttingDown.get(node)).ifPresent(state::emit);
    state.worldsOn(host).stream()
        .flatMap(world -> state.shutdown(world.id()).stream())
        .filter(shutdown -> shutdown.awaitedHosts().contains(node))
        .forEach(shutdown -> stopOnHost(host, shutdown));
    for (WorldId world : state.unconfirmedStopsOn(node)) {
      Duration gracePeriod = state.unconfirmedStop(world).gracePeriod();
      state.emit(
          new Effect.StopWorldOnHost(
              host, world, state.newestStoppedIncarnation(world), gracePeriod));
    }
  }

  // Replies

  public void procReplied(ProcStopResult result) {
    progress(result.proc().world(), shutdown -> shutdown.procReplied(result));
  }

  public void procExited(ProcId proc, long incarnation, ProcExit exit) {
    state.shutdown(WorldId.SYSTEM).ifPresent(system -> system.procExited(proc, incarnation, exit));
    progress(proc.world(), shutdown -> shutdown.procExited(proc, incarnation, exit));
  }

  /**
   * Handles a host's reply to a stop request. If the whole host has shut down, the reply confirms
   * the stop of all its worlds. A reply about an earlier world of the same name confirms nothing
   * for the current one.
   */
  public void hostReplied(Effect.StopRequest request, HostStopResult result) {
    ClusterNode node = request.host().clusterNode();
    for (WorldId world : state.unconfirmedStopsOn(node)) {
      if (result.confirmsStopOf(world)
          && request.covers(world, state.newestStoppedIncarnation(world))) {
        state.unconfirmedStop(world, state.unconfirmedStop(world).without(node));
      }
    }
    progressAll(shutdown -> {
      if (request.covers(shutdown.world(), shutdown.newestIncarnation())) {
        shutdown.hostReplied(node, result);
      }
      if (request instanceof Effect.StopHost && result.ignored().isEmpty()) {
        shutdown.hostShutDown(node);
      }
    });
  }

  /** Stops waiting for a removed node. A new host on the same node will be asked to stop, too. */
  public void nodeGone(ClusterNode node) {
    hostsShuttingDown.remove(node);
    expectedHosts.remove(node);
    progressAll(shutdown -> shutdown.nodeGone(node));
  }

  private void progress(WorldId world, Consumer<WorldShutdown> input) {
    state.shutdown(world).ifPresent(input);
    finishIfComplete(world);
  }

  private void progressAll(Consumer<WorldShutdown> input) {
    List<WorldShutdown> all = state.shutdowns();
    all.forEach(input);
    all.forEach(shutdown -> finishIfComplete(shutdown.world()));
  }

  // Completion

  /**
   * Completes the stop of a world when its deadline has expired, even if replies are missing. The
   * deadline is extended as long as processes keep exiting, because many JVMs on few CPUs take
   * longer.
   */
  public void deadlineExpired(WorldId world) {
    if (state.shutdown(world).filter(WorldShutdown::takeProgress).isPresent()) {
      state.emit(
          new Effect.StartDeadline(new Deadline.StopTimeout(world), state.limits().stopMargin()));
      return;
    }
    if (world.equals(WorldId.SYSTEM)) {
      state.shutdowns().stream().filter(s -> !s.world().equals(world)).forEach(this::finish);
    }
    state.shutdown(world).ifPresent(this::finish);
  }

  /**
   * Completes a stop that has all its replies. The stop of the whole system also waits for all
   * worlds.
   */
  private void finishIfComplete(WorldId world) {
    state
        .shutdown(world)
        .filter(WorldShutdown::isComplete)
        .filter(s -> !world.equals(WorldId.SYSTEM) || state.shutdowns().size() == 1)
        .ifPresent(this::finish);
  }

  private void finish(WorldShutdown shutdown) {
    WorldId id = shutdown.world();
    Duration gracePeriod = gracePeriod(id);
    state.remove(shutdown);
    state.emit(new Effect.CancelDeadline(new Deadline.StopTimeout(id)));
    state.world(id).ifPresent(world -> remove(world, shutdown, gracePeriod));
    for (Waiter waiter : waiters) {
      if (waiter.remaining().remove(id)) {
        waiter.parts().add(shutdown.outcome());
      }
    }
    replyToWaiters();
    if (id.equals(WorldId.SYSTEM)) {
      state.emit(new Effect.TerminateSystem());
    } else {
      finishIfComplete(WorldId.SYSTEM);
    }
  }

  /**
   * Removes a stopped world, and forgets the hosts that have stopped with it, unless a drain awaits
   * them.
   */
  private void remove(WorldState world, WorldShutdown shutdown, Duration gracePeriod) {
    WorldSnapshot last = LastStates.of(shutdown, snapshots.apply(world));
    EndedWorld ended = EndedWorlds.of(last, shutdown.end(last.causes()));
    if (world.request().isPresent()) {
      state.unconfirmedStop(
          world.id(),
          new UnconfirmedStop(shutdown.unconfirmedHosts(), gracePeriod, world.group().isHeld()));
      state.emit(new Effect.Archive(new LastState(last)));
      state.ended().add(ended);
    }
    routing.worldRemoved(world);
    state.remove(world);
    if (!shutdown.isEviction()) {
      world.hosts().byRank().values().stream()
          .filter(host -> host.dedicated().isPresent() && !state.hosts().isDraining(host))
          .forEach(state::removeHost);
    }
    world.publish(new WorldUpdate.Removed(ended));
  }

  private void replyToWaiters() {
    for (Waiter waiter : List.copyOf(waiters)) {
      if (waiter.remaining().isEmpty()) {
        waiters.remove(waiter);
        state.emit(new Effect.Reply(waiter.caller(), ShutdownReport.join(waiter.parts())));
      }
    }
  }
}
