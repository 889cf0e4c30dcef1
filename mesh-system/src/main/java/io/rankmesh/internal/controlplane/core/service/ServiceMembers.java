package io.rankmesh.internal.controlplane.core.service;

import io.rankmesh.admin.WorldCause;
import io.rankmesh.internal.controlplane.core.state.HostPool;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState;
import io.rankmesh.internal.controlplane.core.state.RankTable;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.internal.protocol.service.ShardMap;
import io.rankmesh.service.ServiceNode;
import io.rankmesh.service.WaitReason;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What the hosts have reported about the members of one service. */
public record ServiceMembers(HostPool pool, WorldState world) {
  public static ServiceMembers of(WorldState service) {
    return ServiceWorkload.of(service).members();
  }

  public ShardMap shards() {
    return ServiceWorkload.of(world).replicas().map();
  }

  /** Returns the report of a host that has declared the service with its running layout. */
  public Optional<ServiceReport> on(HostNode host) {
    return Optional.ofNullable(declarations().get(host))
        .filter(report -> report.layout().equals(shards().layout()));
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
    return pool.declarations().getOrDefault(world.id(), Map.of());
  }

  Stream<ServiceReport> reports() {
    return hosts().flatMap(host -> on(host).stream());
  }

  /** Returns how long a replica waits for its node: the longest time that a host has declared. */
  Duration returnTimeout() {
    return reports()
        .map(ServiceReport::returnTimeout)
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  // Ranks

  public boolean isServing(ProcSlot slot) {
    return runs(slot, report -> report.serving().contains(slot.rank()));
  }

  /** Returns whether a rank's member may start as far as its preparation goes, or has started. */
  boolean isPrepared(ProcSlot slot) {
    return isServing(slot) || runs(slot, report -> report.prepared().contains(slot.rank()));
  }

  public boolean isFailing(ProcSlot slot) {
    return runs(slot, report -> report.failing().contains(slot.rank()));
  }

  public boolean isLoading(ProcSlot slot) {
    return runs(
        slot,
        report ->
            !report.serving().contains(slot.rank()) && !report.failing().contains(slot.rank()));
  }

  private boolean isQueued(ProcSlot slot) {
    return isLoading(slot) && runs(slot, report -> report.loads().queued().contains(slot.rank()));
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
        .map(activity ->
            new WorldCause.CannotStop(slot.host().orElseThrow().node(), slot.proc(), activity));
  }

  private Optional<WorldCause> whyHung(ProcSlot slot) {
    return slot.host()
        .filter(any -> slot.hasProcess())
        .flatMap(this::on)
        .map(report -> report.hung().get(slot.rank()))
        .map(activity ->
            new WorldCause.MemberHangs(slot.host().orElseThrow().node(), slot.proc(), activity));
  }

  /** Returns why the member of a rank can't start, serve or stop, if so. */
  public Optional<WorldCause> failure(ProcSlot slot) {
    return isFailing(slot)
        ? slot.host().map(host -> cannotStart(host, List.of(slot.rank())))
        : whyStuck(slot).or(() -> whyHung(slot));
  }

  /**
   * Returns the host that has yet to prepare a rank before its move, if any. A rank whose load has
   * not even begun on its old host loses nothing by moving at once.
   */
  public Optional<HostNode> awaitedPreparation(ProcSlot slot) {
    return slot.state().isActive() && world.goal().isMoving(slot.rank()) && !isQueued(slot)
        ? world
            .hosts()
            .next(slot.rank())
            .filter(next ->
                on(
                    next,
                    report -> report.hasPreparation() && !report.prepared().contains(slot.rank())))
        : Optional.empty();
  }

  /**
   * Returns whether a planned stop of a member must wait, because it is the last of several
   * replicas that serves. The stop waits even if the other replicas keep failing, because this
   * member might fail in the same way when it starts again. It does not wait for replicas that have
   * no place. A member that hangs does not wait for replicas that have failed too, because its
   * restart is the remedy.
   *
   * @param stopping the ranks that are about to be stopped
   */
  public boolean awaitsReplica(ProcSlot slot, Set<Integer> stopping) {
    IntPredicate isWorthWaiting =
        other ->
            whyHung(slot).isEmpty()
                || stopping.contains(other)
                || world.ranks().get(other).flatMap(this::failure).isEmpty();
    return isServing(slot)
        && shards().otherReplicas(slot.rank()).filter(isWorthWaiting).anyMatch(this::isExpected)
        && steadyReplicas(slot, stopping).findAny().isEmpty();
  }

  /** Returns whether a rank runs, or will start without any other rank having to stop. */
  private boolean isExpected(int rank) {
    return LastPlan.of(world).whyUnplaced(rank).stream()
        .allMatch(why -> why == WaitReason.NODE_JOINED || why == WaitReason.NODE_ABSENT);
  }

  /** Returns the other replicas of a rank that serve, apart from those that are about to stop. */
  public Stream<ProcSlot> steadyReplicas(ProcSlot slot, Set<Integer> stopping) {
    return otherReplicas(slot).filter(other -> !stopping.contains(other.rank()) && isSteady(other));
  }

  private Stream<ProcSlot> otherReplicas(ProcSlot slot) {
    return world.ranks().get(RankSet.of(shards().otherReplicas(slot.rank()))).stream();
  }

  /** Returns whether a member serves on a reachable host, does not hang, and is past its start. */
  private boolean isSteady(ProcSlot slot) {
    return isServing(slot)
        && whyHung(slot).isEmpty()
        && runs(slot, ServiceReport::hasSettledMembers)
        && slot.host().filter(host -> pool.isUnreachable(host.clusterNode())).isEmpty();
  }

  /** Returns whether all replicas of some shard have no place. */
  public boolean lacksShard() {

    RankTable ranks = world.ranks();
    return ranks
        .withoutPlace()
        .anyMatch(rank -> shards().otherReplicas(rank).noneMatch(ranks::hasPlace));
  }

  /** Returns whether a rank has lost its proc, and no plan has dealt with that yet. */
  public boolean awaitsPlan() {
    return slots().anyMatch(slot -> !slot.hasProcess() && slot.hostRank().isPresent());
  }

  public boolean isAnyLoading() {
    return slots().anyMatch(this::isLoading);
  }

  public boolean hasFailures() {
    return declarations().values().stream()
        .flatMap(
            report -> Stream.of(report.failing(), report.hung().keySet(), report.stuck().keySet()))
        .flatMap(Set::stream)
        .anyMatch(rank -> world.ranks().get(rank).flatMap(this::failure).isPresent());
  }

  private Stream<ProcSlot> slots() {
    return world.ranks().from(0);
  }

  // Hosts

  /** Returns whether failures keep a host from getting ranks, or from becoming ready. */
  private boolean hasFailedStarts(HostNode host) {
    ServiceReport.FailedStarts failed = on(host).orElseThrow().failed();
    Optional<WaitReason> whyNotReady =
        Optional.ofNullable(LastPlan.of(world).nodes().get(host)).flatMap(ServiceNode::whyNotReady);
    return failed.isBackingOff()
        || (!failed.ranks().isEmpty() && whyNotReady.equals(Optional.of(WaitReason.FAILED_START)));
  }

  /** Describes the failed starts of a host that has reported some. */
  public WorldCause cannotStart(HostNode host) {
    return cannotStart(host, on(host).orElseThrow().failed().ranks());
  }

  private WorldCause cannotStart(HostNode host, Collection<Integer> ranks) {
    return new WorldCause.CannotStart(
        host.node(), RankSet.of(ranks), on(host).orElseThrow().failed().error());
  }

  /**
   * Lists the ranks without a place, the stuck and hung members, the failed starts, the delayed
   * moves and the loads, in that order. Callers rely on the first, so these must survive a cut of
   * the list.
   */
  public Stream<WorldCause> causes() {
    return Stream.of(
            LastPlan.of(world).unplaced().stream(),
            slots().flatMap(slot -> whyStuck(slot).or(() -> whyHung(slot)).stream()),
            hosts().filter(this::hasFailedStarts).map(this::cannotStart),
            LastPlan.of(world).delayedMoves().stream(),
            loading(slot -> slot.host().filter(any -> isLoading(slot)), /* isAhead= */ false),
            loading(this::awaitedPreparation, /* isAhead= */ true))
        .flatMap(causes -> causes);
  }

  private Stream<WorldCause> loading(
      Function<ProcSlot, Optional<HostNode>> where, boolean isAhead) {
    Map<String, List<Integer>> byNode = new TreeMap<>();
    slots()
        .forEach(slot ->
            where
                .apply(slot)
                .ifPresent(host ->
                    byNode
                        .computeIfAbsent(host.node(), first -> new ArrayList<>())
                        .add(slot.rank())));
    return byNode.entrySet().stream()
        .map(node -> new WorldCause.Loading(node.getKey(), RankSet.of(node.getValue()), isAhead));
  }
}
