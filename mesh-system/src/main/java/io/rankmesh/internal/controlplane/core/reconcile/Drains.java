package io.rankmesh.internal.controlplane.core.reconcile;

import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.controlplane.core.health.Causes;
import io.rankmesh.internal.controlplane.core.shutdown.Shutdowns;
import io.rankmesh.internal.controlplane.core.state.ChangeLog;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState.Ended;
import io.rankmesh.internal.controlplane.core.state.RankState.Starting;
import io.rankmesh.internal.controlplane.core.state.RankState.Stopping;
import io.rankmesh.internal.controlplane.core.state.WorldHosts.Target;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.Change.Progress;
import io.rankmesh.internal.protocol.ChangeRecord;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.RankGoal.Cause;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostMessage.Extent;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Converges draining hosts to their goal: moves their ranks by editing the goals of these ranks,
 * then shuts each host down. A world leaves one host at a time, and never waits for another world.
 */
public record Drains(MeshState state, Launcher launcher, Shutdowns shutdowns) {
  // Admission

  Admission.Verdict drain(HostNode host, boolean isForced) {
    List<String> obstacles =
        isForced || state.hosts().isDraining(host) ? List.of() : obstacles(host);
    if (!obstacles.isEmpty()) {
      return refuse(
          host.node(), String.join("; ", obstacles), "or force the drain to stop the ranks");
    }
    state.drain(host, isForced || isForced(host));
    restartDeadline();
    return new Admission.Applied(new Change.Drain(host.node(), isForced), RankSet.none());
  }

  Admission.Verdict cancel(HostNode host) {
    if (shutdowns.isShuttingDown(host)) {
      return refuse(host.node(), "it is drained and already shutting down", "restart it");
    }
    cancel(host, "");
    return new Admission.Applied(new Change.CancelDrain(host.node()), RankSet.none());
  }

  /**
   * Refuses a request to drain a host, or to cancel its drain, if the host is unknown or the mesh
   * is shutting down. Otherwise passes the host to {@code next}, which decides on the request.
   */
  Admission.Verdict check(String node, Function<HostNode, Admission.Verdict> next) {
    Optional<HostNode> host = state.hosts().named(node);
    if (host.isEmpty()) {
      return noSuchHost(node);
    }
    return state.isShuttingDown()
        ? refuse(host.get().node(), "the whole mesh is being stopped", "nothing to do")
        : next.apply(host.get());
  }

  Admission.Verdict noSuchHost(String node) {
    return refuse(node, "there is no such host", state.hosts().description());
  }

  private static Admission.Verdict refuse(String node, String reason, String next) {
    return new Admission.Refuse(new Refusal("host on " + node, reason, next));
  }

  /** Returns why ranks can't leave the host and the remedy, in one line for each such world. */
  private List<String> obstacles(HostNode host) {
    List<String> obstacles = new ArrayList<>();
    for (WorldState world : state.worldsOn(host)) {
      List<ProcSlot> own = toMove(world, host);
      if (!own.isEmpty() && !world.isStopping()) {
        List<ProcSlot> all = new ArrayList<>(); // earlier drains need room, too
        state.hosts().drains().keySet().stream()
            .takeWhile(other -> !other.equals(host))
            .forEach(other -> all.addAll(toMove(world, other)));
        all.addAll(own);
        Set<Integer> placed = plan(world, all, host).keySet();
        RankSet stuck =
            RankSet.of(
                own.stream().mapToInt(ProcSlot::rank).filter(rank -> !placed.contains(rank)));
        String ranks = world.id() + "[" + stuck + "]";
        if (!stuck.isEmpty() && world.workload().hasFailures()) {
          obstacles.add(
              ranks
                  + " can't move while other members are failing or no host has room, so mend those, or start another host");
        } else if (!stuck.isEmpty()) {
          obstacles.add(
              world.respawns()
                  ? "no other host has room for " + ranks + ", so start another host"
                  : ranks
                      + " can't move because its world does not restart lost ranks, so let that world finish or stop it");
        }
      }
    }
    return Causes.first(Progress.Pending.MAX_LINES, obstacles);
  }

  /** Returns the ranks whose next incarnation would be on the host. */
  private static List<ProcSlot> toMove(WorldState world, HostNode host) {
    if (world.hosts().rankOf(host).isEmpty()) {
      return List.of();
    }
    int hostRank = world.hosts().rankOf(host).get();
    List<ProcSlot> arriving = world.ranks().get(world.goal().reservedOn(hostRank));
    return Stream.concat(world.ranks().on(hostRank).stream(), arriving.stream())
        .filter(slot -> world.hosts().nextHostRank(slot.rank()) == hostRank)
        .filter(slot -> slot.host().isPresent() || !slot.hasProcess())
        .filter(slot -> !(slot.state() instanceof Ended) || world.goal().isOutdated(slot))
        .toList();
  }

