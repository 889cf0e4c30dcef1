package io.rankmesh.internal.controlplane.core;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.controlplane.core.health.Evictions;
import io.rankmesh.internal.controlplane.core.routing.Routing;
import io.rankmesh.internal.controlplane.core.shutdown.Shutdowns;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState.Pending;
import io.rankmesh.internal.controlplane.core.state.RankState.Running;
import io.rankmesh.internal.controlplane.core.state.RankState.Stopping;
import io.rankmesh.internal.controlplane.core.state.WorldShutdown;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Registers procs that join: their address, their supervision, and their rank in the world. Refuses
 * procs that are outdated or no longer belong to their world.
 */
public record Joining(MeshState state, Routing routing, Shutdowns shutdowns, Evictions evictions) {
  private static final String STOP_IT = "stop this proc";

  JoinReply join(JoinRequest request, Instant now) {
    Set<WorldState> changed = new LinkedHashSet<>();
    JoinReply reply = register(request, changed, now);
    changed.forEach(world -> evictions.review(world, now));
    return reply;
  }

  /**
   * Handles the joins of procs that a host has started, and returns the reply to each. Reviews
   * their world only once, because that may look at all of its ranks.
   */
  List<JoinReply> joinFromHost(List<JoinRequest> requests, Instant now) {
    Set<WorldState> changed = new LinkedHashSet<>();
    List<JoinReply> replies = new ArrayList<>();
    requests.forEach(request -> replies.add(registerFromHost(request, changed, now)));
    changed.forEach(world -> evictions.review(world, now));
    return replies;
  }

  /**
   * Refuses the proc if its world does not exist, because this mesh has hosts start procs only for
   * existing worlds.
   */
  private JoinReply registerFromHost(JoinRequest request, Set<WorldState> changed, Instant now) {
    ProcId proc = request.proc();
    if (state.world(proc.world()).flatMap(WorldState::request).isPresent()) {
      return register(request, changed, now);
    }
    Refusal unknown = new Refusal("proc " + proc, "its world does not exist in this mesh", STOP_IT);
    return new JoinReply.Refused(refusal(request).orElse(unknown), state.epoch());
  }

  /**
   * @param changed receives the proc's world, if its status must be reviewed
   */
  private JoinReply register(JoinRequest request, Set<WorldState> changed, Instant now) {
    Optional<Refusal> refusal = refusal(request);
    if (refusal.isPresent()) {
      return new JoinReply.Refused(refusal.get(), state.epoch());
    }
    if (state.isStopping(request.proc().world())) {
      shutdowns.stopProc(request);
    } else if (request.lifecycle() == ProcLifecycle.MANAGED_BY_SYSTEM) {
      WorldState world = state.worldOrAwaiting(request.proc().world());
      if (joinWorld(request.in(world), world, now)) {
        changed.add(world);
      }
    } else {
      routing.bind(request);
      if (request.lifecycle() == ProcLifecycle.MANAGING_SYSTEM && !isRepeated(request)) {
        state.ledger().start(request, health(request));
      }
    }
    return new JoinReply.Joined(request.proc(), state.epoch());
  }

  /** Returns whether the proc has begun to count as running. */
  private boolean joinWorld(JoinRequest request, WorldState world, Instant now) {
    routing.bind(request);
    if (isRepeated(request)) {
      return false;
    }
    state.ledger().start(request, health(request));
    ProcId proc = request.proc();
    Optional<ProcSlot> slot =
        world
            .slot(proc)
            .filter(current ->
                current.hasProcess() && current.incarnation() == request.incarnation().number());
    if (slot.isEmpty()) {
      world.ranks().adopt(request);
    } else if (slot.get().state() instanceof Stopping) {
      world.ranks().transition(slot.get(), new Stopping(Optional.of(request)));
      return false; // a stopping proc does not count as running, even if it joins
    } else {
      world.ranks().transition(slot.get(), new Running(request));
    }
    world.failures().reachable(proc.rank().value());
    if (health(request) instanceof ProcHealth.Unreachable silent) {
      world.failures().unreachable(world.slot(proc).orElseThrow().failure(silent, now));
    }
    return true;
  }

