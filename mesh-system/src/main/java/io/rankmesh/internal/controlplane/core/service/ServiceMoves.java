package io.rankmesh.internal.controlplane.core.service;

import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.controlplane.core.reconcile.ChangeTracker;
import io.rankmesh.internal.controlplane.core.reconcile.Launcher;
import io.rankmesh.internal.controlplane.core.reconcile.Placement;
import io.rankmesh.internal.controlplane.core.service.allocation.Allocator;
import io.rankmesh.internal.controlplane.core.service.allocation.Plan;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.Membership;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.RankGoal.Cause;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.internal.protocol.service.ShardMap;
import io.rankmesh.service.WaitReason;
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
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Carries out the plans of the {@link Allocator}: starts the ranks of services, and moves them. A
 * move has three steps:
 *
 * <ol>
 *   <li>A goal reserves the new host, as in any world.
 *   <li>That host prepares the rank, while the old member serves. The move can still be cancelled.
 *   <li>The <em>switch</em> stops the old member, and the new one starts when that has exited.
 *       {@link Switches} decides when.
 * </ol>
 */
public final class ServiceMoves {
  private final MeshState state;
  private final Launcher launcher;
  private final Confirmations confirmations;
  private final Switches switches;
  private final Deletions deletions;
  private final Resizes resizes = new Resizes();
  private boolean isPostponed;
  private boolean hasShrunk;

  ServiceMoves(MeshState state, Launcher launcher, Confirmations confirmations) {
    this.state = state;
    this.launcher = launcher;
    this.confirmations = confirmations;
    this.switches = new Switches(state, launcher, confirmations);
    this.deletions = new Deletions(state, confirmations);
  }

  /**
   * Restarts the wait for a stable membership, because a node has arrived, or an update has made
   * progress. A rank that stopped now could start only when a new node has caught up with the
   * store, and might soon move again.
   */
  public void postpone() {
    resizes.clear();
    isPostponed = true;
    hasShrunk = false;
    state.emit(
        new Effect.StartDeadline(
            new Deadline.Rebalance(WorldId.SYSTEM), state.limits().rebalanceDelay()));
  }

  /** Notes that a node has gone. In an update, its successor may be about to start. */
  void nodeGone() {
    if (state.hosts().haveMixedVersions()) {
      postpone();
    }
    hasShrunk = true;
  }

  /** Handles the expiry of {@link Deadline.Rebalance}. */
  public void resume() {
    isPostponed = false;
    reconsider();
  }

  /** Handles the expiry of {@link Deadline.Switches}. */
  public void switchesTimedOut() {
    switches.timedOut();
    reconsider();
  }

  /** Schedules a round of planning for all services. */
  public void reconsider() {
    state.hostUsable();
  }

  /**
   * Takes the next step for ranks that must restart. One whose switch has ended starts at once. The
   * others wait for the next round of planning.
   */
  void proceed(WorldState world, List<Integer> ranks, Instant now) {
    Map<Integer, HostNode> switched = new TreeMap<>();
    for (ProcSlot slot : world.ranks().get(RankSet.of(ranks))) {
      if (slot.hasProcess()) {
        world.queue().readyToStop().add(slot.rank());
      } else if (world.goal().isMoving(slot.rank())) {
        world
            .hosts()
            .next(slot.rank())
            .filter(host -> state.hosts().isUsable(host, world))
            .ifPresent(host -> switched.put(slot.rank(), host));
      }
    }
    start(world, switched, now);
  }

  /**
   * Runs a round of planning. Call it when all services are reconciled.
   *
   * @param unannouncedHosts the number of hosts that are up, and have not announced themselves
   */
  void advance(int unannouncedHosts, Instant now) {
    Membership membership =
        new Membership(
            state.hosts().all().size() + unannouncedHosts,
            isPostponed,
            hasShrunk,
            state.hosts().anyLeavingNode().isPresent());
    boolean isCalm = unannouncedHosts == 0 && !isPostponed && !membership.isAnyLeaving();
    Map<WorldState, RankSet> resized = new HashMap<>();
    for (WorldState world : ServiceWorkload.allIn(state)) {
      ServiceWorkload service = ServiceWorkload.of(world);
      service.absences().review(now);
      resized.put(world, service.replicas().review(isCalm && service.absences().all().isEmpty()));
    }
    resizes.review(state.hosts(), resized);
    Map<WorldState, Plan> plans = new LinkedHashMap<>();
    Allocator.plan(AllocatorInput.of(state, membership, resizes))
        .forEach((id, plan) -> plans.put(state.world(id).orElseThrow(), plan));
    plans.forEach((world, plan) -> apply(world, plan, now));
    switches.begin(plans, isPostponed, now);
    confirmations.endRound();
  }

