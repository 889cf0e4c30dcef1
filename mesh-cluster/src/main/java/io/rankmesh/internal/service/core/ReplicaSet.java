package io.rankmesh.internal.service.core;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * How the replicas of one shard have answered the reads of this node. Replicas are identified by
 * their ranks in the world. Times are monotonic, in nanoseconds. Thread-safe.
 *
 * <p>A read goes to the replica with the fewest open requests, as in the "least request" policy of
 * load balancers. A replica that has crashed or paused therefore gets almost no further reads,
 * before any failure detector has noticed it.
 */
public final class ReplicaSet {
  /** A replica is slow if it takes this many times as long as another, plus the margin. */
  private static final int SLOW_FACTOR = 3;

  private static final long SLOW_MARGIN = Duration.ofMillis(5).toNanos();

  /**
   * A slow replica is avoided for this many times its latency, but at most for {@code
   * MAX_AVOIDANCE}.
   */
  private static final int AVOIDANCE_FACTOR = 50;

  private static final long MAX_AVOIDANCE = Duration.ofSeconds(5).toNanos();

  /**
   * The minimum hedge delay. It is longer than an ordinary garbage collection pause, so that such
   * pauses do not use up the hedge budget.
   */
  public static final long MIN_HEDGE_DELAY = Duration.ofMillis(50).toNanos();

  /** The hedge delay until a latency is known. */
  private static final long INITIAL_HEDGE_DELAY = Duration.ofSeconds(1).toNanos();

  /** A replica seems down after this silence, or after half of a read's timeout if that is less. */
  private static final long MAX_SILENCE = Duration.ofSeconds(5).toNanos();

  private static final long PROBE_INTERVAL = Duration.ofSeconds(5).toNanos();

  private final Map<Integer, Replica> replicas = new HashMap<>();
  private final HedgeBudget budget;
  private final OutlierDetector outliers = new OutlierDetector();
  private long requests;
  private OptionalLong meanLatency = OptionalLong.empty();
  private long latencyDeviation;

  private static final class Replica {
    int open;
    long lastRequest;
    long lastLatency;

    /**
     * The lower of its last two latencies, so that one late reply changes nothing; 0 if unknown.
     */
    long latency;

    long measuredAt;

    /** Whether it has sent no reply for two timeouts, while another replica had time to spare. */
    boolean isUnresponsive;

    /** The time since which the replica has had an open request without sending any reply. */
    OptionalLong silentSince = OptionalLong.empty();

    OptionalLong probedAt = OptionalLong.empty();

    /** The time since which its node has not answered a ping. */
    OptionalLong pingedAt = OptionalLong.empty();

    OptionalLong lastPingAt = OptionalLong.empty();

    void measure(long sample, long now) {
      latency = Math.min(lastLatency, sample);
      lastLatency = sample;
      measuredAt = now;
    }

    /**
     * Returns whether reads should prefer another replica. An unresponsive one is avoided even if
     * an overload makes the others nearly as slow, and is then probed with one read at a time.
     */
    boolean isAvoided(long fastest, long now) {
      boolean isRecent = now - measuredAt < Math.min(AVOIDANCE_FACTOR * latency, MAX_AVOIDANCE);
      return isUnresponsive
          ? isRecent || open > 0
          : isRecent && latency > SLOW_FACTOR * fastest + SLOW_MARGIN;
    }

    long silence(long now) {
      return now - silentSince.orElse(now);
    }
  }

  public ReplicaSet(long now) {
    this.budget = new HedgeBudget(now);
  }

  private Replica replica(int rank) {
    return replicas.computeIfAbsent(rank, first -> new Replica());
  }

