package io.rankmesh.internal.controlplane.core;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.health.Evictions;
import io.rankmesh.internal.controlplane.core.reconcile.RankPlacement;
import io.rankmesh.internal.controlplane.core.reconcile.RankRestarts;
import io.rankmesh.internal.controlplane.core.reconcile.RequestedRestarts;
import io.rankmesh.internal.controlplane.core.shutdown.Shutdowns;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.SupervisionLedger;
import io.rankmesh.internal.controlplane.core.state.WorldRestarts;
import io.rankmesh.internal.controlplane.core.state.WorldShutdown;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.host.ProcStarts;
import io.rankmesh.protocol.system.ProcSupervisionState;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.WorldRecord;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcStart;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Stores the state of each world for the next control plane, and restores it there.
 *
 * <p>Worlds, hosts and deadlines are restored from the records. Requests to hosts are resent, which
 * is safe because they are idempotent. Procs rejoin.
 */
final class Takeover {
  /** Maximum number of different states in one record, so that the record fits into a message. */
  private static final int MAX_HEALTHS = 200;

  private static final ProcHealth OTHER =
      new ProcHealth.ConnectionFailure("it was lost together with many others");

  private static final ProcHealth SILENT =
      new ProcHealth.ConnectionFailure("it has not rejoined since the control plane failover");

  private final MeshState state;
  private final RankPlacement placement;
  private final RankRestarts restarts;
  private final RequestedRestarts requests;
  private final Shutdowns shutdowns;
  private final Evictions evictions;
  private final Set<ClusterNode> unconfirmed = new HashSet<>();
  private boolean isClusterKnown = true;
  private boolean isOver = true;

  Takeover(
      MeshState state,
      RankPlacement placement,
      RankRestarts restarts,
      RequestedRestarts requests,
      Shutdowns shutdowns,
      Evictions evictions) {
    this.state = state;
    this.placement = placement;
    this.restarts = restarts;
    this.requests = requests;
    this.shutdowns = shutdowns;
    this.evictions = evictions;
  }

  // Records

  /** Returns the records of all worlds that have changed since the last call. */
  List<WorldRecord> takeRecords(Instant now) {
    List<WorldRecord> records = new ArrayList<>();
    for (WorldId id : state.takeChanged()) {
      Optional<WorldState> world = state.world(id).filter(w -> w.request().isPresent());
      if (world.isPresent()) {
        records.add(record(world.get()));
      } else if (id.equals(WorldId.SYSTEM)) {
        records.add(
            state
                .shutdown(id)
                .<WorldRecord>map(
                    system ->
                        new WorldRecord.SystemEnding(state.nextVersion(), id, system.ending()))
                .orElseGet(() -> new WorldRecord.Draining(state.nextVersion(), id, drains())));
      } else {
        records.add(
            new WorldRecord.Ended(state.nextVersion(), id, state.newestStartOfStopped(id), now));
      }
    }
    return records;
  }

  private List<WorldRecord.DrainedHost> drains() {
    return state.drains().entrySet().stream()
        .map(drain -> new WorldRecord.DrainedHost(drain.getKey(), drain.getValue()))
        .toList();
  }

  private WorldRecord record(WorldState world) {
    List<WorldRecord.Host> hosts = new ArrayList<>();
    world.hosts().byRank().forEach((rank, host) -> hosts.add(new WorldRecord.Host(rank, host)));
    return new WorldRecord.Created(
        state.nextVersion(),
        world.request().orElseThrow(),
        world.status(),
        hosts,
        world.starts(),
        ranksBy(world.moved(), hostRank -> hostRank, WorldRecord.Moved::new),
        ranksBy(
            world.restarts().requested(),
            WorldRestarts.Requested::hostRank,
            WorldRecord.Restart::new),
        world.rendezvous(),
        Optional.of(world.restartCounts()),
        lost(world),
        world.restarts().deaths(),
        world.failures().ended(),
        world.evictionAt(),
        state.shutdown(world.id()).map(WorldShutdown::ending));
  }

  /** Returns one entry for each key, with all ranks that have the key. */
  private static <V, K, R> List<R> ranksBy(
      Map<Integer, V> values, Function<V, K> key, BiFunction<RankSet, K, R> entry) {
    Map<K, List<Integer>> ranks = new LinkedHashMap<>();
    values.forEach(
        (rank, value) -> ranks.computeIfAbsent(key.apply(value), k -> new ArrayList<>()).add(rank));
    return ranks.entrySet().stream()
        .map(same -> entry.apply(RankSet.of(same.getValue()), same.getKey()))
        .toList();
  }

