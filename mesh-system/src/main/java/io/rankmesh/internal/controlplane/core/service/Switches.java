package io.rankmesh.internal.controlplane.core.service;

import static java.util.Objects.requireNonNull;

import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.controlplane.core.reconcile.Launcher;
import io.rankmesh.internal.controlplane.core.service.Confirmations.Step;
import io.rankmesh.internal.controlplane.core.service.allocation.Plan;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.RankGoal.Cause;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.service.WaitReason;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides when the members of services stop for a move, a restart, a preemption or the restart of
 * their node, or because their shards give them up.
 *
 * <p>An urgent move switches as soon as it is prepared. The others wait until membership is stable,
 * and switch at a {@link Pace}. Each stop waits for another replica if it would stop the last one
 * of a shard, and for {@link Confirmations}. A stop that waits is listed among the problems of its
 * world, with the reason that has held it back.
 */
final class Switches {
  private static final String PREEMPTION =
      "stops, because a shard with fewer replicas needs its room; add a node to get it back";

  private final MeshState state;
  private final Launcher launcher;
  private final Confirmations confirmations;

  /** The ranks that were stopped for a move and do not serve yet, with their new hosts. */
  private final Map<ProcId, HostNode> switching = new HashMap<>();

  /** Why a move waits, and for which node. */
  private record Delay(WaitReason reason, Optional<String> node) {
    Delay(WaitReason reason) {
      this(reason, Optional.empty());
    }

    Delay(WaitReason reason, HostNode host) {
      this(reason, Optional.of(host.node()));
    }
  }

  Switches(MeshState state, Launcher launcher, Confirmations confirmations) {
    this.state = state;
    this.launcher = launcher;
    this.confirmations = confirmations;
  }

  /**
   * Stops counting the switches in progress towards the limit of concurrent ones, so that members
   * that never finish loading don't block other moves.
   */
  void timedOut() {
    switching.clear();
  }

  /** Stops the members that are due and confirmed, and notes why the other ones wait. */
  void begin(Map<WorldState, Plan> plans, boolean isJoining, Instant now) {
    switching.keySet().removeIf(this::hasSwitched);
    int before = switching.size();
    Pace pace = new Pace(plans.keySet(), switching);
    Optional<Delay> membership =
        leaveDelay()
            .or(() -> Optional.of(new Delay(WaitReason.NODE_JOINED)).filter(any -> isJoining));
    plans.forEach((world, plan) -> begin(world, plan, membership, pace, now));
    if (switching.size() > before) {
      state.emit(
          new Effect.StartDeadline(
              new Deadline.Switches(WorldId.SYSTEM), state.limits().changeTimeout()));
    }
  }

  private Optional<Delay> leaveDelay() {
    return state
        .hosts()
        .anyLeavingNode()
        .map(node -> new Delay(WaitReason.NODE_LEAVING, Optional.of(node.address())));
  }

  /**
   * @param membership present while a node is arriving or leaving. A leaving node may be running
   *     the control plane, which could then stop a rank and be gone before it has started it again.
   */
  private void begin(
      WorldState world, Plan plan, Optional<Delay> membership, Pace pace, Instant now) {
    Map<Integer, Delay> delays = obstacles(world, plan);
    Set<Integer> due = new HashSet<>();
    List<ProcSlot> confirmed = new ArrayList<>();
    for (ProcSlot slot : candidates(world, plan)) {
      HostNode next = world.hosts().next(slot.rank()).orElseThrow();
      boolean isPaced = world.goal().isMoving(slot.rank()) && !plan.urgent().contains(slot.rank());
      Optional<Delay> delay =
          stopDelay(world, slot, due, plan.retired().contains(slot.rank()))
              .or(() ->
                  isPaced ? membership.or(() -> paceDelay(world, next, pace)) : Optional.empty());
      if (delay.isEmpty()) {
        due.add(slot.rank());
        if (isPaced) {
          pace.admit(slot.proc(), next);
        }
        delay = confirmationDelay(world, slot, next, due, now);
      }
      delay.ifPresentOrElse(why -> delays.put(slot.rank(), why), () -> confirmed.add(slot));
      if (delay.isEmpty() && isPaced) {
        switching.put(slot.proc(), next);
      }
    }
    confirmed.stream()
        .filter(slot -> plan.preempted().contains(slot.rank()))
        .map(slot -> new WorldEvent.ProcWarning(slot.proc(), PREEMPTION))
        .forEach(warning -> world.publish(new WorldUpdate.Notice(warning)));
    ServiceWorkload.of(world)
        .replicas()
        .makeOptional(confirmed.stream().mapToInt(ProcSlot::rank).filter(plan.retired()::contains));
    world.goal().outdate(confirmed, Cause.RESTART); // those that don't move have no goal yet
    launcher.stopImmediately(world, confirmed);
    ServiceWorkload.of(world).lastPlan(LastPlan.of(world).with(causes(delays)));
  }

