package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.WorldRecord;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Checks that worlds are in the state that their users requested, under any control plane. */
final class WorldChecker {
  /** After this time without a fault, each control plane must know that a world is complete. */
  private static final long CALM = 15_000;

  /** The maximum time for which a world may exist after its deadline, even with a takeover. */
  private static final long LATE = Times.RESTORE + Times.CLOCK_SKEW_MOST + 3_000;

  private final Mesh mesh;
  private final Map<String, WorldHistory> histories = new LinkedHashMap<>();
  private final Map<WorldId, WorldHistory> newest = new HashMap<>();
  private final Map<WorldId, Long> newestStartOfStopped = new HashMap<>();
  private int drainsWanted;
  private boolean isEverythingStopWanted;
  private boolean hasSystemEnded;

  WorldChecker(Mesh mesh) {
    this.mesh = mesh;
  }

  Collection<WorldHistory> histories() {
    return histories.values();
  }

  void wanted(WorldRequest spec) {
    WorldHistory history = new WorldHistory(spec);
    history.restartsWanted = drainsWanted;
    histories.put(spec.id(), history);
  }

  void acknowledged(WorldRequest spec) {
    WorldHistory history = histories.get(spec.id());
    check(history.kept.isPresent(), "%s is acknowledged and not kept", history);
    history.isAcknowledged = true;
  }

  void stopWanted(WorldId world) {
    histories.values().stream()
        .filter(history -> history.spec.world().equals(world))
        .forEach(history -> history.isStopWanted = true);
  }

  void restartWanted(WorldId world) {
    histories.values().stream()
        .filter(history -> history.spec.world().equals(world))
        .forEach(history -> history.restartsWanted++);
  }

  /** Returns the maximum size of a world with this number of hosts. */
  int mostRanks(WorldId world, int hosts) {
    return histories.values().stream()
        .filter(history -> history.spec.world().equals(world))
        .mapToInt(history -> Math.min(8, hosts * history.spec.procsPerHost()))
        .min()
        .orElseThrow();
  }

  /** A resize can end and start each rank that it removes or adds. */
  void resizeWanted(WorldId world, Shape shape) {
    restartWanted(world);
    histories.values().stream()
        .filter(history -> history.spec.world().equals(world))
        .forEach(history -> history.shapes.add(shape));
  }

  /** A drain can restart each rank, in each world. */
  void drainWanted() {
    drainsWanted++;
    histories.values().forEach(history -> history.restartsWanted++);
  }

  void everythingStopWanted() {
    isEverythingStopWanted = true;
    histories.values().forEach(history -> history.isStopWanted = true);
  }

  boolean isOver() {
    return hasSystemEnded;
  }

  void systemHasEnded() {
    check(isEverythingStopWanted, "the system has ended and nobody asked for it");
    hasSystemEnded = true;
  }

  void kept(Epoch by, WorldRecord record) {
    mesh.clock.say("kept by epoch %s: %s", by, RecordText.of(record));
    if (record instanceof WorldRecord.Created created) {
      created(created);
    } else if (record instanceof WorldRecord.Ended ended) {
      end(newest.get(ended.world()));
      newestStartOfStopped.merge(ended.world(), ended.newestStart(), Math::max);
    } else if (record instanceof WorldRecord.SystemEnding) {
      check(isEverythingStopWanted, "the system is ending and nobody asked for it");
    }
  }

  private void created(WorldRecord.Created record) {
    WorldHistory history = histories.get(record.request().id());
    WorldRequest spec = history.spec;
    WorldHistory before = newest.put(record.world(), history);
    if (before != null && before != history) {
      end(before);
    }
    check(!history.isEnded || before != history, "%s has ended and is there again", history);
    check(
        record.request().withShape(spec.shape()).equals(spec)
            && history.shapes.contains(record.request().shape()),
        "%s is kept as %s",
        history,
        record);
    history.isEnded = false;
    history.createdAt = history.kept.isEmpty() ? mesh.clock.now() : history.createdAt;
    history.kept = java.util.Optional.of(record);
    record
        .ending()
        .ifPresent(
            ending -> {
              if (ending.evictedFor().isPresent()) {
                evicted(history);
              } else {
                check(history.isStopWanted, "nobody asked for the stop of %s", history);
              }
            });
  }

  private void end(WorldHistory history) {
    if (!history.isEnded) {
      history.isEnded = true;
      history.kept.ifPresent(
          record ->
              record
                  .ranks()
                  .forEach(
                      s ->
                          newestStartOfStopped.merge(
                              record.world(), s.assignment().start(), Math::max)));
      if (!history.isStopWanted) {
        evicted(history);
      }
    }
  }