  private ProcHealth health(JoinRequest request) {
    return state.hosts().isUnreachable(request.clusterNode())
        ? state.hosts().unreachableHealth(request.clusterNode())
        : new ProcHealth.Alive();
  }

  private boolean isRepeated(JoinRequest request) {
    return state
        .ledger()
        .state(request.proc())
        .filter(known -> known.incarnation().equals(request.incarnation()))
        .isPresent();
  }

  // Refusals

  /** Returns why the proc may not join; empty if it may. */
  private Optional<Refusal> refusal(JoinRequest request) {
    ProcId proc = request.proc();
    WorldId world = proc.world();
    if (world.isHostWorld() || world.equals(WorldId.SYSTEM)) {
      return refuse(proc, "its world is reserved", "join under another world name");
    }
    if (state.isRemoved(request.clusterNode())) {
      return refuse(proc, "its node " + request.node() + " was removed from the cluster", STOP_IT);
    }
    if (state.isStopping(world) && !awaitsStopRequest(request)) {
      return refuse(proc, "its world is being stopped", STOP_IT);
    }
    return request.lifecycle() == ProcLifecycle.DETACHED
        ? refusalOfDetached(request)
        : refusalOfManaged(request);
  }

  /**
   * Returns whether the proc belongs to a world that was stopping at the time of the takeover. The
   * proc may join so that the stop request can be resent to it.
   */
  private boolean awaitsStopRequest(JoinRequest request) {
    long incarnation = request.incarnation().number();
    return state.shutdown(request.proc().world()).filter(WorldShutdown::isInherited).isPresent()
        && state.slot(request.proc()).filter(slot -> slot.incarnation() == incarnation).isPresent();
  }

  /** Checks a detached proc, whose name must differ from those of managed procs. */
  private Optional<Refusal> refusalOfDetached(JoinRequest request) {
    ProcId proc = request.proc();
    if (state.slot(proc).isPresent() || state.ledger().state(proc).isPresent()) {
      return refuse(proc, "a managed proc has that name", "join detached under another name");
    }
    return isOlder(request) ? replaced(proc) : Optional.empty();
  }

  private Optional<Refusal> refusalOfManaged(JoinRequest request) {
    ProcId proc = request.proc();
    long incarnation = request.incarnation().number();
    if (proc.world().equals(WorldId.USER)) {
      return refuse(proc, "procs of world user are detached", "join with lifecycle DETACHED");
    }
    if (state.isOfStoppedWorld(new ProcIncarnation(proc, incarnation))) {
      return refuse(proc, "the world it was started for has stopped", STOP_IT);
    }
    Optional<WorldState> world = state.world(proc.world());
    if (world.filter(w -> !w.hasRank(proc.rank().value())).isPresent()) {
      return refuse(proc, "its rank is outside the world's shape " + world.get().shape(), STOP_IT);
    }
    Optional<ProcSlot> slot = state.slot(proc);
    // A workload that places its ranks has a slot for each start. It may have dropped the rank
    // since.
    boolean wasDropped =
        slot.isEmpty() && world.filter(it -> it.workload().placesRanks()).isPresent();
    if (wasDropped
        || isOlder(request)
        || slot.filter(s -> incarnation < s.incarnation()).isPresent()) {
      return replaced(proc);
    }
    return slot.filter(
            s -> incarnation == s.incarnation() && !s.hasProcess() && s.joined().isEmpty())
        .flatMap(ended ->
            ended.state() instanceof Pending
                ? replaced(proc)
                : refuse(proc, ended.state().doing(), "restart it"));
  }

  private boolean isOlder(JoinRequest request) {
    return routing
        .find(request.proc())
        .filter(known -> known.incarnation().isNewerThan(request.incarnation()))
        .isPresent();
  }

  private static Optional<Refusal> replaced(ProcId proc) {
    return refuse(proc, "a newer incarnation has replaced it", STOP_IT);
  }

  private static Optional<Refusal> refuse(ProcId proc, String reason, String next) {
    return Optional.of(new Refusal("proc " + proc, reason, next));
  }
}
