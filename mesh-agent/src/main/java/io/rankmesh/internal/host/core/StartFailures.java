package io.rankmesh.internal.host.core;

import io.rankmesh.internal.protocol.ServiceReport.FailedStarts;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Remembers which ranks of a service have failed to start on this host, and decides when the host
 * may be tried again. That backoff is long, because each trial may stop a healthy member elsewhere.
 */
public final class StartFailures {
  private static final Duration MIN_BACKOFF = Duration.ofMinutes(1);
  private static final Duration MAX_BACKOFF = Duration.ofHours(1);
  private static final int MAX_ERROR_LENGTH = 300;

  private final Set<Integer> ranks = new HashSet<>();
  private String error = "";
  private boolean hasCausedOutage;
  private Duration backoff = MIN_BACKOFF;
  private Instant retryAt = Instant.MIN;

  /**
   * Records a failure. The first one after a backoff begins the next backoff, which is twice as
   * long.
   */
  public void failed(int rank, String why, boolean isDown, Instant now) {
    hasCausedOutage = isDown;
    ranks.add(rank);
    error = why.substring(0, Math.min(why.length(), MAX_ERROR_LENGTH));
    if (!now.isBefore(retryAt)) {
      retryAt = now.plus(backoff);
      backoff = Collections.min(List.of(backoff.multipliedBy(2), MAX_BACKOFF));
    }
  }

  /**
   * Removes a rank from the failed ones, because its member has started successfully. The backoff
   * is not reset, because other ranks may still fail.
   */
  public void started(int rank) {
    ranks.remove(rank);
  }

  /** Forgets all failures, because a failing member has recovered on this host. */
  public void recovered() {
    ranks.clear();
    backoff = MIN_BACKOFF;
    retryAt = Instant.MIN;
  }

  public boolean isBackingOff(int rank, Instant now) {
    return ranks.contains(rank) && now.isBefore(retryAt);
  }

  public FailedStarts report(Instant now) {
    return ranks.isEmpty()
        ? FailedStarts.NONE
        : new FailedStarts(Set.copyOf(ranks), error, hasCausedOutage, now.isBefore(retryAt));
  }
}