  /** Checks that the world was unhealthy for long enough. */
  private void evicted(WorldHistory history) {
    if (history.evictedAt < 0) {
      history.evictedAt = mesh.clock.now();
      long since = Math.max(history.lastWhole, history.createdAt);
      check(
          history.evictedAt - since >= Times.EVICTION - Times.CLOCK_SKEW_MOST - Times.TICK,
          "%s is given up at once: it was whole until %s",
          history,
          since / 1000.0);
    }
  }

  void live(WorldId world) {
    newest.get(world).liveAt = mesh.clock.now();
  }

  void begun(SimulatedProc proc) {
    if (proc.start.start() <= newestStartOfStopped.getOrDefault(proc.id().world(), -1L)) {
      return; // a host that was paused starts a rank of an earlier world of this name
    }
    WorldHistory history = newest.get(proc.id().world());
    history.begun(proc, mesh.clock.now());
    check(
        !history.isStartedTooOften(proc.id(), mesh.clock.now()),
        "%s is started too often",
        proc.id());
  }

  /** Checks that the causes contain each exit of a rank that has used up its restarts. */
  void evictedFor(WorldId world, List<String> causes) {
    WorldHistory history = newest.get(world);
    boolean onlyProcsEnded =
        mesh.isCalm && mesh.hosts.values().stream().allMatch(host -> host.node.isAlive());
    if (onlyProcsEnded && history.spec.recovery() instanceof Recovery.Respawn limits) {
      mesh.seen.add("evicted while calm");
      int times = limits.maxRestarts() + 1;
      String reported =
          " has exceeded its restart limit: it died " + times + " times: exited with code 1";
      check(
          !history.hadUsedUpItsRestarts(times)
              || causes.stream().anyMatch(c -> c.endsWith(reported)),
          "%s is evicted for %s",
          history,
          causes);
    }
  }

  /**
   * Returns whether the process may be stopped: a user requested it, or another start replaces the
   * process.
   */
  boolean mayStop(SimulatedProc proc, long newerStart) {
    WorldHistory history = newest.get(proc.id().world());
    long start = proc.start.start();
    boolean isOfEndedWorld = start <= newestStartOfStopped.getOrDefault(proc.id().world(), -1L);
    return isOfEndedWorld
        || isEverythingStopWanted
        || history.isStopWanted
        || history.isEnded
        || history.isShuttingDown()
        || newerStart == 0 && history.restartsWanted > 0
        || newerStart == 0 && newestStart(history, proc) > start;
  }

  private static long newestStart(WorldHistory history, SimulatedProc proc) {
    WorldRecord.Created kept = history.kept.orElseThrow();
    if (kept.goal().restarts().stream()
        .anyMatch(
            restart ->
                restart.ranks().contains(proc.id().rank().value())
                    && restart.goal().minStart() > proc.start.start())) {
      return Long.MAX_VALUE;
    }
    return kept.ranks().stream()
        .filter(starts -> starts.ranks().contains(proc.id().rank().value()))
        .mapToLong(some -> some.assignment().start())
        .max()
        .orElse(-1);
  }

  /** Checks that each world reported to a user still exists after a takeover. */
  void restored(List<WorldSnapshot> worlds) {
    Map<WorldId, WorldSnapshot> there = new HashMap<>();
    worlds.forEach(world -> there.put(world.world(), world));
    for (WorldHistory history : histories.values()) {
      history.takenOver();
      WorldSnapshot world = there.get(history.spec.world());
      if (history.isAcknowledged
          && history.isThere()
          && newest.get(history.spec.world()) == history) {
        check(
            world != null
                && world.shape().equals(history.shape())
                && world.labels().equals(history.spec.labels()),
            "%s is not there after the take-over: %s",
            history,
            world);
      }
    }
  }

  void tick() {
    long now = mesh.clock.now();
    boolean isCalm = mesh.network.isWhole() && mesh.singleton.isPresent();
    for (WorldHistory history : histories.values()) {
      if (history.isThere() && !history.isShuttingDown() && !hasSystemEnded) {
        history.lookIfWhole(now, isCalm, CALM);
        long presentFor = mesh.singleton.presentMillis();
        long broken = history.brokenFor(now, presentFor);
        check(
            broken <= Times.EVICTION + LATE || presentFor <= history.leastTimeout() + LATE,
            "%s has lost a rank for %s ms",
            history,
            broken);
      }
    }
  }

  private void check(boolean holds, String format, Object... arguments) {
    mesh.checker.check(holds, format, arguments);
  }
}
