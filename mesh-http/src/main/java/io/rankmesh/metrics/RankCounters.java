package io.rankmesh.metrics;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.view.Words;
import io.rankmesh.metrics.Metric.Series;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Counts the rank exits and restarts of each existing world from its events. Thread-safe. */
final class RankCounters {
  private static final String COMPLETED = "COMPLETED";
  private static final String NODE_REMOVED = "NODE_REMOVED";

  /**
   * All causes of a rank's exit. Each gets a counter at 0, because a rate query misses the first
   * increment of a new series.
   */
  private static final List<String> CAUSES =
      Stream.concat(
              Stream.of(COMPLETED, NODE_REMOVED),
              Stream.of(ProcExit.Outcome.class.getPermittedSubclasses()).map(Words::constantOf))
          .toList();

  /** The counters of each world, in access order: the world with the latest event is last. */
  private final Map<WorldId, World> worlds = new LinkedHashMap<>(16, 0.75f, true);

  private static final class World {
    private final Map<Series, Double> counters = new HashMap<>();

    /** Ranks that have exited and not rejoined, with the cause. */
    private final Map<ProcId, String> exited = new HashMap<>();

    private final String name;

    World(WorldId id) {
      name = id.name();
      counters.put(restarts(), 0.0);
      CAUSES.forEach(cause -> counters.put(exits(cause), 0.0));
    }

    void onChange(WorldEvent.Change change) {
      switch (change) {
        case WorldEvent.ProcLost lost ->
            cause(lost.health()).ifPresent(cause -> onExit(lost.proc(), cause));
        case WorldEvent.ProcCompleted completed -> onExit(completed.proc(), COMPLETED);
        case WorldEvent.ProcRemoved removed -> exited.remove(removed.proc());
        case WorldEvent.ProcJoined joined when exited.remove(joined.proc()) != null ->
            counters.merge(restarts(), 1.0, Double::sum);
        default -> {}
      }
    }

    /** Counts the exit of a rank, unless it was already counted when its node was removed. */
    private void onExit(ProcId proc, String cause) {
      if (!NODE_REMOVED.equals(exited.put(proc, cause))) {
        counters.merge(exits(cause), 1.0, Double::sum);
      }
    }

    private Series exits(String cause) {
      return Metric.RANK_EXITS.with("world", name, "cause", cause);
    }

    private Series restarts() {
      return Metric.RANK_RESTARTS.with("world", name);
    }
  }

  synchronized void onEvent(WorldEvent event) {
    switch (event) {
      case WorldEvent.Current current -> onState(current.snapshot());
      case WorldEvent.Created created -> worlds.computeIfAbsent(created.world(), World::new);
      case WorldEvent.Stopped stopped -> worlds.remove(stopped.world());
      case WorldEvent.Evicted evicted -> worlds.remove(evicted.world());
      case WorldEvent.Change change when worlds.containsKey(change.world()) ->
          worlds.get(change.world()).onChange(change);
      default -> {}
    }
  }

  private void onState(SystemSnapshot state) {
    Set<WorldId> listed =
        state.worlds().stream().map(WorldSnapshot::world).collect(Collectors.toSet());
    worlds.keySet().retainAll(listed);
    listed.forEach(world -> worlds.computeIfAbsent(world, World::new));
  }

  /** Returns why a rank exited, or nothing if it may still be running. */
  private static Optional<String> cause(ProcHealth health) {
    if (health instanceof ProcHealth.Exited exited) {
      return Optional.of(Words.constant(exited.exit().outcome()));
    }
    return health instanceof ProcHealth.Expired ? Optional.of(NODE_REMOVED) : Optional.empty();
  }

  /** Returns the counters of the most recently active worlds. */
  synchronized Map<Series, Double> samples() {
    Map<Series, Double> samples = new HashMap<>();
    worlds.values().stream()
        .skip(Math.max(0, worlds.size() - SnapshotGauges.MAX_WORLDS))
        .forEach(world -> samples.putAll(world.counters));
    return samples;
  }
}