  /**
   * Groups the lost ranks by how they were lost. Only the newest start of a rank counts. A rank
   * that is being stopped on request does not count until its host reports the exit.
   */
  private List<WorldRecord.Lost> lost(WorldState world) {
    Map<ProcHealth, List<Integer>> ranks = new LinkedHashMap<>();
    for (ProcSupervisionState proc : state.ledger().unhealthy(world.id())) {
      boolean isNewest =
          world
              .slot(proc.proc())
              .filter(slot -> slot.isJoinOf(proc) && !world.restarts().isRequested(slot))
              .isPresent();
      boolean isLost =
          SupervisionLedger.isFinal(proc.health())
              && !(proc.health() instanceof ProcHealth.Completed);
      if (isNewest && isLost) {
        add(ranks, proc.proc(), proc.health());
      }
    }
    world
        .lostSlots()
        .forEach(slot -> add(ranks, slot.proc(), ((ProcSlot.Lost) slot.stage()).health()));
    if (!world.restarts().stopped().isEmpty()) {
      ranks.put(new ProcHealth.Restarting(), List.copyOf(world.restarts().stopped()));
    }
    List<Integer> completed = world.completedRanks().stream().boxed().toList();
    if (!completed.isEmpty()) {
      ranks.put(new ProcHealth.Completed(), new ArrayList<>(completed));
    }
    return ranks.entrySet().stream()
        .map(entry -> new WorldRecord.Lost(RankSet.of(entry.getValue()), entry.getKey()))
        .toList();
  }

  private static void add(Map<ProcHealth, List<Integer>> ranks, ProcId proc, ProcHealth how) {
    ProcHealth health =
        how instanceof ProcHealth.Exited exited
            ? new ProcHealth.Exited(exited.exit().untimed())
            : how;
    boolean isOneMore = ranks.size() >= MAX_HEALTHS && !ranks.containsKey(health);
    ranks
        .computeIfAbsent(isOneMore ? OTHER : health, h -> new ArrayList<>())
        .add(proc.rank().value());
  }

  // Restoration

  void restore(List<WorldRecord> records, Instant now) {
    isOver = records.isEmpty();
    isClusterKnown = isOver;
    for (WorldRecord record : records) {
      if (record instanceof WorldRecord.Created created) {
        restore(created, now);
      } else if (record instanceof WorldRecord.Ended ended) {
        state.worldStopped(ended.world(), ended.newestStart());

      } else if (record instanceof WorldRecord.Draining draining) {
        draining.hosts().forEach(host -> state.drain(known(host.host()), host.isForced()));
      }
    }
    for (WorldRecord record : records) { // last, because its deadline depends on the worlds
      if (record instanceof WorldRecord.SystemEnding system) {
        shutdowns.restore(WorldId.SYSTEM, system.ending());
      }
    }
  }

  private void restore(WorldRecord.Created record, Instant now) {
    WorldState world = state.worldOrAwaiting(record.world());
    Optional<Instant> evictionAt = evictionAt(record, now);
    world.restore(record.request(), record.status(), evictionAt);
    record.hosts().forEach(host -> restore(world, host));
    for (WorldRecord.Moved moved : record.moved()) {
      moved.ranks().stream().forEach(rank -> world.move(rank, moved.hostRank()));
    }
    world.rendezvous(record.rendezvous());
    record.restartCounts().ifPresent(world::restartCounts);
    world.restarts().restore(record.deaths());
    world.failures().restore(record.failures());
    if (record.status().isUp()) {
      world.failures().recovered(now);
    }
    restoreSlots(world, record, now);
    if (world.restarts().isWaiting()) {
      restarts.awaitProgramsKilled(world); // the previous control plane may have been waiting, too
    }
    for (WorldRecord.Restart restart : record.restarts()) {
      restart.ranks().stream()
          .mapToObj(rank -> world.slot(world.id().proc(rank)))
          .flatMap(Optional::stream)
          .forEach(slot -> world.restarts().request(slot, restart.hostRank()));
    }
    world.owner().ifPresent(owner -> state.emit(new Effect.AwaitOwner(owner)));
    evictionAt
        .map(at -> Duration.between(now, at))
        .ifPresent(
            left -> state.emit(new Effect.StartDeadline(new Deadline.Eviction(world.id()), left)));
    record.ending().ifPresent(ending -> shutdowns.restore(world.id(), ending));
  }

  /**
   * Returns when the world will be evicted. The deadline carries over, but at least half of the
   * timeout remains, because lost ranks could not be replaced while there was no control plane. At
   * most the whole timeout remains, because the wall clock may have been set back.
   */
  private Optional<Instant> evictionAt(WorldRecord.Created record, Instant now) {
    boolean isOver = record.status().isOver();
    Duration timeout =
        isOver ? state.limits().worldRetention() : state.limits().recoveryTime(record.request());
    Instant earliest = isOver ? Instant.MIN : now.plus(timeout.dividedBy(2));
    Instant latest = now.plus(timeout);
    return record
        .evictionAt()
        .map(at -> at.isBefore(earliest) ? earliest : at)
        .map(at -> at.isAfter(latest) ? latest : at);
  }

  private void restore(WorldState world, WorldRecord.Host record) {
    HostNode host = known(record.host());
    state.hosts().use(host);
    world.hosts().add(record.rank(), host);
    world.hosts().scheduled(record.rank());
  }