  private void apply(WorldState world, Plan plan, Instant now) {
    for (ProcSlot slot : world.goal().restarting()) {
      ServiceMembers.of(world)
          .whyStuck(slot)
          .ifPresent(why -> ChangeTracker.fail(world, slot, why.toString()));
      if (world.goal().isMoving(slot.rank())) {
        Optional<Ruling> hostIsGone =
            Optional.<Ruling>of(new Ruling.No(WaitReason.NO_HOST))
                .filter(any -> world.hosts().next(slot.rank()).isEmpty());
        hostIsGone
            .or(() -> Optional.ofNullable(plan.cancelled().get(slot.rank())))
            .ifPresent(why -> cancel(world, slot, why));
      }
    }
    ServiceWorkload.of(world)
        .replicas()
        .remove(
            plan.retired().stream()
                .filter(rank -> !hasProcess(world, rank))
                .collect(Collectors.toSet()));
    Map<Integer, HostNode> starts = new TreeMap<>();
    Map<Integer, HostNode> moves = new TreeMap<>();
    plan.placed()
        .forEach(
            (rank, place) -> (hasProcess(world, rank) ? moves : starts).put(rank, place.host()));
    explain(world, plan, moves.keySet());
    ServiceWorkload.of(world).rescues().planned(plan);
    List<ProcSlot> members =
        world.ranks().get(RankSet.of(moves.keySet())).stream()
            .filter(slot -> slot.state().isActive())
            .toList();
    world.goal().outdate(members, Cause.MOVE);
    Placement.onHosts(state, world, moves).forEach(world.hosts()::reserve);
    start(world, starts, now);
    noteObstacles(world, plan, now);
  }

  /** Logs which phase has moved which ranks. */
  private void explain(WorldState world, Plan plan, Set<Integer> moving) {
    Map<Plan.Place, List<Integer>> byPlace = new LinkedHashMap<>();
    for (int rank : moving) {
      byPlace.computeIfAbsent(plan.placed().get(rank), first -> new ArrayList<>()).add(rank);
    }
    byPlace.forEach((place, ranks) -> {
      String why = "because %s (%s)".formatted(place.phase().explanation(), place.phase());
      state.emit(new Effect.LogMove(world.id(), RankSet.of(ranks), place.host(), why));
    });
  }

  /** Ends a move. A member keeps running, and a rank without one is placed anew. */
  private static void cancel(WorldState world, ProcSlot slot, Ruling ruling) {
    if (slot.state().isActive()) {
      Optional<HostNode> target = world.hosts().next(slot.rank());
      String why =
          switch (ruling) {
            case Ruling.Objection objection ->
                switch (objection.reason()) {
                  case NO_HOST -> "its new host is no longer available";
                  case FAILED_START ->
                      ServiceMembers.of(world).cannotStart(target.orElseThrow()).toString();
                  default -> objection.reason().explanation(target.map(HostNode::node));
                };
            case Ruling.Declined declined -> declined.reason();
            case Ruling.Yes _ -> throw new IllegalArgumentException("the rules allow the move");
          };
      ChangeTracker.fail(world, slot, slot.proc() + " stays where it is, because " + why);
      world.goal().clear(slot.rank());
      world.changed();
    } else {
      world.goal().edit(slot.rank(), goal -> goal.withHostRank(Optional.empty()));
    }
  }