  /** Returns why the plan could not move members. */
  private Map<Integer, Delay> obstacles(WorldState world, Plan plan) {
    Map<Integer, Delay> delays = new TreeMap<>();
    for (ProcSlot slot : world.ranks().get(RankSet.of(plan.obstacles().keySet()))) {
      WaitReason reason = requireNonNull(plan.obstacles().get(slot.rank())).reason();
      if (slot.state().isActive()) {
        delays.put(slot.rank(), new Delay(reason, nodeBehind(reason, world)));
      }
    }
    return delays;
  }

  private Optional<String> nodeBehind(WaitReason reason, WorldState world) {
    return switch (reason) {
      case NODE_LEAVING -> leaveDelay().flatMap(Delay::node);
      case HOST_UNREACHABLE ->
          ServiceMembers.of(world)
              .hosts()
              .filter(host -> state.hosts().isUnreachable(host.clusterNode()))
              .map(HostNode::node)
              .min(Comparator.naturalOrder());
      default -> Optional.empty();
    };
  }

  /** Returns the members that should stop, and whose next host needs no more time to prepare. */
  private static List<ProcSlot> candidates(WorldState world, Plan plan) {
    IntStream ranks =
        IntStream.concat(
            world.queue().readyToStop().toSet().stream(),
            Stream.of(plan.preempted(), plan.suspended(), plan.retired())
                .flatMap(Set::stream)
                .mapToInt(rank -> rank));
    return world.ranks().get(RankSet.of(ranks)).stream()
        .filter(slot -> slot.state().isActive())
        .filter(slot -> !plan.obstacles().containsKey(slot.rank()))
        .filter(slot -> ServiceMembers.of(world).awaitedPreparation(slot).isEmpty())
        .toList();
  }

  /**
   * Returns why a member can't stop now, however urgent that is.
   *
   * @param due the ranks of its service that are about to stop
   * @param isForGood whether no member will take its place
   */
  private Optional<Delay> stopDelay(
      WorldState world, ProcSlot slot, Set<Integer> due, boolean isForGood) {
    ServiceMembers members = ServiceMembers.of(world);
    boolean isLast =
        isForGood
            ? members.isServing(slot) && members.steadyReplicas(slot, due).findAny().isEmpty()
            : members.awaitsReplica(slot, due);
    if (isLast) {
      return Optional.of(new Delay(WaitReason.LAST_REPLICA));
    }
    return slot.host()
        .filter(host -> state.hosts().isUnreachable(host.clusterNode()))
        .map(host -> new Delay(WaitReason.HOST_UNREACHABLE, host));
  }

  private static Optional<Delay> paceDelay(WorldState world, HostNode next, Pace pace) {
    if (pace.awaitsTrial(world.id(), next)) {
      return Optional.of(new Delay(WaitReason.HOST_ON_TRIAL, next));
    }
    return pace.isAtLimit() ? Optional.of(new Delay(WaitReason.OTHER_SWITCHES)) : Optional.empty();
  }

  /**
   * A stop relies on the rank's old and new host, and on those of the replicas that go on serving.
   */
  private Optional<Delay> confirmationDelay(
      WorldState world, ProcSlot slot, HostNode next, Set<Integer> due, Instant now) {
    Set<HostNode> hosts = new LinkedHashSet<>(List.of(next));
    Stream.concat(Stream.of(slot), ServiceMembers.of(world).steadyReplicas(slot, due))
        .forEach(member -> member.host().ifPresent(hosts::add));
    Step stop = new Step.Stop(new ProcIncarnation(slot.proc(), slot.incarnation()));
    return confirmations
        .missing(world, stop, hosts, now)
        .map(host -> new Delay(WaitReason.UNCONFIRMED, host));
  }

  /** Groups the delayed ranks of a service by their reasons. */
  private static List<WorldCause.MoveDelayed> causes(Map<Integer, Delay> delays) {
    Map<Delay, List<Integer>> ranks = new LinkedHashMap<>();
    delays.forEach(
        (rank, delay) -> ranks.computeIfAbsent(delay, first -> new ArrayList<>()).add(rank));
    List<WorldCause.MoveDelayed> causes = new ArrayList<>();
    ranks.forEach((delay, some) ->
        causes.add(new WorldCause.MoveDelayed(RankSet.of(some), delay.reason, delay.node)));
    return causes;
  }

  /** Returns whether a switch has succeeded or failed. */
  private boolean hasSwitched(ProcId proc) {
    Optional<WorldState> world = state.converging(proc.world()).filter(ServiceWorkload::isService);
    Optional<ProcSlot> slot = world.flatMap(service -> service.slot(proc));
    return slot.flatMap(ProcSlot::hostRank).isEmpty()
        || ServiceMembers.of(world.get()).isServing(slot.get())
        || ServiceMembers.of(world.get()).failure(slot.get()).isPresent();
  }
}
