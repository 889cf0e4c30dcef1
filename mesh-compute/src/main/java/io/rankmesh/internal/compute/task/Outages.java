package io.rankmesh.internal.compute.task;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.WorldDiff;
import io.rankmesh.internal.client.Ranks;
import io.rankmesh.internal.client.RunningRanks;
import io.rankmesh.internal.compute.job.FailedStarts;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tracks the workers of a {@link TaskFarm} that are down, by index. Decides from the {@link
 * CachedWorld} when to respawn each, and when the farm must give up. Not thread-safe.
 */
final class Outages {
  private final List<ProcId> procs;
  private final Duration patience;
  private final Map<ProcId, FailedStarts> down = new HashMap<>();

  /** The workers that are down, and whose backoff has elapsed. */
  private final Set<Integer> due = new TreeSet<>();

  /**
   * Creates a tracker in which no worker is down yet.
   *
   * @param patience how long a proc may be unavailable while the control plane reports it as alive
   */
  Outages(List<ProcId> procs, Duration patience) {
    this.procs = procs;
    this.patience = patience;
  }

  boolean isDown(int worker) {
    return down.containsKey(procs.get(worker));
  }

  void onReply(int worker) {
    down.remove(procs.get(worker));
  }

  /**
   * Records that a worker was lost or has not started. Returns the backoff before its next spawn.
   */
  Duration onFailure(int worker, String cause, boolean isUnavailable, long nowNanos) {
    FailedStarts starts = down.computeIfAbsent(procs.get(worker), up -> new FailedStarts(patience));
    starts.add(cause, isUnavailable, nowNanos);
    return starts.backoff();
  }

  void onDue(int worker) {
    due.add(worker);
  }

  /**
   * Resets the backoff and the count of failed spawns for each worker whose proc has ended. The
   * proc's replacement thus gets all its retries.
   */
  void observe(WorldDiff diff) {
    diff.ends()
        .forEach(end -> Optional.ofNullable(down.get(end.proc())).ifPresent(FailedStarts::reset));
  }

  /** Removes and returns the workers whose backoff has elapsed and whose rank can run them. */
  List<Integer> takeDue(CachedWorld world) {
    List<Integer> ready =
        due.stream()
            .filter(worker -> world.rank(procs.get(worker).rank().value()).isHealthy())
            .filter(worker -> obstacle(procs.get(worker), world).isEmpty())
            .toList();
    ready.forEach(due::remove);
    return ready;
  }

  /**
   * Returns why the {@link TaskFarm} can't continue, if no worker is running and none can be
   * respawned.
   */
  Optional<String> deadEnd(CachedWorld world) {
    boolean isNoRankLeft =
        down.size() == procs.size()
            && procs.stream().allMatch(proc -> obstacle(proc, world).isPresent());
    return isNoRankLeft
        ? obstacle(procs.get(0), world).map("no rank is left: "::concat)
        : Optional.empty();
  }

  private Optional<String> obstacle(ProcId proc, CachedWorld world) {
    int rank = proc.rank().value();
    Optional<ProcHealth> loss = world.rank(rank).loss();
    String lost = loss.map(how -> "proc " + proc + " " + how + "\n  and ").orElse("");
    return RunningRanks.obstacle(world.summary(), new Ranks(List.of(rank)), loss.stream())
        .map(why -> lost + "world " + world.id() + ": " + why)
        .or(() -> world.end().map(end -> "world " + world.id() + " " + end.how()))
        .or(() ->
            Optional.ofNullable(down.get(proc))
                .filter(FailedStarts::isHopeless)
                .map(FailedStarts::cause));
  }
}
