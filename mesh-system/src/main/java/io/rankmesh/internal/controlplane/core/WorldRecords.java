package io.rankmesh.internal.controlplane.core;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.ChangeLog;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState;
import io.rankmesh.internal.controlplane.core.state.RankState.Completed;
import io.rankmesh.internal.controlplane.core.state.RankState.Failed;
import io.rankmesh.internal.controlplane.core.state.RankState.Lost;
import io.rankmesh.internal.controlplane.core.state.RankState.Pending;
import io.rankmesh.internal.controlplane.core.state.RankState.Starting;
import io.rankmesh.internal.controlplane.core.state.RankState.Stopping;
import io.rankmesh.internal.controlplane.core.state.RankState.Unknown;
import io.rankmesh.internal.controlplane.core.state.WorldShutdown;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.Assignment;
import io.rankmesh.internal.protocol.ChangeRecord;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.protocol.WorldRecord.DrainedHost;
import io.rankmesh.protocol.Epoch.RecordVersion;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import io.rankmesh.topology.WorldUid;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Converts the state of the control plane to records and back. */
record WorldRecords(MeshState state) {
  /** Returns the records of all worlds that have changed since the last call. */
  List<WorldRecord> take(Instant now) {
    return state.takeChanged().stream().map(id -> record(id, now)).toList();
  }

  /** Returns the records of the worlds that exist, or whose procs may still be running. */
  List<WorldRecord> all(Instant now) {
    return Stream.concat(
            state.worlds().stream()
                .filter(world -> world.request().isPresent())
                .map(WorldState::id),
            state.unconfirmedStops().keySet().stream())
        .distinct()
        .map(id -> record(id, now))
        .toList();
  }

  private WorldRecord record(WorldId id, Instant now) {
    RecordVersion version = state.nextVersion();
    Optional<WorldRecord.Ending> ending = state.shutdown(id).map(WorldShutdown::ending);
    List<ChangeRecord> changes = state.changes(id).map(ChangeLog::toRecord).orElse(List.of());
    if (id.equals(WorldId.SYSTEM)) {
      List<DrainedHost> drains = new ArrayList<>();
      state.hosts().drains().forEach((host, force) -> drains.add(new DrainedHost(host, force)));
      return ending.isPresent()
          ? new WorldRecord.SystemEnding(version, id, ending.get())
          : new WorldRecord.Draining(version, id, drains, changes);
    }
    if (state.world(id).flatMap(WorldState::request).isEmpty()) {
      return new WorldRecord.Ended(
          version,
          id,
          state.lastStopped(id),
          state.newestStoppedIncarnation(id),
          now,
          changes,
          Optional.ofNullable(state.unconfirmedStops().get(id)));
    }
    WorldState world = state.world(id).orElseThrow();
    List<WorldRecord.Host> hosts = new ArrayList<>();
    world.hosts().byRank().forEach((rank, host) -> hosts.add(new WorldRecord.Host(rank, host)));
    return new WorldRecord.Created(
        version,
        world.request().orElseThrow(),
        state.newestStoppedIncarnation(id),
        world.goal().toRecord(),
        changes,
        world.status(),
        world.hasBeenLive(),
        hosts,
        world.ranks().toRecord(),
        world.group(),
        world.budget().toRecord(),
        world.failures().ended(),
        world.workload().storedAbsences(),
        world.replicas(),
        world.evictionAt(),
        ending);
  }

  /** Returns the hosts that a record names. */
  static Stream<HostNode> hosts(WorldRecord record) {
    if (record instanceof WorldRecord.Created created) {
      return created.hosts().stream().map(WorldRecord.Host::host);
    }
    return record instanceof WorldRecord.Draining draining
        ? draining.hosts().stream().map(WorldRecord.DrainedHost::host)
        : Stream.empty();
  }

  /** Loads a record, except for its deadlines and stops. */
  void load(WorldRecord record, Instant now) {
    switch (record) {
      case WorldRecord.Created created -> {
        load(created, now);
        load(record.world(), created.changes());
      }
      case WorldRecord.Ended ended -> {
        state.worldStopped(new WorldRef(ended.world(), ended.uid()), ended.newestIncarnation());
        ended.unconfirmedStop().ifPresent(stop -> state.unconfirmedStop(ended.world(), stop));
        load(record.world(), ended.changes());
      }
      case WorldRecord.SystemEnding _ -> {}
      case WorldRecord.Draining draining -> {
        load(record.world(), draining.changes());
        draining.hosts().forEach(host -> state.drain(known(host.host()), host.isForced()));
      }
    }
  }

  private void load(WorldId id, List<ChangeRecord> changes) {
    changes.forEach(state.changes(id).orElseThrow()::add);
    changes.forEach(change -> state.numberUsed(change.generation()));
  }

  private void load(WorldRecord.Created record, Instant now) {
    state.worldStopped(
        new WorldRef(record.world(), WorldUid.NONE), record.newestStoppedIncarnation());
    WorldState world = state.worldOrAwaiting(record.world());
    world.request(record.request());
    world.workload().load(record);
    world.loadStatus(record.status(), record.hasBeenLive());
    world.goal().load(record.restarts());

    record.hosts().forEach(host -> world.hosts().add(host.rank(), known(host.host())));
    for (WorldRecord.Ranks some : record.ranks()) {
      some.ranks().stream().forEach(rank -> load(world, rank, some.assignment()));
    }
    world.group(record.group());
    record.deaths().forEach(world.budget()::spend);
    world.failures().load(record.failures());

    if (record.status().isUp()) {
      world.failures().recovered(now);
    }
  }

  private HostNode known(HostNode recorded) {
    if (state.hosts().on(recorded.node()).isEmpty()) {
      state.hosts().add(recorded);
    }
    return state.hosts().on(recorded.node()).orElseThrow();
  }

  private static void load(WorldState world, int rank, Assignment stored) {
    int own = rank / world.procsPerHost();
    Optional<Integer> hostRank =
        Optional.of(stored.movedTo().orElse(own)).filter(any -> stored.hasHost());
    // A host that has replaced a lost one knows nothing of the lost incarnations.
    boolean isHostLost = stored.exit().filter(ProcHealth.Expired.class::isInstance).isPresent();
    Optional<HostNode> host = hostRank.flatMap(world.hosts()::at).filter(any -> !isHostLost);
    RankState observed =
        switch (stored.phase()) {
          case PENDING -> new Pending();
          case ACTIVE ->
              !stored.hasHost() || hadJoined(world, rank) ? new Unknown() : Starting.on(host);
          case STOPPING -> new Stopping(Optional.empty());
          case FAILED -> new Failed(stored.exit().orElseThrow(), Optional.empty(), true);
          case ENDED ->
              stored.exit().orElseThrow() instanceof ProcHealth.Completed
                  ? new Completed(Optional.empty())
                  : new Lost(stored.exit().get(), Optional.empty(), true);
        };
    ProcId proc = world.id().proc(rank);
    world
        .ranks()
        .put(
            new ProcSlot(
                proc, hostRank, stored.incarnation(), host, stored.lostIncarnation(), observed));
  }

  /**
   * Returns whether a rank had joined before the takeover. Joins are not stored, so this follows
   * from the world's status and the rank's goal.
   */
  private static boolean hadJoined(WorldState world, int rank) {
    boolean isChanging = world.goal().of(rank).isPresent();
    return world.status() instanceof WorldStatus.Live || (world.hasBeenLive() && !isChanging);
  }
}
