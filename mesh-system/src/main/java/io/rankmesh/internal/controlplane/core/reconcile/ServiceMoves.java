package io.rankmesh.internal.controlplane.core.reconcile;

import static java.util.Objects.requireNonNull;

import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldCause.MoveDelayed.Reason;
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
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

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
 * of a shard, and for {@link Confirmations}. A move that waits is listed among the problems of its
 * world, with the reason that has held it back.
 */
public final class ServiceMoves {
  /** How many ranks may switch at a time: two or, as in Cluster Sharding, a tenth of all. */
  private static final int MIN_SWITCHES = 2;

  private static final int RANKS_PER_SWITCH = 10;

  /** The steps of a rebalance, in order. */
  private static final List<Function<ServicePlacement, Map<Integer, HostNode>>> REBALANCE =
      List.of(
          ServicePlacement::separateReplicas, ServicePlacement::spread, ServicePlacement::level);

  private final MeshState state;
  private final Launcher launcher;
  private final Confirmations confirmations;

  /** The ranks that were stopped for a move and do not serve yet, with their new hosts. */
  private final Map<ProcId, HostNode> switching = new HashMap<>();

  private boolean isPostponed;

  /** Why a move waits, and for which node. */
  private record Delay(Reason reason, Optional<String> node) {
    Delay(Reason reason) {
      this(reason, Optional.empty());
    }

    Delay(Reason reason, HostNode host) {
      this(reason, Optional.of(host.node()));
    }
  }

  ServiceMoves(MeshState state, Launcher launcher, Confirmations confirmations) {
    this.state = state;
    this.launcher = launcher;
    this.confirmations = confirmations;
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
    reconsider();
  }

  /**
   * Handles the expiry of {@link Deadline.Switches}. Stops counting the switches in progress
   * towards the limit of concurrent ones, so that members that never finish loading don't block
   * other moves.
   */
  public void switchesTimedOut() {
    switching.clear();
    reconsider();
  }

  /** Schedules a round of planning for all services. */
  public void reconsider() {
    state.hostUsable();
  }

  /**
   * Returns whether no host has recently joined and no node is leaving. Moves that are not urgent
   * wait for this, because a leaving node may be running the control plane, which could then stop a
   * rank and be gone before it has started the rank again.
   */
  boolean isMembershipStable() {
    return membershipDelay().isEmpty();
  }

