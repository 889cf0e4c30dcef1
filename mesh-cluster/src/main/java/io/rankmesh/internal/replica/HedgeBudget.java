package io.rankmesh.internal.replica;

import java.time.Duration;

/**
 * Limits how often a node gives a read to a second replica of one shard, although the first may
 * handle it too. Times are monotonic, in nanoseconds. Not thread-safe.
 *
 * <p>A token bucket, like gRPC's retry throttling, keeps hedges from feeding an overload: only
 * answered reads fill it. A second limit counts the reads that have failed on two replicas, because
 * such a request may be what has broken them.
 */
final class HedgeBudget {
  /** The price of a hedge, in answered reads. */
  private static final int READS_PER_HEDGE = 33;

  static final int MAX_SAVED_HEDGES = 10;

  /** How many reads may fail on two replicas at once. One more may after each interval. */
  private static final int MAX_DOUBLE_FAILURES = 3;

  private static final long FAILURE_INTERVAL = Duration.ofSeconds(20).toNanos();

  private long balance = MAX_SAVED_HEDGES * READS_PER_HEDGE;
  private long failuresExpireAt;

  HedgeBudget(long now) {
    this.failuresExpireAt = now;
  }

  void onAnswered() {
    balance = Math.min(balance + 1, MAX_SAVED_HEDGES * READS_PER_HEDGE);
  }

  /** Charges for a hedge, unless the debt is as high as the savings can be. */
  void onFailover() {
    if (balance > -MAX_SAVED_HEDGES * READS_PER_HEDGE) {
      balance -= READS_PER_HEDGE;
    }
  }

  void onDoubleFailure(long now) {
    long remaining = Math.max(0, failuresExpireAt - now) + FAILURE_INTERVAL;
    failuresExpireAt = now + Math.min(remaining, MAX_DOUBLE_FAILURES * FAILURE_INTERVAL);
  }

  /** Returns false while too many reads have failed on two replicas. */
  boolean mayRepeat(long now) {
    return failuresExpireAt - now <= (MAX_DOUBLE_FAILURES - 1) * FAILURE_INTERVAL;
  }

  /**
   * Pays for a hedge, if the limits allow one.
   *
   * @param overdraft for how many hedges the budget may go into debt, which later reads repay
   */
  boolean tryHedge(int overdraft, long now) {
    boolean isAllowed = mayRepeat(now) && balance >= (1L - overdraft) * READS_PER_HEDGE;
    if (isAllowed) {
      balance -= READS_PER_HEDGE;
    }
    return isAllowed;
  }
}
