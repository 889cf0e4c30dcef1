package io.rankmesh.internal.compute.task;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The workers of a {@link TaskFarm} that are down, by index. Decides when to try each again, and
 * when to give up. The wait for a lost proc needs no limit, because its world tells whether the
 * rank can return. Not thread-safe.
 */
final class Outages {
  private static final Duration PROBE_INTERVAL = Duration.ofMillis(250);
  private static final Duration FIRST_BACKOFF = Duration.ofMillis(10);

  /** These take 40 s, which allows for a proc that is exiting but not yet known to be lost. */
  private static final int MAX_SPAWNS = 12;

  /** If no worker has ever replied, the ranks probably lack the code. */
  private static final int MAX_FIRST_SPAWNS = 2;

  /** {@code spawns} counts the replacements of the worker since its proc was last lost. */
  private record Outage(String cause, int spawns, boolean isHopeless) {}

  private final int workers;
  private final boolean areRanksRestarted;
  private final Duration patience;
  private final Map<Integer, Long> unreachableSinceNanos = new HashMap<>();
  private final Map<Integer, Outage> outages = new HashMap<>();
  private final Map<Integer, String> abandoned = new HashMap<>(); // why the rank can't return
  private int maxSpawns = MAX_FIRST_SPAWNS;

  /**
   * @param patience how long a worker may be unreachable
   */
  Outages(int workers, boolean areRanksRestarted, Duration patience) {
    this.patience = patience;
    this.workers = workers;
    this.areRanksRestarted = areRanksRestarted;
  }

  boolean isDown(int worker) {
    return outages.containsKey(worker);
  }

  String cause(int worker) {
    return requireNonNull(outages.get(worker)).cause();
  }

  boolean isNoRankLeft() {
    return outages.size() == workers && outages.values().stream().allMatch(Outage::isHopeless);
  }

  /** Returns whether the end of the map may depend on whether the rank of a worker can return. */
  boolean dependsOn(int worker) {
    return outages.size() == workers && !requireNonNull(outages.get(worker)).isHopeless();
  }

  /** Records that a rank can't return. That takes effect when its worker has been asked again. */
  void onAbandoned(int worker, String why) {
    if (isDown(worker)) {
      abandoned.put(worker, why);
    }
  }

  void onReply(int worker) {
    abandoned.remove(worker);
    outages.remove(worker);
    unreachableSinceNanos.remove(worker);
    maxSpawns = MAX_SPAWNS;
  }

  void onSpawnFailed(int worker, String cause) {
    outages.merge(
        worker,
        new Outage(cause, 0, false),
        (known, failed) -> new Outage(cause, known.spawns(), known.isHopeless()));
  }

  /** Returns the time until the worker is asked again. */
  Duration onProcLost(int worker, String cause) {
    return awaitProc(worker, cause, areRanksRestarted);
  }

  /** Like {@link #onProcLost}, but the rank returns even in a world that restarts no lost ranks. */
  Duration onStoppedOnRequest(int worker, String cause) {
    return awaitProc(worker, cause, true);
  }

  private Duration awaitProc(int worker, String cause, boolean isRestarted) {
    boolean isHopeless = !isRestarted || abandoned.containsKey(worker);
    String why = isRestarted ? abandoned.getOrDefault(worker, cause) : cause;
    outages.put(worker, new Outage(why, 0, isHopeless));
    unreachableSinceNanos.remove(worker);
    return PROBE_INTERVAL;
  }

  /** Records that a worker's rank can't be reached. Returns the time until it is probed again. */
  Duration onUnreachable(int worker, String cause, long nowNanos) {
    long sinceNanos = unreachableSinceNanos.computeIfAbsent(worker, first -> nowNanos);
    outages.put(worker, new Outage(cause, 0, nowNanos - sinceNanos >= patience.toNanos()));
    return PROBE_INTERVAL;
  }

  /** Returns the time until the worker is replaced. An earlier cause explains more. */
  Duration onWorkerLost(int worker, String cause) {
    Outage known = outages.getOrDefault(worker, new Outage(cause, 0, false));
    int spawns = Math.min(known.spawns(), MAX_SPAWNS);
    outages.put(worker, new Outage(known.cause(), spawns + 1, spawns >= maxSpawns));
    return FIRST_BACKOFF.multipliedBy(1L << spawns);
  }
}
