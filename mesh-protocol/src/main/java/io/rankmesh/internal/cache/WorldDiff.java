package io.rankmesh.internal.cache;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldEvent.Change;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Two successive states of a world. All events that describe a change of state are derived here,
 * whether the subscriber has received a delta or, after a gap, the whole state.
 *
 * @param ranks the ranks that may differ
 */
public record WorldDiff(CachedWorld before, CachedWorld after, RankSet ranks) {

  /** Returns the events that lead from one state to the other. */
  public List<Change> events() {
    List<Change> events = new ArrayList<>();
    WorldSnapshot now = after.summary();
    if (after.isCreated() && !before.isCreated()) {
      events.add(new WorldEvent.Created(now.world(), now.uid(), now.shape()));
    }
    ranks.stream().forEach(rank -> addEvents(before.rank(rank), after.rank(rank), events));
    removed().forEach(rank -> events.add(new WorldEvent.ProcRemoved(after.id().proc(rank))));
    if (after.end().isEmpty() || now.status().isOver()) {
      statusEvent(before.summary(), now).ifPresent(events::add);
    }
    after.end().ifPresent(cause -> events.add(endEvent(cause)));
    return events;
  }

  /** Returns whether the world is a service that has just become known, or has other replicas. */
  public boolean changesShards() {
    return !before.shards().equals(after.shards());
  }

  /** Returns the replicas that their shards have given up. */
  private IntStream removed() {
    return changesShards() && before.shards().isPresent() && after.shards().isPresent()
        ? before.shards().get().ranks().stream()
            .filter(rank -> !after.shards().get().contains(rank))
        : IntStream.empty();
  }

  /** Returns the procs that have ended, including those that have completed. */
  public List<WorldEvent.ProcLost> ends() {
    return ranks.stream()
        .mapToObj(rank -> firstEnd(before.rank(rank), after.rank(rank)))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Optional<WorldEvent.ProcLost> firstEnd(CachedRank before, CachedRank after) {
    return replaced(before, after)
        .or(() -> newEnd(before, after))
        .map(end -> new WorldEvent.ProcLost(after.id(), end));
  }

  /**
   * Returns how a rank's previously live incarnation has ended, if a newer incarnation has already
   * replaced it.
   */
  private static Optional<ProcHealth> replaced(CachedRank before, CachedRank after) {
    return before
        .live()
        .map(ProcInfo::incarnation)
        .filter(old -> !old.equals(after.proc().orElseThrow().incarnation()))
        .map(old -> after.endOf(old.number()).orElseGet(ProcHealth.Superseded::new));
  }

  private static Optional<ProcHealth> newEnd(CachedRank before, CachedRank after) {
    return after.loss().filter(any -> !after.lastEnd().equals(before.lastEnd()));
  }

  private void addEvents(CachedRank before, CachedRank after, List<Change> events) {
    ProcId id = after.id();
    boolean hasJoined =
        !after.proc().map(ProcInfo::incarnation).equals(before.proc().map(ProcInfo::incarnation));
    replaced(before, after).ifPresent(end -> events.add(endEvent(id, end)));
    if (hasJoined) {
      ProcInfo proc = after.proc().orElseThrow();
      events.add(
          new WorldEvent.ProcJoined(
              id, proc.incarnation(), proc.node(), proc.pid(), proc.address(), proc.host()));
    }
    if (!after.failures().equals(before.failures())) {
      after.failures().stream()
          .filter(failure -> !before.has(failure))
          .forEach(failure -> events.add(new WorldEvent.ActorFailed(failure)));
    }
    ProcHealth was = hasJoined ? new ProcHealth.Alive() : health(before);
    newEnd(before, after).ifPresent(end -> events.add(endEvent(id, end)));
    if (!isStopping() && after.live().isPresent() && !health(after).equals(was)) {
      events.add(
          health(after) instanceof ProcHealth.Alive
              ? new WorldEvent.ProcReachable(id)
              : new WorldEvent.ProcUnreachable(id, health(after)));
    }
  }

  /**
   * Returns whether the world is stopping before or after the change. Its stopped procs count as
   * alive until it terminates, and must not be reported as reachable again.
   */
  private boolean isStopping() {
    return before.summary().isStopping() || after.summary().isStopping();
  }

  private static ProcHealth health(CachedRank rank) {
    return rank.proc().map(ProcInfo::health).orElseGet(ProcHealth.Alive::new);
  }

  private static Change endEvent(ProcId proc, ProcHealth end) {
    return end instanceof ProcHealth.Completed
        ? new WorldEvent.ProcCompleted(proc)
        : new WorldEvent.ProcLost(proc, end);
  }

  /**
   * Returns the event for a change of a world's status or causes, if any. There is none for a new
   * world that is UNHEALTHY only because its ranks have not joined yet.
   */
  private static Optional<Change> statusEvent(WorldSnapshot before, WorldSnapshot now) {
    WorldId id = now.world();
    WorldStatus status = now.status();
    WorldProblems causes = now.causes();
    if (status instanceof WorldStatus.Unhealthy && !before.status().isUp()) {
      boolean areSame =
          causes.problems().equals(before.causes().problems())
              && causes.omitted() == before.causes().omitted();
      return areSame ? Optional.empty() : Optional.of(new WorldEvent.CausesChanged(id, causes));
    } else if (status.getClass() == before.status().getClass()) {
      return Optional.empty();
    }
    return Optional.of(
        switch (status) {
          case WorldStatus.Live _ -> new WorldEvent.Live(id);
          case WorldStatus.Degraded _ -> new WorldEvent.Degraded(id, causes);
          case WorldStatus.Updating _ -> new WorldEvent.Updating(id);
          case WorldStatus.Completed _ -> new WorldEvent.Completed(id);
          case WorldStatus.Failed _ -> new WorldEvent.Failed(id, causes);
          default -> new WorldEvent.Unhealthy(id, causes);
        });
  }

  private Change endEvent(TerminationCause cause) {
    if (cause instanceof TerminationCause.Evicted evicted) {
      return new WorldEvent.Evicted(after.id(), evicted.causes());
    }
    return cause instanceof TerminationCause.Stopped stopped
        ? new WorldEvent.Stopped(after.id(), stopped.causes())
        : new WorldEvent.Stopped(after.id());
  }
}
