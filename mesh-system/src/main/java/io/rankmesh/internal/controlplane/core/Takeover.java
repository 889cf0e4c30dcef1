package io.rankmesh.internal.controlplane.core;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.controlplane.core.health.Evictions;
import io.rankmesh.internal.controlplane.core.shutdown.Shutdowns;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState.Lost;
import io.rankmesh.internal.controlplane.core.state.RankState.Starting;
import io.rankmesh.internal.controlplane.core.state.RankState.Unknown;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.RankGoal;
import io.rankmesh.internal.protocol.RankGoal.Cause;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Resumes the deadlines of the previous control plane, and waits until its hosts and procs have
 * reported. Operations need no handling here: the reconciler continues toward the stored goals.
 */
final class Takeover {
  private static final ProcHealth SILENT =
      new ProcHealth.ConnectionFailure(
          "it has not rejoined since the takeover of the control plane");

  private final MeshState state;
  private final Shutdowns shutdowns;
  private final Evictions evictions;
  private final Set<ClusterNode> unconfirmed = new HashSet<>();
  private final Deque<WorldState> awaited = new ArrayDeque<>();
  private boolean isClusterKnown = true;
  private boolean isOver = true;

  Takeover(MeshState state, Shutdowns shutdowns, Evictions evictions) {
    this.evictions = evictions;
    this.state = state;
    this.shutdowns = shutdowns;
  }

  /**
   * Loads the stored records, and resumes their eviction deadlines and stops.
   *
   * @param replaced removes a host that a newer record has replaced. Records are stored one by one,
   *     so an older one may still name it.
   */
  void load(List<WorldRecord> records, Consumer<ClusterNode> replaced, Instant now) {
    isOver = false;
    isClusterKnown = false; // even without records, the cluster may have idle hosts
    boolean areConsistent = true;
    for (WorldRecord record :
        records.stream().sorted(Comparator.comparing(WorldRecord::version)).toList()) {
      List<ClusterNode> stale =
          WorldRecords.hosts(record)
              .flatMap(host ->
                  state.hosts().on(host.node()).filter(known -> !known.equals(host)).stream())
              .map(HostNode::clusterNode)
              .toList();
      stale.forEach(replaced);
      areConsistent &= stale.isEmpty();
      new WorldRecords(state).load(record, now);
    }
    state.hosts().all().forEach(host -> unconfirmed.add(host.clusterNode()));
    awaited.addAll(state.worlds());
    // The removal of a replaced host may have terminated a world.
    List<WorldRecord.Created> worlds =
        records.stream()
            .filter(WorldRecord.Created.class::isInstance)
            .map(WorldRecord.Created.class::cast)
            .filter(record -> state.world(record.world()).isPresent())
            .toList();
    worlds.forEach(record -> resumeEviction(record, now));
    if (areConsistent) {
      state.takeChanged(); // nothing differs from the store yet
    }
    Optional<WorldRecord.Ending> everything =
        records.stream()
            .flatMap(record -> ending(record).stream())
            .filter(WorldRecord.Ending::everything)
            .findFirst();
    for (WorldRecord.Created record : worlds) {
      record.request().creator().ifPresent(creator -> state.emit(new Effect.AwaitCreator(creator)));
      record
          .ending()
          .or(() -> everything)
          .ifPresent(ending -> shutdowns.inherit(record.world(), ending));
    }

    // Resume the stop of the whole mesh last, because its deadline depends on those of the worlds.
    everything.ifPresent(ending -> shutdowns.inherit(WorldId.SYSTEM, ending));
  }

  /**
   * Returns the stop in progress that a stored record describes, if any. Records are stored one by
   * one, so a shutdown of the whole mesh may appear in only some of them.
   */
  private static Optional<WorldRecord.Ending> ending(WorldRecord record) {
    if (record instanceof WorldRecord.SystemEnding system) {
      return Optional.of(system.ending());
    }
    return record instanceof WorldRecord.Created created ? created.ending() : Optional.empty();
  }

  /**
   * Continues a stored eviction deadline. At least half of the timeout remains, because no rank
   * could restart without a control plane. At most all of it remains, because the wall clock may
   * have been set back.
   */
  private void resumeEviction(WorldRecord.Created record, Instant now) {
    if (record.evictionAt().isEmpty()) {
      return;
    }
    WorldState world = state.world(record.world()).orElseThrow();
    Duration timeout = evictions.timeout(world);
    Duration left = Duration.between(now, record.evictionAt().get());
    Duration least = record.status().isOver() ? left : timeout.dividedBy(2);
    world.evictAfter(
        Collections.min(List.of(timeout, Collections.max(List.of(least, left)))), timeout, now);
  }