  private Optional<Delay> membershipDelay() {
    return state
        .hosts()
        .anyLeavingNode()
        .map(node -> new Delay(Reason.NODE_LEAVING, Optional.of(node.address())))
        .or(() -> Optional.of(new Delay(Reason.NODE_JOINED)).filter(any -> isPostponed));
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
  void advance(Instant now) {
    List<WorldState> services = state.services();
    Map<ProcId, Delay> delays = new TreeMap<>();
    beginSwitches(services, delays, now);
    Map<HostNode, Integer> totals = ServicePlacement.totals(services);
    Function<WorldState, ServicePlacement> placement =
        world -> new ServicePlacement(state, world, totals);
    for (WorldState world : services) {
      move(
          world,
          placement.apply(world).evacuate(staying(world, this::isOnLeavingHost), any -> true));
      staying(world, this::isOnLeavingHost)
          .forEach(slot -> delays.put(slot.proc(), new Delay(Reason.NO_HOST)));
      // Move failing ranks only to hosts that are already ready. A rank that fails on every host
      // would otherwise keep a new host from becoming ready.
      Predicate<HostNode> isReady = host -> world.members().on(host, ServiceReport::isReady);
      move(
          world,
          placement.apply(world).evacuate(staying(world, world.members()::isFailing), isReady));
    }
    services.forEach(world -> move(world, placement.apply(world).tryNewHosts()));
    // Don't rebalance a service while a requested move is in progress, because that move may still
    // fail.
    List<WorldState> free = services.stream().filter(world -> !hasRequestedMove(world)).toList();
    Optional<Delay> unstable = membershipDelay();
    for (Function<ServicePlacement, Map<Integer, HostNode>> step : REBALANCE) {
      for (WorldState world : free) {
        Map<Integer, HostNode> moves = step.apply(placement.apply(world));
        unstable.ifPresentOrElse(
            delay -> moves.keySet().forEach(rank -> delays.put(world.id().proc(rank), delay)),
            () -> move(world, moves));
      }
    }
    services.forEach(world -> world.delayedMoves(causes(world, delays)));
  }

  /** Groups the delayed ranks of a service by their reasons. */
  private static List<WorldCause.MoveDelayed> causes(WorldState world, Map<ProcId, Delay> delays) {
    Map<Delay, List<Integer>> ranks = new LinkedHashMap<>();
    delays.forEach(
        (proc, delay) -> {
          if (proc.world().equals(world.id())) {
            ranks.computeIfAbsent(delay, first -> new ArrayList<>()).add(proc.rank().value());
          }
        });
    return ranks.entrySet().stream()
        .map(
            some ->
                new WorldCause.MoveDelayed(
                    RankSet.of(some.getValue()), some.getKey().reason(), some.getKey().node()))
        .toList();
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

  /** Stops the members that are due and confirmed, and notes why the other prepared ones wait. */
  private void beginSwitches(List<WorldState> services, Map<ProcId, Delay> delays, Instant now) {
    switching.keySet().removeIf(this::hasSwitched);
    int ranks = services.stream().mapToInt(world -> world.shape().size()).sum();
    int limit = Math.max(MIN_SWITCHES, ranks / RANKS_PER_SWITCH);
    int before = switching.size();
    Map<ProcId, HostNode> admitted = new HashMap<>(switching);
    services.forEach(world -> beginSwitches(world, admitted, limit, delays, now));
    confirmations.endRound();
    if (switching.size() > before) {
      state.emit(
          new Effect.StartDeadline(
              new Deadline.Switches(WorldId.SYSTEM), state.limits().changeTimeout()));
    }
  }

  private void beginSwitches(
      WorldState world,
      Map<ProcId, HostNode> admitted,
      int limit,
      Map<ProcId, Delay> delays,
      Instant now) {
    Set<Integer> due = new HashSet<>();
    List<ProcSlot> confirmed = new ArrayList<>();
    for (ProcSlot slot : prepared(world)) {
      HostNode next = world.hosts().next(slot.rank()).orElseThrow();
      Optional<Delay> delay =
          stopDelay(world, slot, due)
              .or(
                  () ->
                      isPaced(world, slot)
                          ? paceDelay(world, next, admitted, limit)
                          : Optional.empty());
      if (delay.isEmpty()) {
        due.add(slot.rank());
        if (isPaced(world, slot)) {
          admitted.put(slot.proc(), next);
        }
        delay = confirmationDelay(world, slot, next, due, now);
      }
      delay.ifPresentOrElse(why -> delays.put(slot.proc(), why), () -> confirmed.add(slot));
    }
    confirmed.stream()
        .filter(slot -> isPaced(world, slot))
        .forEach(slot -> switching.put(slot.proc(), requireNonNull(admitted.get(slot.proc()))));
    launcher.stopImmediately(world, confirmed);
    world.ranks().get(world.queue().needHost().toSet()).stream()
        .filter(slot -> slot.state().isActive())
        .forEach(slot -> delays.put(slot.proc(), new Delay(Reason.NO_HOST)));
  }

  /** Returns the members that should stop, and whose next host needs no more time to prepare. */
  private static List<ProcSlot> prepared(WorldState world) {
    return world.ranks().get(world.queue().readyToStop().toSet()).stream()
        .filter(slot -> world.members().awaitedPreparation(slot).isEmpty())
        .toList();
  }

  private boolean isPaced(WorldState world, ProcSlot slot) {
    return world.goal().isMoving(slot.rank()) && !isUrgent(world, slot);
  }

  /**
   * Returns why a member can't stop now, however urgent that is.
   *
   * @param due the ranks of its service that are about to stop
   */
  private Optional<Delay> stopDelay(WorldState world, ProcSlot slot, Set<Integer> due) {
    if (world.members().awaitsReplica(slot, due)) {
      return Optional.of(new Delay(Reason.LAST_REPLICA));
    }
    return slot.host()
        .filter(host -> state.hosts().isUnreachable(host.clusterNode()))
        .map(host -> new Delay(Reason.HOST_UNREACHABLE, host));
  }

  /**
   * Returns why a move that is not urgent should wait. A host gets one rank at a time until it has
   * shown that its members start.
   *
   * @param admitted the new hosts of the ranks that are switching, or are about to
   */
  private Optional<Delay> paceDelay(
      WorldState world, HostNode next, Map<ProcId, HostNode> admitted, int limit) {
    ServiceReport report = world.members().on(next).orElseThrow();
    boolean isOnTrial =
        report.serving().isEmpty()
            ? admitted.containsValue(next)
                || world.hosts().processesOn(next).stream().anyMatch(world.members()::isLoading)
            : report.serving().size() == 1 && report.isSettling();
    if (!isMembershipStable()) {
      return membershipDelay();
    } else if (isOnTrial) {
      return Optional.of(new Delay(Reason.HOST_ON_TRIAL, next));
    }
    return admitted.size() < limit
        ? Optional.empty()
        : Optional.of(new Delay(Reason.OTHER_SWITCHES));
  }

  /**
   * A stop relies on the rank's old and new host, and on those of the replicas that go on serving.
   */
  private Optional<Delay> confirmationDelay(
      WorldState world, ProcSlot slot, HostNode next, Set<Integer> due, Instant now) {
    Set<HostNode> hosts = new LinkedHashSet<>(List.of(next));
    Stream.concat(Stream.of(slot), world.members().steadyReplicas(slot, due))
        .forEach(member -> member.host().ifPresent(hosts::add));
    return confirmations
        .missing(world, slot, hosts, now)
        .map(host -> new Delay(Reason.UNCONFIRMED, host));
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