  /**
   * Returns new hosts for the ranks of a draining host; none unless the world restarts lost ranks.
   */
  private Map<Integer, Target> plan(WorldState world, List<ProcSlot> slots, HostNode from) {
    return world.respawns()
        ? Placement.ofMove(state, world, slots, host -> !host.equals(from))
        : Map.of();
  }

  // Convergence

  /** Moves the next ranks of a world off draining hosts. Returns whether it has such a host. */
  boolean evacuate(WorldState world) {
    boolean isDraining = false;
    for (Map.Entry<HostNode, Boolean> drain : state.hosts().drains().entrySet()) {
      if (world.hosts().rankOf(drain.getKey()).isPresent()) {
        isDraining = true;
        if (world.queue().dirty().isEmpty() && !isMoving(world, drain.getValue())) {
          evacuate(world, drain.getKey(), drain.getValue());
        }
      }
    }
    return isDraining;
  }

  private void evacuate(WorldState world, HostNode host, boolean isForced) {
    List<ProcSlot> active =
        toMove(world, host).stream().filter(slot -> slot.state().isActive()).toList();
    Map<Integer, Target> plan = new LinkedHashMap<>(plan(world, active, host));
    List<ProcSlot> stuck = active.stream().filter(slot -> !plan.containsKey(slot.rank())).toList();
    world.sharingJvmWith(stuck).forEach(slot -> plan.remove(slot.rank())); // a JVM stops as a whole
    if (!plan.isEmpty()) {
      world.goal().outdate(world.ranks().get(RankSet.of(plan.keySet())), Cause.MOVE);
      plan.forEach(world.hosts()::reserve);
    } else if (isForced && world.respawns() && !active(world, host).isEmpty()) {
      stopForRestart(world, host); // no host has room
    } else {
      world.hosts().removeIfEmpty(host);
    }
  }

  /**
   * Stops the ranks of a world on the hosts whose drains are forced. A workload that places its own
   * ranks needs this, because such a drain does not wait for its moves.
   */
  public void stopForcedRanks(WorldState world) {
    state.hosts().drains().keySet().stream()
        .filter(this::isForced)
        .forEach(host -> stopForRestart(world, host));
  }

  /** Stops a world's ranks on a host now. They restart as soon as another host has room. */
  private void stopForRestart(WorldState world, HostNode host) {
    List<ProcSlot> active = active(world, host);
    if (!active.isEmpty()) {
      world.goal().outdate(active, Cause.RESTART);
      launcher.stop(world, active);
    }
  }

  /**
   * Drains a host whose node is shutting down by itself. The node does not wait long, so its
   * restartable ranks stop at once, without waiting for room or for other moves. Only services keep
   * an order, for which the host repeats its report.
   *
   * @return whether these ranks have exited, and those of services have started again. The node may
   *     run the control plane, whose hand-over would delay their start.
   */
  public boolean leave(ClusterNode node) {
    state.hosts().leaving(node);
    Optional<HostNode> host = state.hosts().on(node);
    host.ifPresent(state::hostUnusable);
    boolean haveExited = true;
    for (WorldState world : host.map(state::worldsOn).orElse(List.of())) {
      if (world.isConverging() && world.respawns()) {
        if (!world.workload().awaitsOtherStops(host.get())) {
          stopForRestart(world, host.get());
        }
        haveExited &= world.hosts().processesOn(host.get()).isEmpty();
      }
    }
    return haveExited
        && state.worlds().stream().noneMatch(world -> world.workload().isAboutToStart());
  }

  /**
   * Returns whether a drain must wait for a move in progress. A forced drain waits only while ranks
   * stop or start.
   */
  private static boolean isMoving(WorldState world, boolean isForced) {
    return world.goal().isMoving()
        && (!isForced
            || world.ranks().count(Stopping.class) + world.ranks().count(Starting.class) > 0);
  }

  private static List<ProcSlot> active(WorldState world, HostNode host) {
    return world.hosts().processesOn(host).stream()
        .filter(slot -> slot.state().isActive())
        .toList();
  }

  /**
   * Shuts down each draining host whose ranks have left. A forced drain terminates the ranks that
   * can't move. A host first confirms the stops of earlier worlds, which it could not do
   * afterwards.
   */
  public void shutDownDrainedHosts() {
    for (HostNode host : state.hosts().drains().keySet()) {
      if (!shutdowns.isShuttingDown(host)
          && state.unconfirmedStopsOn(host.clusterNode()).isEmpty()
          && state.worldsOn(host).stream().allMatch(world -> hasLeft(world, host))) {
        state.worldsOn(host).forEach(world -> launcher.terminate(active(world, host)));
        shutdowns.shutDownHost(host, Extent.HOST, Optional.empty());
      }
    }
  }

  private boolean isForced(HostNode host) {
    return state.hosts().drains().getOrDefault(host, false);
  }