  private void start(WorldState world, Map<Integer, HostNode> hosts, Instant now) {
    if (!hosts.isEmpty() && !world.group().isHeld()) {
      Placement.onHosts(state, world, hosts).forEach(world.hosts()::reserve);
      List<ProcSlot> slots = world.ranks().get(RankSet.of(hosts.keySet()));
      if (world
          .hasBeenLive()) { // a goal tells the next control plane that these may not have joined
        world.goal().outdate(slots, Cause.RESTART);
      }
      launcher.start(world, slots, now);
    }
  }

  /** Records why ranks can't start or move. Those without a proc give up their former hosts. */
  private void noteObstacles(WorldState world, Plan plan, Instant now) {
    Map<Ruling.Objection, List<Integer>> unplaced = new LinkedHashMap<>();
    Map<Integer, WaitReason> refused = new HashMap<>();
    plan.obstacles()
        .forEach((rank, obstacle) -> {
          if (!hasProcess(world, rank)) {
            unplaced.computeIfAbsent(obstacle, first -> new ArrayList<>()).add(rank);
            world.ranks().get(rank).ifPresent(slot -> release(world, slot, obstacle));
          } else if (obstacle instanceof Ruling.No) {
            refused.put(rank, obstacle.reason());
          }
        });
    List<WorldCause.Unplaced> causes = new ArrayList<>();
    unplaced.forEach((why, ranks) ->
        causes.add(new WorldCause.Unplaced(RankSet.of(ranks), why.reason(), isTemporary(why))));
    causes.forEach(cause -> warnOfLostShards(world, cause, plan));
    ServiceWorkload.of(world)
        .replicas()
        .makeOptional(
            causes.stream()
                .filter(cause -> !cause.isTemporary())
                .flatMapToInt(cause -> cause.ranks().stream()));
    ServiceWorkload.of(world)
        .lastPlan(
            new LastPlan(
                causes,
                LastPlan.of(world).delayedMoves(),
                refused,
                plan.nodes(),
                deletions.confirmed(world, plan, now)));
  }

  /** Warns when shards begin to have no place for any replica. A missing second one is no news. */
  private void warnOfLostShards(WorldState world, WorldCause.Unplaced cause, Plan plan) {
    IntPredicate isRefused =
        rank -> plan.obstacles().get(rank) instanceof Ruling.No && !hasProcess(world, rank);
    ShardMap shards = ServiceMembers.of(world).shards();
    int[] lost =
        cause.ranks().stream()
            .filter(rank -> shards.otherReplicas(rank).allMatch(isRefused))
            .filter(rank ->
                !shards
                    .ranksOf(shards.layout().shardOf(rank))
                    .allMatch(LastPlan.of(world)::isGivenUp))
            .toArray();
    if (!cause.isTemporary() && lost.length > 0) {
      RankSet ranks = RankSet.of(IntStream.of(lost));
      RankSet down = RankSet.of(ranks.stream().map(shards.layout()::shardOf));
      String warning =
          "has no place, so %s down: %s"
              .formatted(
                  down.size() == 1 ? "shard " + down + " is" : "the shards " + down + " are",
                  cause.reason().explanation(Optional.empty()));
      state.emit(
          new Effect.LogService(
              world.id(), System.Logger.Level.WARNING, world.id().proc(lost[0]) + " " + warning));
      world.publish(
          new WorldUpdate.Notice(new WorldEvent.ProcWarning(world.id().proc(lost[0]), warning)));
    }
  }

  /** A service that has no host at all is between two nodes, so its callers wait. */
  private static boolean isTemporary(Ruling.Objection obstacle) {
    return obstacle instanceof Ruling.Wait || obstacle.reason() == WaitReason.NO_HOST;
  }

  private void release(WorldState world, ProcSlot slot, Ruling.Objection obstacle) {
    if (slot.hostRank().isPresent()) {
      if (!isTemporary(obstacle)) {
        ChangeTracker.fail(
            world,
            slot,
            slot.proc()
                + " has no place, because "
                + obstacle.reason().explanation(Optional.empty()));
      }
      world.ranks().transition(slot, new RankState.Pending());
      state.ledger().remove(slot.proc());
      world.goal().clear(slot.rank());
      world.ranks().unassign(slot.rank());
    }
  }

  private static boolean hasProcess(WorldState world, int rank) {
    return world.ranks().get(rank).filter(ProcSlot::hasProcess).isPresent();
  }
}
