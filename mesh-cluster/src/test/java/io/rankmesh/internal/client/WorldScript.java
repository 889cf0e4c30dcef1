package io.rankmesh.internal.client;

import io.rankmesh.admin.EndedWorld;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.cache.CachedRank;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.WorldCache;
import io.rankmesh.internal.protocol.PendingRuns;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Describes a history of the world train by its events, and returns the deltas that lead to them.
 */
public final class WorldScript {
  private final WorldCache cache = new WorldCache();
  private CachedWorld state;
  private Optional<EndedWorld> ended = Optional.empty();

  public WorldScript(WorldSnapshot first) {
    state = cache.apply(changed(first)).diffs().get(0).after();
  }

  private static WorldUpdate.Changed changed(WorldSnapshot world) {
    return new WorldUpdate.Changed(world.ref(), world.procs(), world.pending(), Optional.of(world));
  }

  public CachedWorld state() {
    return state;
  }

  /** Returns what the control plane replies to a query for the world. */
  SystemSnapshot snapshot(long epoch) {
    List<WorldSnapshot> worlds = ended.isPresent() ? List.of() : List.of(state.toSnapshot());
    return new SystemSnapshot(
        worlds, List.of(), List.of(), "run", epoch, Optional.empty(), ended.stream().toList());
  }

  /** Advances the world, and returns its delta. */
  public WorldUpdate.Delta apply(WorldEvent.Change event) {
    WorldUpdate.Delta delta = deltaOf(event);
    state = cache.apply(delta).diffs().get(0).after();
    return delta;
  }

  private WorldUpdate.Delta deltaOf(WorldEvent.Change event) {
    if (event instanceof WorldEvent.ProcJoined joined) {
      CachedRank before = state.rank(joined.proc().rank().value());
      boolean isPlanned = before.loss().filter(ProcHealth::isStoppedOnRequest).isPresent();
      return proc(
          new ProcInfo(
              joined.proc(),
              joined.incarnation(),
              joined.node(),
              joined.pid(),
              joined.address(),
              Labels.none(),
              Events.ALIVE,
              Optional.empty(),
              List.of(),
              isPlanned ? 0 : joined.incarnation().number() - 1,
              joined.host(),
              false));
    } else if (event instanceof WorldEvent.ProcLost lost) {
      return end(lost.proc(), lost.health());
    } else if (event instanceof WorldEvent.ProcUnreachable silent) {
      return proc(known(silent.proc()).with(silent.health()));
    } else if (event instanceof WorldEvent.ActorFailed actor) {
      ProcInfo on = known(actor.failed().actor().owner());
      return proc(
          new ProcInfo(
              on.proc(),
              on.incarnation(),
              on.node(),
              on.pid(),
              on.address(),
              on.labels(),
              on.health(),
              Optional.empty(),
              List.of(actor.failed())));
    } else if (event instanceof WorldEvent.Stopped || event instanceof WorldEvent.Evicted) {
      ended = Optional.of(new EndedWorld(state.summary(), event));
      return new WorldUpdate.Removed(ended.get());
    }
    WorldStatus status =
        event instanceof WorldEvent.Live
            ? new WorldStatus.Live()
            : event instanceof WorldEvent.Failed
                ? new WorldStatus.Failed()
                : new WorldStatus.Unhealthy(Instant.EPOCH);
    WorldProblems causes =
        event instanceof WorldEvent.WithCauses some ? some.causes() : WorldProblems.none();
    return changed(state.summary().with(status, causes));
  }

  private ProcInfo known(ProcId proc) {
    return state.rank(proc.rank().value()).proc().orElseThrow();
  }

  /** Without a live proc, this is the end of an incarnation that has not joined. */
  private WorldUpdate.Delta end(ProcId proc, ProcHealth health) {
    CachedRank rank = state.rank(proc.rank().value());
    if (rank.live().isPresent() && !health.isStoppedOnRequest()) {
      return proc(known(proc).with(health));
    }
    long incarnation =
        rank.live()
            .map(live -> live.incarnation().number())
            .orElse(rank.lastEnd().map(CachedRank.End::incarnation).orElse(0L) + 1);
    PendingRanks pending =
        health.isStoppedOnRequest()
            ? new PendingRanks(proc, 1, PendingRuns.WAITING, Optional.empty(), 0, incarnation)
            : new PendingRanks(proc, 1, "lost", Optional.of(health), incarnation, incarnation);
    return new WorldUpdate.Changed(
        state.summary().ref(), List.of(), List.of(pending), Optional.empty());
  }

  private WorldUpdate.Delta proc(ProcInfo proc) {
    return new WorldUpdate.Changed(
        state.summary().ref(), List.of(proc), List.of(), Optional.empty());
  }
}
