package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.admin.WorldCause;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.ServiceReport;
import io.rankmesh.topology.RankSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the hosts have reported about the members of one service. It is empty for any other world.
 */
public record ServiceMembers(HostPool pool, WorldState world) {
  /** Returns the report of a host that has declared the service with its running layout. */
  public Optional<ServiceReport> on(HostNode host) {
    return Optional.ofNullable(declarations().get(host))
        .filter(report -> report.layout().equals(world.layout()));
  }

  /** Returns whether a host has a report that meets the condition. */
  public boolean on(HostNode host, Predicate<ServiceReport> condition) {
    return on(host).filter(condition).isPresent();
  }

  /** Returns the hosts that have a report, in any order. */
  public Stream<HostNode> hosts() {
    return declarations().keySet().stream().filter(host -> on(host).isPresent());
  }

  private Map<HostNode, ServiceReport> declarations() {
    return world.isService() ? pool.declarations().getOrDefault(world.id(), Map.of()) : Map.of();
  }

  // Ranks

  public boolean isServing(ProcSlot slot) {
    return runs(slot, report -> report.serving().contains(slot.rank()));
  }

  public boolean isFailing(ProcSlot slot) {
    return runs(slot, report -> report.failing().contains(slot.rank()));
  }

  public boolean isLoading(ProcSlot slot) {
    return runs(slot, any -> true) && !isServing(slot) && !isFailing(slot);
  }

  private boolean runs(ProcSlot slot, Predicate<ServiceReport> condition) {
    return slot.state() instanceof RankState.Running
        && slot.host().flatMap(this::on).filter(condition).isPresent();
  }

  /** Returns why the member of a rank does not stop, if it is stuck. */
  public Optional<WorldCause> whyStuck(ProcSlot slot) {
    return slot.host()
        .filter(any -> slot.hasProcess())
        .flatMap(this::on)
        .map(report -> report.stuck().get(slot.rank()))
        .map(
            activity ->
                new WorldCause.CannotStop(slot.host().orElseThrow().node(), slot.proc(), activity));
  }

  /** Returns why the member of a rank can't start or stop, if so. */
  public Optional<WorldCause> failure(ProcSlot slot) {
    return isFailing(slot)
        ? slot.host().map(host -> cannotStart(host, List.of(slot.rank())))
        : whyStuck(slot);
  }

  /** Returns the host that has yet to prepare a rank before its move, if any. */
  public Optional<HostNode> awaitedPreparation(ProcSlot slot) {
    return slot.state().isActive() && world.goal().isMoving(slot.rank())
        ? world
            .hosts()
            .next(slot.rank())
            .filter(
                next ->
                    on(
                        next,
                        report ->
                            report.hasPreparation() && !report.prepared().contains(slot.rank())))
        : Optional.empty();
  }

  /**
   * Returns whether a planned stop of a member must wait, because it is the last of several
   * replicas that serves. The stop waits even if the other replicas keep failing, because this
   * member might fail in the same way when it starts again.
   *
   * @param stopping the ranks that are about to be stopped
   */
  public boolean awaitsReplica(ProcSlot slot, Set<Integer> stopping) {
    return isServing(slot)
        && otherReplicas(slot).findAny().isPresent()
        && steadyReplicas(slot, stopping).findAny().isEmpty();
  }

  /** Returns the other replicas of a rank that serve, apart from those that are about to stop. */
  public Stream<ProcSlot> steadyReplicas(ProcSlot slot, Set<Integer> stopping) {
    return otherReplicas(slot).filter(other -> !stopping.contains(other.rank()) && isSteady(other));
  }

  /**
   * Returns whether a member can't move until a failure has been mended: its own or a replica's.
   */
  public boolean isBlockedByFailure(ProcSlot slot) {
    return whyStuck(slot).isPresent()
        || (awaitsReplica(slot, Set.of())
            && otherReplicas(slot).anyMatch(other -> failure(other).isPresent()));
  }