  /** Returns the host, which must announce itself again. */
  private HostNode known(HostNode recorded) {
    HostNode host = state.hosts().on(recorded.node()).orElse(recorded);
    if (unconfirmed.add(host.clusterNode())) {
      state.hosts().add(host);
    }
    return host;
  }

  private void restoreSlots(WorldState world, WorldRecord.Created record, Instant now) {
    Map<Integer, ProcHealth> lost = new HashMap<>();
    record.lost().forEach(some -> some.ranks().stream().forEach(r -> lost.put(r, some.health())));
    boolean wasLive = record.status() instanceof WorldStatus.Live;
    for (ProcStarts starts : record.starts()) {
      state.startUsed(starts.start());
      for (ProcStart start : starts.stream().toList()) {
        int rank = start.proc().rank().value();
        int hostRank = world.hostRankOf(rank);
        Optional<HostNode> host = world.hosts().at(hostRank);
        Optional<ProcHealth> end = Optional.ofNullable(lost.get(rank));
        boolean hasCompleted = end.filter(ProcHealth.Completed.class::isInstance).isPresent();
        boolean isStopped = end.filter(ProcHealth.Restarting.class::isInstance).isPresent();
        if (isStopped) {
          world.put(
              new ProcSlot(world.id().proc(rank), start.start(), host, new ProcSlot.Stopped()));
          world.hosts().scheduled(hostRank);
          world.restarts().stopped(rank);
          continue;
        }
        ProcSlot.Stage stage =
            hasCompleted
                ? new ProcSlot.Completed()
                : end.isPresent()
                    ? new ProcSlot.Lost(end.get(), true)
                    : wasLive
                        ? new ProcSlot.Assumed()
                        : new ProcSlot.Scheduled(host.map(HostNode::node).orElse("a removed host"));
        world.put(new ProcSlot(world.id().proc(rank), start.start(), host, stage));
        end.ifPresent(health -> world.ended(rank, health));
        world.hosts().scheduled(hostRank);
        if (record.evictionAt().isPresent() && !hasCompleted) {
          world.restarts().missing(rank);
        }
        if (end.isPresent()
            && !hasCompleted
            && record.request().recovery() instanceof Recovery.Respawn limits) {
          world.restarts().wasLost(rank, start.start(), limits, now);
        }
      }
    }
  }

  // Reports of nodes, hosts and procs

  /**
   * Returns whether the nodes of the cluster are known, every host has reported and every proc has
   * rejoined, or the restore timeout has expired.
   */
  boolean isOver() {
    isOver |=
        isClusterKnown
            && unconfirmed.isEmpty()
            && state.worlds().stream().noneMatch(WorldState::hasAssumed);
    return isOver;
  }

  /** Returns whether the nodes of the cluster are known, so that no lost host is used. */
  boolean isClusterKnown() {
    return isClusterKnown;
  }

  void clusterIsKnown() {
    isClusterKnown = true;
  }

  /**
   * Confirms that a recorded host is still running as the same incarnation. The first confirmation
   * resends the requests to the host.
   *
   * @return whether this is the first confirmation
   */
  boolean confirmed(HostNode host) {
    boolean isFirst = unconfirmed.remove(host.clusterNode());
    if (isFirst) {
      repeatRequests(host);
    }
    return isFirst;
  }

  /** Stops waiting for a host that is gone. */
  void gone(ClusterNode node) {
    unconfirmed.remove(node);
  }

  /**
   * Resends the requests to a host that is reachable again, because messages in both directions may
   * have been lost. A host that has not announced itself yet gets the requests when it does.
   */
  void reachable(ClusterNode node) {
    if (!unconfirmed.contains(node)) {
      state.hosts().on(node).ifPresent(this::repeatRequests);
    }
  }

  /** The host ignores duplicate requests, and reports the state of its procs again. */
  private void repeatRequests(HostNode host) {
    for (WorldState world : state.worlds()) {
      if (world.hosts().isOn(host.node()) && world.request().isPresent()) {
        if (state.isStopping(world.id())) {
          shutdowns.repeatToHost(world.id(), host);
        } else {
          ProcStarts.of(world.startsOn(host))
              .forEach(starts -> placement.spawn(world, host, starts));
          requests.resendTermination(world, host);
        }
      }
    }
  }

  /**
   * Completes the restoration. Procs that have not rejoined count as unreachable, and the eviction
   * deadline of their worlds starts.
   */
  void timedOut(Instant now) {
    isOver = true;
    isClusterKnown = true;
    for (WorldState world : state.worlds()) {
      if (world.hasAssumed()) {
        world.slots().stream().filter(ProcSlot::isAssumed).forEach(s -> silent(world, s, now));
        evictions.review(world, now);
      }
    }
  }

  private void silent(WorldState world, ProcSlot slot, Instant now) {
    String node = slot.host().map(HostNode::node).orElse("an unknown node");
    ProcSlot waits = slot.at(new ProcSlot.Scheduled(node));
    world.put(waits);
    if (!world.restarts().isRequested(slot)) {
      restarts.lost(world, waits, SILENT, now);
      world.restarts().missing(slot.proc().rank().value());
    }
  }
}