  private boolean hasLeft(WorldState world, HostNode host) {
    if (world.isStopping()) {
      return world.hosts().processesOn(host).isEmpty();
    }
    boolean mayLose = isForced(host) && !world.respawns();
    boolean isMoving =
        world.workload().placesRanks()
            ? world.workload().isAboutToStart()
            : isMoving(world, isForced(host));
    return !isMoving
        && world.hosts().processesOn(host).stream()
            .allMatch(slot -> mayLose && slot.state().isActive());
  }

  // Outcomes

  /**
   * Called when a drained host goes away. Its ranks that have found no room on other hosts now
   * count as recovering, so their world is evicted unless they get a host in time. After a forced
   * drain, the ranks wait without a limit, because the operator has chosen to stop them.
   */
  public void limitWaits(HostNode host) {
    for (WorldState world : isForced(host) ? List.<WorldState>of() : state.worldsOn(host)) {
      List<ProcSlot> stranded =
          toMove(world, host).stream()
              .filter(slot ->
                  world.goal().isHandedOver(slot.rank())
                      && world.queue().needHost().contains(slot.rank()))
              .toList();
      if (!stranded.isEmpty()
          && world.isConverging()
          && world.respawns()
          && !world.workload().placesRanks()) {
        stranded.forEach(
            slot -> world.goal().edit(slot.rank(), goal -> goal.withCause(Cause.RECOVERY)));
        String warning =
            "has left the host on %s, and no other host has room; start one within %s s, or the world is evicted"
                .formatted(host.node(), state.limits().worldRecovery().toSeconds());
        world.publish(
            new WorldUpdate.Notice(new WorldEvent.ProcWarning(stranded.get(0).proc(), warning)));
      }
    }
  }

  /** Completes the drain of a host that has shut down or is lost. */
  public void hostGone(HostNode host) {
    ChangeLog log = state.hostChanges();
    log.open().stream().filter(change -> isDrainOf(host, change.record())).forEach(log::reach);
    state.cancelDrain(host);
  }

  /**
   * Cancels the drains whose ranks no longer fit on other hosts, and checks the others again later.
   */
  public void stalled() {
    for (HostNode host : List.copyOf(state.hosts().drains().keySet())) {
      if (!isForced(host) && !shutdowns.isShuttingDown(host)) {
        List<String> obstacles = new ArrayList<>(obstacles(host));
        for (WorldState world : state.worldsOn(host)) {
          if (!world.isStopping() && isMoveBlocked(world)) {
            obstacles.add("world " + world.id() + " lacks a host, so start another host");
          }
        }
        if (!obstacles.isEmpty()) {
          cancel(host, ": " + String.join("; ", obstacles) + "; then drain it again");
        }
      }
    }
    restartDeadline();
  }

  /**
   * Returns whether a world's move is stuck for lack of a host. A rank that has never had a host
   * blocks the move only in a world whose ranks all restart together.
   */
  private static boolean isMoveBlocked(WorldState world) {
    return world.goal().isMoving()
        && (world.restartsJointly()
            ? world.lacksHosts()
            : world.goal().restarting().stream()
                .map(ProcSlot::rank)
                .anyMatch(world.queue().needHost()::contains));
  }

  public void restartDeadline() {
    if (!state.hosts().drains().isEmpty()) {
      state.emit(
          new Effect.StartDeadline(
              new Deadline.Stalled(WorldId.SYSTEM), state.limits().changeTimeout()));
    }
  }

  private void cancel(HostNode host, String reason) {
    String outcome = "host on " + host.node() + ": its drain was cancelled" + reason;
    state.hostChanges().fail(change -> isDrainOf(host, change), outcome);
    state.cancelDrain(host);
  }

  private static boolean isDrainOf(HostNode host, ChangeRecord change) {
    return change.change() instanceof Change.Drain drain && drain.node().equals(host.node());
  }

  /** Returns what a drain waits for: the ranks on its host, and those that are moving. */
  List<String> remaining(Change.Drain drain) {
    List<String> lines = new ArrayList<>();
    Optional<HostNode> host = state.hosts().on(drain.node());
    for (WorldState world : host.map(state::worldsOn).orElse(List.of())) {
      List<ProcSlot> moving = world.goal().isMoving() ? world.goal().restarting() : List.of();
      Stream.concat(moving.stream(), world.hosts().processesOn(host.get()).stream())
          .distinct()
          .forEach(slot -> lines.add(ChangeTracker.line(world, slot)));
    }
    host.map(it -> state.unconfirmedStopsOn(it.clusterNode()))
        .orElse(List.of())
        .forEach(world -> lines.add("world " + world + ": the host has not confirmed its stop"));
    return lines.isEmpty()
        ? List.of("the host is shutting down")
        : Causes.first(Progress.Pending.MAX_LINES, lines);
  }
}
