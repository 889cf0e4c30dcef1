package io.rankmesh.internal.controlplane.core.reconcile;

import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.ServiceMembers;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.RankGoal.Cause;
import io.rankmesh.internal.protocol.ServiceReport;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Decides which ranks of services move, and when. A move has three steps:
 *
 * <ol>
 *   <li>A goal reserves the new host, as in any world.
 *   <li>That host prepares the rank, while the old member serves. The move can still be cancelled.
 *   <li>The <em>switch</em> stops the old member, and the {@link Reconciler} then starts the new
 *       one.
 * </ol>
 *
 * <p>An urgent move switches as soon as it is prepared. The others wait until membership is stable,
 * and switch a few at a time. Either kind waits for another replica if it would stop the last one
 * of a shard.
 */
public final class ServiceMoves {
  /** How many ranks may switch at a time: two or, as in Cluster Sharding, a tenth of all. */
  private static final int MIN_SWITCHES = 2;

  private static final int RANKS_PER_SWITCH = 10;

  private final MeshState state;
  private final Launcher launcher;

  /** The ranks that were stopped for a move and do not serve yet, with their new hosts. */
  private final Map<ProcId, HostNode> switching = new HashMap<>();

  private boolean isPostponed;

  ServiceMoves(MeshState state, Launcher launcher) {
    this.state = state;
    this.launcher = launcher;
  }

  /**
   * Restarts the wait for a stable membership, because a host is joining or has come up. A rank
   * that stopped now could start only when that node has caught up with the store, and might soon
   * move again.
   */
  public void postpone() {
    isPostponed = true;
    state.emit(
        new Effect.StartDeadline(
            new Deadline.Rebalance(WorldId.SYSTEM), state.limits().rebalanceDelay()));
  }

  /** Handles the expiry of {@link Deadline.Rebalance}. */
  public void resume() {
    isPostponed = false;
    state.hostUsable();
  }

  /**
   * Handles the expiry of {@link Deadline.Switches}. Stops counting the switches in progress
   * towards the limit of concurrent ones, so that members that never finish loading don't block
   * other moves.
   */
  public void switchesTimedOut() {
    switching.clear();
    state.hostUsable();
  }

  /**
   * Returns whether no host has recently joined and no node is leaving. Moves that are not urgent
   * wait for this, because a leaving node may be running the control plane, which could then stop a
   * rank and be gone before it has started the rank again.
   */
  boolean isMembershipStable() {
    return !isPostponed && !state.hosts().isAnyNodeLeaving();
  }

  /** Cancels the moves whose new host has failed or is gone. Their members keep running. */
  void cancelFailed(WorldState world) {
    ServiceMembers members = world.members();
    for (ProcSlot slot : world.goal().restarting()) {
      int rank = slot.rank();
      Optional<String> obstacle =
          slot.state().isActive() && world.goal().isMoving(rank)
              ? obstacle(world, slot)
              : Optional.empty();
      if (obstacle.isPresent()) {
        ChangeTracker.fail(
            world, slot, slot.proc() + " stays where it is, because " + obstacle.get());
        world.goal().clear(rank);
        world.changed();
      }
      members.whyStuck(slot).ifPresent(why -> ChangeTracker.fail(world, slot, why.toString()));
    }
  }

  private Optional<String> obstacle(WorldState world, ProcSlot slot) {
    Optional<HostNode> next = world.hosts().next(slot.rank());
    if (next.isEmpty() || !state.hosts().isUsable(next.get(), world)) {
      return Optional.of("its new host is no longer available");
    }
    ServiceMembers members = world.members();
    boolean isAvoided = members.isAvoided(next.get()) && !isUrgent(world, slot);
    return isAvoided || !members.accepts(next.get(), slot.rank())
        ? Optional.of(members.cannotStart(next.get()).toString())
        : Optional.empty();
  }