  private Stream<ProcSlot> otherReplicas(ProcSlot slot) {
    return world.ranks().get(RankSet.of(world.layout().otherReplicas(slot.rank()))).stream();
  }

  /** Returns whether a member serves on a reachable host, and its start can no longer fail. */
  private boolean isSteady(ProcSlot slot) {
    return isServing(slot)
        && runs(slot, ServiceReport::hasSettledMembers)
        && slot.host().filter(host -> pool.isUnreachable(host.clusterNode())).isEmpty();
  }

  public boolean isAnyLoading() {
    return slots().anyMatch(this::isLoading);
  }

  public boolean hasFailures() {
    return hosts()
        .flatMap(host -> on(host).stream())
        .flatMap(
            report -> Stream.concat(report.failing().stream(), report.stuck().keySet().stream()))
        .anyMatch(rank -> world.ranks().get(rank).flatMap(this::failure).isPresent());
  }

  private Stream<ProcSlot> slots() {
    return world.isService() ? world.ranks().from(0) : Stream.empty();
  }

  // Hosts

  /**
   * Returns whether a host may get a rank: it is usable, and has not recently failed to start that
   * rank.
   */
  public boolean accepts(HostNode host, int rank) {
    return pool.isUsable(host, world)
        && !on(
            host,
            report -> report.failed().isBackingOff() && report.failed().ranks().contains(rank));
  }

  /**
   * Returns whether a host may itself be the reason why ranks have failed to start on it. A rank
   * that has also failed on all ready hosts, for example because its data is corrupt, does not
   * count against the host.
   */
  public boolean isSuspect(HostNode host) {
    return on(host, own -> own.failed().ranks().stream().anyMatch(this::mayStartElsewhere));
  }

  private boolean mayStartElsewhere(int rank) {
    return hosts()
        .anyMatch(
            other ->
                on(other, report -> report.isReady() && !report.failed().ranks().contains(rank)));
  }

  /**
   * Returns whether a host should get only the ranks that no other host can take, because ranks
   * have recently failed to start on it and the host itself may be the cause.
   */
  public boolean isAvoided(HostNode host) {
    return on(host, report -> report.failed().isBackingOff()) && isSuspect(host);
  }

  /** Describes the failed starts of a host that has reported some. */
  public WorldCause cannotStart(HostNode host) {
    return cannotStart(host, on(host).orElseThrow().failed().ranks());
  }

  private WorldCause cannotStart(HostNode host, Collection<Integer> ranks) {
    return new WorldCause.CannotStart(
        host.node(), RankSet.of(ranks), on(host).orElseThrow().failed().error());
  }

  /** Lists the stuck members, the failed starts, the delayed moves and the loads, in that order. */
  public Stream<WorldCause> causes() {
    return Stream.of(
            slots().flatMap(slot -> whyStuck(slot).stream()),
            hosts()
                .filter(
                    host ->
                        on(
                            host,
                            report ->
                                report.failed().isBackingOff()
                                    || (!report.isReady() && isSuspect(host))))
                .map(this::cannotStart),
            world.delayedMoves().stream(),
            loading(slot -> slot.host().filter(any -> isLoading(slot)), /* isAhead= */ false),
            loading(this::awaitedPreparation, /* isAhead= */ true))
        .flatMap(causes -> causes);
  }

  private Stream<WorldCause> loading(
      Function<ProcSlot, Optional<HostNode>> where, boolean isAhead) {
    Map<String, List<Integer>> byNode = new TreeMap<>();
    slots()
        .forEach(
            slot ->
                where
                    .apply(slot)
                    .ifPresent(
                        host ->
                            byNode
                                .computeIfAbsent(host.node(), first -> new ArrayList<>())
                                .add(slot.rank())));
    return byNode.entrySet().stream()
        .map(node -> new WorldCause.Loading(node.getKey(), RankSet.of(node.getValue()), isAhead));
  }
}
