package io.rankmesh.internal.controlplane.core;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.ChangeLog;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState;
import io.rankmesh.internal.controlplane.core.state.RankState.Completed;
import io.rankmesh.internal.controlplane.core.state.RankState.Ended;
import io.rankmesh.internal.controlplane.core.state.RankState.Failed;
import io.rankmesh.internal.controlplane.core.state.RankState.Lost;
import io.rankmesh.internal.controlplane.core.state.RankState.Pending;
import io.rankmesh.internal.controlplane.core.state.RankState.Starting;
import io.rankmesh.internal.controlplane.core.state.RankState.Stopping;
import io.rankmesh.internal.controlplane.core.state.RankState.Unknown;
import io.rankmesh.internal.controlplane.core.state.WorldShutdown;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.protocol.RecordVersion;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.host.ProcStarts;
import io.rankmesh.protocol.system.ChangeRecord;
import io.rankmesh.protocol.system.WorldRecord;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Converts the state of the control plane to records and back. */
record WorldRecords(MeshState state) {
  /** Returns the records of all worlds that have changed since the last call. */
  List<WorldRecord> take(Instant now) {
    return state.takeChanged().stream().map(id -> record(id, now)).toList();
  }

  private WorldRecord record(WorldId id, Instant now) {
    RecordVersion version = state.nextVersion();
    Optional<WorldRecord.Ending> ending = state.shutdown(id).map(WorldShutdown::ending);
    List<ChangeRecord> changes = state.changes(id).map(ChangeLog::toRecord).orElse(List.of());
    if (id.equals(WorldId.SYSTEM)) {
      List<WorldRecord.DrainedHost> drains = new ArrayList<>();
      state
          .drains()
          .forEach((host, isForced) -> drains.add(new WorldRecord.DrainedHost(host, isForced)));
      return ending.isPresent()
          ? new WorldRecord.SystemEnding(version, id, ending.get())
          : new WorldRecord.Draining(version, id, drains, changes);
    }
    if (state.world(id).flatMap(WorldState::request).isEmpty()) {
      return new WorldRecord.Ended(version, id, state.newestStartOfStopped(id), now, changes);
    }
    WorldState world = state.world(id).orElseThrow();
    List<WorldRecord.Host> hosts = new ArrayList<>();
    world.hosts().byRank().forEach((rank, host) -> hosts.add(new WorldRecord.Host(rank, host)));
    return new WorldRecord.Created(
        version,
        world.request().orElseThrow(),
        world.goal().toRecord(),
        changes,
        world.status(),
        hosts,
        world.ranks().toRecord(id),
        world.group(),
        world.budget().toRecord(),
        world.failures().ended(),
        world.evictionAt(),
        ending);
  }

  /** Loads a record, except for its deadlines and stops. */
  void load(WorldRecord record, Instant now) {
    if (record instanceof WorldRecord.Created created) {
      load(created, now);
      load(record.world(), created.changes());
    } else if (record instanceof WorldRecord.Ended ended) {
      state.worldStopped(ended.world(), ended.newestStart());
      load(record.world(), ended.changes());
    } else if (record instanceof WorldRecord.Draining draining) {
      load(record.world(), draining.changes());
      draining.hosts().forEach(host -> state.drain(known(host.host()), host.isForced()));
    }
  }

  private void load(WorldId id, List<ChangeRecord> changes) {
    changes.forEach(state.changes(id).orElseThrow()::add);
    changes.forEach(change -> state.numberUsed(change.generation()));
  }

  private void load(WorldRecord.Created record, Instant now) {
    WorldState world = state.worldOrAwaiting(record.world());
    world.request(record.request());
    world.status(record.status());
    world.goal().restore(record.goal());
    state.numberUsed(record.goal().generation());
    record.goal().restarts().forEach(restart -> state.numberUsed(restart.goal().minStart()));
    record.hosts().forEach(host -> state.use(world, host.rank(), known(host.host())));
    loadRanks(world, record.ranks());
    world.group(record.group());
    world.respawn().ifPresent(limits -> world.budget().restore(record.deaths(), limits));
    world.failures().restore(record.failures());
    if (record.status().isUp()) {
      world.failures().recovered(now);
    }
  }

  private HostNode known(HostNode recorded) {
    if (!state.hosts().isHost(recorded.node())) {
      state.hosts().add(recorded);
    }
    return state.hosts().on(recorded.node()).orElseThrow();
  }

  private static void loadRanks(WorldState world, WorldRecord.Assignments ranks) {
    Map<Integer, Optional<Integer>> moved = new HashMap<>();
    ranks.moved().forEach(some -> fill(moved, some.ranks(), some.hostRank()));
    Map<Integer, Long> lostStarts = new HashMap<>();
    ranks.lostStarts().forEach(some -> fill(lostStarts, some.ranks(), some.start()));
    Map<Integer, RankState> states = states(ranks);
    int procsPerHost = world.request().orElseThrow().procsPerHost();

    for (ProcStarts starts : ranks.starts()) {
      for (int rank : starts.ranks().stream().toArray()) {
        Optional<Integer> hostRank = moved.getOrDefault(rank, Optional.of(rank / procsPerHost));
        // A host that has replaced a lost one knows nothing of the lost starts.
        boolean isHostLost =
            states.get(rank) instanceof Ended ended && ended.health() instanceof ProcHealth.Expired;
        Optional<HostNode> host = hostRank.flatMap(world.hosts()::at).filter(its -> !isHostLost);
        RankState observed =
            states.getOrDefault(rank, hadJoined(world, rank) ? new Unknown() : Starting.on(host));
        long lostStart = lostStarts.getOrDefault(rank, ProcSlot.NEVER);
        world.put(
            new ProcSlot(
                world.id().proc(rank), hostRank, starts.start(), host, lostStart, observed));
      }
    }
  }

  /** Joins are not stored, but the status implies those of the ranks that no change concerns. */
  private static boolean hadJoined(WorldState world, int rank) {
    boolean isChanging =
        world.goal().of(rank).isPresent()
            || rank >= world.goal().rollback().orElse(world.shape()).size();
    return world.status() instanceof WorldStatus.Live || world.status().isUp() && !isChanging;
  }

  private static Map<Integer, RankState> states(WorldRecord.Assignments ranks) {
    Map<Integer, RankState> states = new HashMap<>();
    fill(states, ranks.pending(), new Pending());
    fill(states, ranks.stopping(), new Stopping(Optional.empty()));
    for (WorldRecord.Exit exit : ranks.ended()) {
      fill(
          states,
          exit.ranks(),
          exit.health() instanceof ProcHealth.Completed
              ? new Completed(Optional.empty())
              : new Lost(exit.health(), Optional.empty(), true));
    }
    ranks.failed().stream()
        .forEach(
            rank ->
                states.put(
                    rank, new Failed(((Lost) states.get(rank)).health(), Optional.empty(), true)));
    return states;
  }

  private static <V> void fill(Map<Integer, V> values, RankSet ranks, V value) {
    ranks.stream().forEach(rank -> values.put(rank, value));
  }
}
