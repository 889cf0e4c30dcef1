package io.rankmesh.internal.host.service;

import io.rankmesh.internal.protocol.service.ServiceReport.FailedStarts;
import io.rankmesh.internal.time.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * Remembers which ranks of a service have failed to start on this host, and decides when the host
 * may be tried again. After a member has failed, the backoff is long, because each trial may stop a
 * healthy member elsewhere. A failed preparation is repeated while the old member serves, which
 * disturbs nobody, so its backoff is short.
 */
public final class StartFailures {
  private static final int MAX_ERROR_LENGTH = 300;

  private final Set<Integer> ranks = new HashSet<>();
  private final Wait afterOutage = new Wait(Duration.ofMinutes(1), Duration.ofHours(1));
  private final Wait afterPreparation = new Wait(Duration.ofSeconds(1), Duration.ofMinutes(1));
  private String error = "";
  private boolean hasCausedOutage;

  /** The part of a rank's start that has failed, which decides the length of the backoff. */
  public enum Cause {
    /** A preparation. */
    LOAD,
    /** A member that had its value. */
    MEMBER
  }

  /** A wait that doubles with the first failure after each wait. */
  private static final class Wait {
    final Backoff lengths;
    Instant end = Instant.MIN;

    Wait(Duration first, Duration longest) {
      this.lengths = new Backoff(first, longest);
    }

    void begin(Instant now) {
      if (!now.isBefore(end)) {
        end = now.plus(lengths.next());
      }
    }

    void reset() {
      lengths.reset();
      end = Instant.MIN;
    }
  }

  public void failed(int rank, String why, Cause cause, Instant now) {
    hasCausedOutage = cause == Cause.MEMBER;
    ranks.add(rank);
    error = why.substring(0, Math.min(why.length(), MAX_ERROR_LENGTH));
    (hasCausedOutage ? afterOutage : afterPreparation).begin(now);
  }

  /**
   * Ends the present wait after failed loads, because a deletion has freed space. Later waits are
   * no shorter for that.
   *
   * <p>The wait after a failed member goes on. Its files are deleted as soon as its rank serves
   * elsewhere, so the host would otherwise stop a healthy member again and again.
   */
  public void spaceFreed() {
    afterPreparation.end = Instant.MIN;
  }

  /**
   * Removes a rank from the failed ones, because its shard has started successfully. The long
   * backoff is not reset, because other ranks may still fail.
   */
  public void started(IntPredicate isOfSameShard) {
    ranks.removeIf(isOfSameShard::test);
    if (ranks.isEmpty()) {
      afterPreparation.reset();
    }
  }

  /** Forgets all failures, because a failing member has recovered on this host. */
  public void recovered() {
    ranks.clear();
    afterOutage.reset();
    afterPreparation.reset();
  }

  public boolean isBackingOff(int rank, Instant now) {
    return ranks.contains(rank) && backoffLeft(now).isPresent();
  }

  /** Returns the time until the failed ranks may be tried again; empty if they may now. */
  public Optional<Duration> backoffLeft(Instant now) {
    return Optional.of(Collections.max(List.of(afterOutage.end, afterPreparation.end)))
        .filter(end -> !ranks.isEmpty() && now.isBefore(end))
        .map(end -> Duration.between(now, end));
  }

  public FailedStarts report(Instant now) {
    return ranks.isEmpty()
        ? FailedStarts.NONE
        : new FailedStarts(Set.copyOf(ranks), error, hasCausedOutage, backoffLeft(now).isPresent());
  }
}
