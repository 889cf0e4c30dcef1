package io.rankmesh.internal.controlplane.core.service.allocation;

import io.rankmesh.internal.controlplane.core.service.model.Cluster;
import io.rankmesh.internal.controlplane.core.service.model.Decision;
import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Phase;
import io.rankmesh.internal.controlplane.core.service.model.Room;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.Service;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot;
import io.rankmesh.internal.controlplane.core.service.rollout.Readiness;
import io.rankmesh.internal.controlplane.core.service.rollout.Rollout;
import io.rankmesh.internal.controlplane.core.service.rollout.Trials;
import io.rankmesh.internal.controlplane.core.service.rules.Preferences;
import io.rankmesh.internal.controlplane.core.service.rules.Purpose;
import io.rankmesh.internal.controlplane.core.service.rules.Rules;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.topology.WorldId;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Plans the placement of all services, in {@linkplain Phase phases}. Each phase builds on the
 * decisions of the earlier ones, and each decision records its phase.
 *
 * <p>A plan contains only what can begin now. A rank that waits for room reserves it anew in each
 * plan, so no decision has to be remembered.
 */
public final class Allocator {
  private final Cluster cluster;
  private final Map<ServiceRank, Ruling> cancelled = new HashMap<>();

  private Allocator(Snapshot snapshot) {
    this.cluster = Rollout.assess(snapshot);
  }

  /** Returns the plan for each service. */
  public static Map<WorldId, Plan> plan(Snapshot snapshot) {
    Allocator allocator = new Allocator(snapshot);
    for (Phase phase : Phase.values()) {
      allocator.cluster.journal().begin(phase);
      allocator.run(phase);
    }
    return allocator.result();
  }

  /**
   * Chooses other hosts for ranks that an operator wants to move. Omits those that no permitted
   * host can take now.
   */
  public static Map<Integer, HostNode> move(
      Snapshot snapshot,
      WorldId service,
      Collection<Integer> ranks,
      Predicate<HostNode> isPermitted) {
    Cluster cluster = Rollout.assess(snapshot);
    Map<Integer, HostNode> targets = new LinkedHashMap<>();
    for (Service each : cluster.services()) {
      for (int number : each.id().equals(service) ? ranks : List.<Integer>of()) {
        ServiceRank rank = each.rankOrReplica(number);
        List<Host> hosts =
            each.hosts().stream()
                .filter(host -> !rank.lastRanOn(host) && isPermitted.test(host.id()))
                .toList();
        BooleanSupplier move =
            () -> {
              rank.decide(Decision.NONE);
              return Preferences.moveToBest(rank, hosts, Purpose.START);
            };
        if (cluster.journal().attempt(move)) {
          targets.put(number, rank.plannedHost().id());
        }
      }
    }
    return targets;
  }

  private void run(Phase phase) {
    switch (phase) {
      case RETIRE -> cluster.services().forEach(Retirement::plan);
      case RESUME -> resume();
      case RETURN -> cluster.services().forEach(Returns::plan);
      case PLACE -> {
        Placing.plan(cluster);
        cluster.services().forEach(ZoneSwaps::plan);
      }
      case RESCUE -> cluster.ranks().forEach(Allocator::rescue);
      case TRIAL -> cluster.services().forEach(Trials::plan);
      case SPREAD -> Balancer.plan(cluster, Purpose.SPREAD);
      case BALANCE -> Balancer.plan(cluster, Purpose.BALANCE);
      case PROBE -> Probes.plan(cluster);
    }
  }

  /**
   * Unplaces the members that can't stay, and then cancels the moves that the rules no longer
   * allow. In the other order, a move into the room of such a member would begin and end for ever.
   */
  private void resume() {
    cluster.ranks().forEach(rank -> unplaceIf(rank.mustLeave(), rank));
    cluster.ranks().forEach(rank -> unplaceIf(waitsForLostMemory(rank), rank));
    cluster.ranks().forEach(rank -> rank.target().ifPresent(target -> review(rank, target)));
  }

  private void review(ServiceRank rank, Host target) {
    if (rank.isRetired()) {
      cancelled.put(rank, new Ruling.Declined("its shard gives it up"));
      return;
    }
    rank.decide(Decision.NONE);
    Ruling ruling = Rules.mayTake(rank, target, Purpose.CONTINUE);
    if (!ruling.isYes()) {
      cancelled.put(rank, ruling);
    }
    rank.decide(ruling.isYes() ? Decision.on(target) : rank.staying());
    unplaceIf(rank.mustLeave() && !ruling.isYes(), rank);
  }

  private static void unplaceIf(boolean mustLeave, ServiceRank rank) {
    if (mustLeave && rank.isPlannedOn(rank.host())) {
      rank.decide(Decision.NONE);
    }
  }

  /** Returns whether a rank waits to load on a node whose memory a stuck close never frees. */
  private static boolean waitsForLostMemory(ServiceRank rank) {
    return rank.state() == ServiceRank.State.QUEUED
        && rank.host().bytesOf(rank) > 0
        && rank.host().room().freeBytes() < 0;
  }

  private static void rescue(ServiceRank rank) {
    Purpose purpose =
        Rules.mayLeave(rank, Purpose.RESCUE).isYes() ? Purpose.RESCUE : Purpose.OVERTAKE;
    if (Rules.mayLeave(rank, purpose).isYes()) {
      Preferences.moveToBest(rank, rank.service().hosts(), purpose);
    }
  }

  private Map<WorldId, Plan> result() {
    Map<ServiceRank, Ruling.Objection> delayed = Balancer.forecast(cluster);
    Set<Room> awaited =
        cluster
            .ranks()
            .filter(rank -> rank.isPlaced() && rank.decision().obstacle().isPresent())
            .map(rank -> rank.plannedHost().room())
            .collect(Collectors.toSet());
    Cleanup cleanup = new Cleanup(cluster);
    Map<WorldId, Plan> plans = new LinkedHashMap<>();
    for (Service service : cluster.services()) {
      Plan plan = Plan.deleting(cleanup.of(service));
      for (ServiceRank rank : service.ranks()) {
        int number = rank.number();
        add(rank, plan);
        Optional.ofNullable(delayed.get(rank)).ifPresent(why -> plan.obstacles().put(number, why));
        if (rank.hasMember() && (rank.isUrgent() || awaited.contains(rank.host().room()))) {
          plan.urgent().add(number);
        }
      }
      Readiness readiness = new Readiness(service);
      for (Host host : service.hosts()) {
        plan.nodes().put(host.id(), host.describe(readiness.whyNot(host)));
      }
      plans.put(service.id(), plan);
    }
    return plans;
  }

  private void add(ServiceRank rank, Plan plan) {
    int number = rank.number();
    Decision decision = rank.decision();
    Optional.ofNullable(cancelled.get(rank)).ifPresent(why -> plan.cancelled().put(number, why));
    if (rank.awaitsNode() && rank.hasMember()) {
      plan.suspended().add(number);
    } else if (decision.obstacle().isPresent()) {
      plan.obstacles().put(number, decision.obstacle().get());
    } else if (rank.isRetired()) {
      plan.retired().add(number);
    } else if (decision.equals(Decision.PREEMPTED)) {
      plan.preempted().add(number);
    } else if (rank.isJustPlaced() || rank.state() == ServiceRank.State.ABSENT) {
      plan.placed().put(number, new Plan.Place(rank.plannedHost().id(), rank.phase()));
    }
  }
}