  /** Returns the best of these replicas for a read. Equally good ones take turns. */
  public synchronized int choose(List<Integer> ranks, long now) {
    long least = Long.MAX_VALUE;
    for (int rank : ranks) {
      Replica each = replica(rank);
      least = each.latency > 0 ? Math.min(least, Math.max(each.latency, each.silence(now))) : least;
    }
    long fastest = least == Long.MAX_VALUE ? 0 : least;
    Comparator<Replica> order =
        Comparator.comparing((Replica each) -> each.isAvoided(fastest, now))
            .thenComparingInt(each -> each.open)
            .thenComparingLong(each -> each.lastRequest);
    return Collections.min(
        ranks,
        Comparator.comparing((Integer rank) -> outliers.isEjected(rank, now))
            .thenComparing(this::replica, order));
  }

  /**
   * Returns the first of these replicas that is neither ejected nor silent. A silent one gets one
   * read at a time, so that its return is noticed. Being slower than another is no reason, because
   * the nodes would not agree on it.
   */
  public synchronized int firstHealthy(List<Integer> ranks, long timeout, long now) {
    for (int rank : ranks) {
      boolean isSilent =
          replica(rank).open > 0
              && ranks.stream()
                  .anyMatch(other -> other != rank && seemsGone(rank, other, timeout, now));
      if (!isSilent && !outliers.isEjected(rank, now)) {
        return rank;
      }
    }
    return ranks.getFirst();
  }

  /** Returns whether a replica that counts as failing is due for a copy of a read. */
  public synchronized boolean tryProbe(int rank, long now) {
    Replica replica = replica(rank);
    boolean isDue =
        replica.probedAt.isEmpty() || now - replica.probedAt.getAsLong() >= PROBE_INTERVAL;
    if (isDue) {
      replica.probedAt = OptionalLong.of(now);
    }
    return isDue;
  }

  // Requests. Each one that was sent ends with one call of onReply, onFailure or onNotHandled.

  public synchronized void onSent(int rank, long now) {
    Replica replica = replica(rank);
    replica.open++;
    replica.lastRequest = ++requests;
    replica.silentSince = OptionalLong.of(replica.silentSince.orElse(now));
  }

  /**
   * Records a value, an error reply or a skip.
   *
   * @param latency empty if it says nothing about the speed of the replica: for an error reply, and
   *     if the request has had to wait for its member to start
   */
  public synchronized void onReply(int rank, OptionalLong latency, long now) {
    Replica replica = replica(rank);
    replica.open--;
    replica.isUnresponsive = false;
    replica.pingedAt = OptionalLong.empty();
    replica.silentSince = replica.open > 0 ? OptionalLong.of(now) : OptionalLong.empty();
    latency.ifPresent(sample -> replica.measure(sample, now));
  }

  /** Records an exception or a timeout. Both count as a latency of the whole timeout. */
  public synchronized void onFailure(int rank, long timeout, long now) {
    replica(rank).open--;
    replica(rank).isUnresponsive |=
        replica(rank).silence(now) >= 2 * timeout
            && replicas.values().stream().anyMatch(other -> other.latency < timeout / 4 * 3);
    replica(rank).measure(timeout, now);
  }

  /** Records the end of a request that says nothing about the speed of its replica. */
  public synchronized void onNotHandled(int rank) {
    if (--replica(rank).open == 0) {
      replica(rank).silentSince = OptionalLong.empty();
    }
  }

  // Hedging

  /** Records the first value for a read, with its latency as in {@link #onReply}. */
  public synchronized void onAnswered(int rank, OptionalLong latency) {
    outliers.onValue(rank);
    budget.onAnswered();
    if (latency.isPresent()) {
      long mean = meanLatency.orElse(latency.getAsLong());
      long error = latency.getAsLong() - mean;
      latencyDeviation =
          meanLatency.isEmpty() ? mean / 2 : (3 * latencyDeviation + Math.abs(error)) / 4;
      meanLatency = OptionalLong.of(mean + error / 8);
    }
  }

  /** Records a read that has failed, although a second replica has got it too. */
  public synchronized void onDoubleFailure(long now) {
    budget.onDoubleFailure(now);
  }