  /**
   * Begins the switches that are due, and plans further moves. Call it when all services are
   * reconciled.
   */
  void advance() {
    List<WorldState> services = state.services();
    beginSwitches(services);
    Map<HostNode, Integer> totals = ServicePlacement.totals(services);
    Function<WorldState, ServicePlacement> placement =
        world -> new ServicePlacement(state, world, totals);
    for (WorldState world : services) {
      move(
          world,
          placement.apply(world).evacuate(staying(world, this::isOnLeavingHost), any -> true));
      // Move failing ranks only to hosts that are already ready. A rank that fails on every host
      // would otherwise keep a new host from becoming ready.
      Predicate<HostNode> isReady = host -> world.members().on(host, ServiceReport::isReady);
      move(
          world,
          placement.apply(world).evacuate(staying(world, world.members()::isFailing), isReady));
    }
    services.forEach(world -> move(world, placement.apply(world).tryNewHosts()));
    if (isMembershipStable()) {
      // Don't rebalance a service while a requested move is in progress, because that move may
      // still fail.
      List<WorldState> free = services.stream().filter(world -> !hasRequestedMove(world)).toList();
      free.forEach(world -> move(world, placement.apply(world).separateReplicas()));
      free.forEach(world -> move(world, placement.apply(world).spread()));
      free.forEach(world -> move(world, placement.apply(world).level()));
    }
  }

  /** Returns the selected ranks that run, and are not about to restart or move. */
  private static List<ProcSlot> staying(WorldState world, Predicate<ProcSlot> isSelected) {
    return world
        .ranks()
        .from(0)
        .filter(slot -> slot.state().isActive() && !world.goal().isOutdated(slot))
        .filter(isSelected)
        .toList();
  }

  private void move(WorldState world, Map<Integer, HostNode> moves) {
    world.goal().outdate(world.ranks().get(RankSet.of(moves.keySet())), Cause.MOVE);
    Placement.onHosts(state, world, moves).forEach(world.hosts()::reserve);
  }

  private static boolean hasRequestedMove(WorldState world) {
    return world.changes().open().stream()
        .anyMatch(open -> open.record().change() instanceof Change.Move);
  }

  private boolean isOnLeavingHost(ProcSlot slot) {
    return slot.host().filter(state.hosts()::isGivingUpRanks).isPresent();
  }

  private boolean isUrgent(WorldState world, ProcSlot slot) {
    return isOnLeavingHost(slot)
        || world.members().isFailing(slot)
        || world.changes().open().stream()
            .anyMatch(change -> change.awaited().contains(slot.rank()));
  }

  private void beginSwitches(List<WorldState> services) {
    switching.keySet().removeIf(this::hasSwitched);
    int ranks = services.stream().mapToInt(world -> world.shape().size()).sum();
    int limit = Math.max(MIN_SWITCHES, ranks / RANKS_PER_SWITCH);
    int before = switching.size();
    for (WorldState world : services) {
      Set<Integer> due = new HashSet<>();
      for (ProcSlot slot : world.ranks().get(world.queue().readyToStop().toSet())) {
        if (world.members().awaitedPreparation(slot).isPresent()
            || world.members().awaitsReplica(slot, due)) {
          continue;
        }
        HostNode next = world.hosts().next(slot.rank()).orElseThrow();
        if (!world.goal().isMoving(slot.rank()) || isUrgent(world, slot)) {
          due.add(slot.rank());
        } else if (switching.size() < limit && maySwitch(world, slot, next)) {
          switching.put(slot.proc(), next);
          due.add(slot.rank());
        }
      }
      launcher.stop(world, world.ranks().get(RankSet.of(due)));
    }
    if (switching.size() > before) {
      state.emit(
          new Effect.StartDeadline(
              new Deadline.Switches(WorldId.SYSTEM), state.limits().changeTimeout()));
    }
  }

  /**
   * Returns whether a move that can wait may switch now. A host gets one rank at a time until it
   * has shown that its members start.
   */
  private boolean maySwitch(WorldState world, ProcSlot slot, HostNode next) {
    ServiceReport report = world.members().on(next).orElseThrow();
    boolean isOnTrial =
        report.serving().isEmpty()
            ? switching.containsValue(next)
                || world.hosts().processesOn(next).stream().anyMatch(world.members()::isLoading)
            : report.serving().size() == 1 && report.isSettling();
    return isMembershipStable()
        && !isOnTrial
        && slot.host().filter(host -> state.hosts().isUsable(host, world)).isPresent();
  }

  /** Returns whether a switch has succeeded or failed. */
  private boolean hasSwitched(ProcId proc) {
    Optional<WorldState> world = state.converging(proc.world());
    Optional<ProcSlot> slot = world.flatMap(service -> service.slot(proc));
    return slot.isEmpty()
        || world.get().members().isServing(slot.get())
        || world.get().members().failure(slot.get()).isPresent();
  }
}
