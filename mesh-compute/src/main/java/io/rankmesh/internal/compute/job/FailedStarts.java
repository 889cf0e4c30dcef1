package io.rankmesh.internal.compute.job;

import io.rankmesh.WorldSlice;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.compute.transport.Connections;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Counts consecutive failures to spawn actors on ranks that the client's cached world state shows
 * as alive. Decides when to try again, and when to give up. Not thread-safe.
 *
 * <p>That cache lags behind a crash, and shows a stopping proc as alive. So a proc that is
 * unavailable gets much more time than one that answers with an error.
 */
public final class FailedStarts {
  private static final int MAX_REFUSALS = 3;
  private static final Duration FIRST_BACKOFF = Duration.ofMillis(10);
  private static final Duration LONGEST_BACKOFF = Duration.ofSeconds(1);

  private final Duration patience;
  private Duration backoff = Duration.ZERO;
  private Duration duration = Duration.ZERO;
  private long sinceNanos;
  private int refusals;
  private String cause = "";

  /**
   * Creates a counter of failed spawns.
   *
   * @param patience how long to keep retrying while a proc is unavailable
   */
  public FailedStarts(Duration patience) {
    this.patience = patience;
  }

  /**
   * Returns how long to keep retrying a spawn on an unavailable proc. The client may need that long
   * to learn that the proc has exited: the control plane may be down, the proc may use its grace
   * period, and its host may be unreachable.
   */
  public static Duration patience(WorldSlice ranks) {
    WorldClient world = ranks.unwrap(WorldClient.class);
    return world
        .settings()
        .toleratedOutage()
        .plus(world.watch().state().summary().gracePeriod())
        .plus(Connections.get(ranks.system()).timeout());
  }

  /**
   * Records a failed attempt to spawn an actor, and increases the backoff.
   *
   * @param isUnavailable whether the proc is stopping or has not answered
   */
  public void add(String why, boolean isUnavailable, long nowNanos) {
    sinceNanos = backoff.isZero() ? nowNanos : sinceNanos;
    duration = Duration.ofNanos(nowNanos - sinceNanos);
    backoff =
        Collections.min(List.of(backoff.multipliedBy(2).plus(FIRST_BACKOFF), LONGEST_BACKOFF));
    // Keep the first error reply. Later ones say less, as a proc with a failed actor refuses all
    // spawns.
    cause = refusals == 0 ? why : cause;
    refusals += isUnavailable ? 0 : 1;
  }

  /**
   * Resets the failure count and the backoff. Call it after a successful spawn, or when a proc has
   * been replaced.
   */
  public void reset() {
    backoff = Duration.ZERO;
    duration = Duration.ZERO;
    refusals = 0;
  }

  /** Returns how long to wait before retrying the failed spawn. */
  public Duration backoff() {
    return backoff;
  }

  /** Returns the time between the first failure and the last. */
  Duration duration() {
    return duration;
  }

  public boolean isHopeless() {
    return refusals >= MAX_REFUSALS || duration.compareTo(patience) >= 0;
  }

  /**
   * Returns the first error that a proc has replied with, or else the cause of the latest failure.
   */
  public String cause() {
    return cause;
  }
}