  /**
   * Marks a rank as recovering, unless it already has a goal. The world's eviction deadline then
   * runs until the rank's newest incarnation joins.
   */
  private static void miss(WorldState world, ProcSlot slot) {
    if (world.goal().of(slot.rank()).isEmpty()) {
      world.goal().set(slot.rank(), new RankGoal(slot.incarnation(), Cause.RECOVERY));
    }
  }

  /**
   * Returns whether the nodes of the cluster are known, every host has reported and every proc has
   * rejoined, or the takeover timeout has expired.
   */
  boolean isOver() {
    while (!awaited.isEmpty() && !awaitsProcs(awaited.peek())) {
      awaited.remove();
    }
    if (!isOver && isClusterKnown && unconfirmed.isEmpty() && awaited.isEmpty()) {
      finish();
    }
    return isOver;
  }

  /**
   * Returns whether the takeover waits for procs of this world to rejoin. Those of a stopping world
   * need not, because their hosts report them.
   */
  private boolean awaitsProcs(WorldState world) {
    boolean hostsReport = world.isStopping() && !world.hosts().byRank().isEmpty();
    return !hostsReport && !hasTerminated(world) && world.ranks().count(Unknown.class) > 0;
  }

  private boolean hasTerminated(WorldState world) {
    return state.world(world.id()).filter(world::equals).isEmpty();
  }

  private void finish() {
    isOver = true;
    isClusterKnown = true;
    state.hosts().drains().keySet().forEach(state::hostUnusable); // resume the drains
    state.hostUsable(); // resume the planning of services
  }

  /** Returns whether the nodes of the cluster are known, so that no lost host is used. */
  boolean isClusterKnown() {
    return isClusterKnown;
  }

  void clusterIsKnown() {
    isClusterKnown = true;
  }

  /**
   * A new control plane waits for each host in the stored state. Takes this host off that list, and
   * returns false if it was not on it.
   */
  boolean confirm(ClusterNode node) {
    return unconfirmed.remove(node);
  }

  boolean awaits(ClusterNode node) {
    return unconfirmed.contains(node);
  }

  /** Completes the takeover. Procs that have not rejoined are unreachable until they do. */
  void timedOut(Instant now) {
    finish();
    awaited.removeIf(world -> hasTerminated(world) || !world.isConverging());
    for (WorldState world : awaited) {
      for (ProcSlot slot : world.ranks().in(Unknown.class)) {
        ProcHealth health = new ProcHealth.Unreachable(silentHost(slot).map(HostNode::node));
        world.failures().unreachable(slot.failure(health, now));
      }
      restartDeadline(world);
      state.wake(world);
    }
    awaited.clear();
  }

  /**
   * Restarts the time that a world's procs have to rejoin after a takeover, such as when their host
   * becomes reachable.
   */
  void restartDeadline(WorldState world) {
    if (isOver && world.ranks().count(Unknown.class) > 0) {
      startDeadline(world);
    }
  }

  /**
   * Handles a host's report that a proc had joined an earlier control plane, and starts the
   * deadline for the proc to rejoin. Only a world that was never LIVE needs this: joins are not
   * stored, so its procs count as starting after a takeover. In other worlds, a starting rank has a
   * goal, and therefore already has a deadline.
   */
  void mustRejoin(ProcId proc, long incarnation) {
    Optional<WorldState> world = state.converging(proc.world()).filter(it -> !it.hasBeenLive());
    Optional<ProcSlot> starting =
        world
            .filter(it -> it.goal().of(proc.rank().value()).isEmpty())
            .flatMap(it -> it.slot(proc))
            .filter(slot -> slot.incarnation() == incarnation && slot.state() instanceof Starting);
    if (starting.isPresent()) {
      world.orElseThrow().ranks().transition(starting.get(), new Unknown());
      startDeadline(world.orElseThrow());
    }
  }

  private void startDeadline(WorldState world) {
    state.emit(
        new Effect.StartDeadline(
            new Deadline.Rejoin(world.id()), state.limits().toleratedSilence()));
  }

  private Optional<HostNode> silentHost(ProcSlot slot) {
    return slot.host()
        .filter(
            host -> awaits(host.clusterNode()) || state.hosts().isUnreachable(host.clusterNode()));
  }

  /**
   * Gives up on the procs that have not rejoined although their hosts respond. Such a proc is lost
   * if its world can replace it. Otherwise it may still join until the world is evicted.
   */
  void giveUp(WorldState world) {
    for (ProcSlot slot : world.ranks().in(Unknown.class)) {
      if (silentHost(slot).isPresent()) {
        continue;
      }
      if (world.respawns()) {
        world.ranks().transition(slot, new Lost(SILENT, Optional.empty(), true));
      } else {
        world.ranks().transition(slot, Starting.on(slot.host()));
        miss(world, slot);
      }
    }
  }
}