  /**
   * Returns how long a read waits before it may go to a second replica. This is TCP's
   * retransmission timeout (RFC 6298), but it leaves that replica half of the read's timeout.
   */
  public synchronized long hedgeDelay(long timeout) {
    long usual = meanLatency.orElse(INITIAL_HEDGE_DELAY) + 4 * latencyDeviation;
    return Math.min(Math.max(usual, MIN_HEDGE_DELAY), timeout / 2);
  }

  /**
   * Returns whether one replica has stopped answering, while another could answer a read in time.
   * That tells a crash or a pause from an overload, which affects both.
   */
  public synchronized boolean seemsDown(int rank, int other, long timeout, long now) {
    return replica(rank).silence(now) >= maxSilence(timeout) && couldAnswer(other, timeout, now);
  }

  /**
   * Like {@link #seemsDown}, but rules out a member that merely uses all the time of a read. Its
   * node must have left a ping unanswered, or its silence must have lasted for a whole timeout.
   */
  public synchronized boolean seemsGone(int rank, int other, long timeout, long now) {
    Replica replica = replica(rank);
    boolean isNodeSilent = now - replica.pingedAt.orElse(now) >= maxSilence(timeout) / 2;
    return isNodeSilent || (replica.silence(now) >= timeout && couldAnswer(other, timeout, now));
  }

  private long maxSilence(long timeout) {
    return Math.max(hedgeDelay(timeout), Math.min(timeout / 2, MAX_SILENCE));
  }

  private boolean couldAnswer(int rank, long timeout, long now) {
    return replica(rank).silence(now) < maxSilence(timeout) && replica(rank).latency < timeout / 2;
  }

  /** Returns whether to ping the node of a replica, because no ping to it is open or recent. */
  public synchronized boolean tryPing(int rank, long now) {
    Replica replica = replica(rank);
    boolean isDue =
        replica.pingedAt.isEmpty()
            && now - replica.lastPingAt.orElse(now - MIN_HEDGE_DELAY) >= MIN_HEDGE_DELAY;
    if (isDue) {
      replica.pingedAt = OptionalLong.of(now);
      replica.lastPingAt = replica.pingedAt;
    }
    return isDue;
  }

  public synchronized void onPingAnswered(int rank) {
    replica(rank).pingedAt = OptionalLong.empty();
  }

  /** Returns whether a late read may go to this replica too. If so, charges the hedge budget. */
  public synchronized boolean tryHedge(int rank, long now) {
    return !replica(rank).isUnresponsive && budget.tryHedge(now);
  }

  /**
   * Returns whether a read may leave a replica that {@link #seemsDown}. If so, the hedge budget is
   * charged, even if its balance becomes negative.
   *
   * @param hasBegun whether that replica has begun the request. Only then can the request itself be
   *     the reason for the silence: it may be harmful or, if it is the only one there, expensive.
   */
  public synchronized boolean tryFailover(int rank, boolean hasBegun, long now) {
    boolean isAllowed =
        !hasBegun || (budget.mayRepeat(now) && (replica(rank).open > 1 || budget.hasCredit()));
    if (isAllowed) {
      budget.charge();
    }
    return isAllowed;
  }

  /** Returns whether a read may go to a second replica after the first has thrown. */
  public synchronized boolean mayRepeat(long now) {
    return budget.mayRepeat(now);
  }

  // Error replies

  /** Returns whether a read may go to a second replica after an error reply of this one. */
  public synchronized boolean tryCheckError(int rank) {
    return outliers.tryCheck(rank);
  }

  /** Returns whether a replica has lately answered good reads with errors. */
  public synchronized boolean isSuspect(int rank) {
    return outliers.isSuspect(rank);
  }

  /** Returns the best of these replicas to find out whether another one's error was its fault. */
  public synchronized int chooseForCheck(List<Integer> ranks) {
    return outliers.chooseForCheck(ranks);
  }

  /** Records an error reply to a read that another replica has answered with a value. */
  public synchronized void onFault(int rank, long now) {
    outliers.onFault(rank, now);
  }
}
