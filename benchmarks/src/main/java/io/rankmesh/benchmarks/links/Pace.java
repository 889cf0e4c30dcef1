package io.rankmesh.benchmarks.links;

import java.util.concurrent.TimeUnit;
import org.HdrHistogram.AtomicHistogram;

/**
 * A schedule that sends messages at a constant rate, and the measured round trips. A round trip
 * starts at the scheduled time, even if the message is sent later.
 *
 * @param startNanos start time as returned by {@link System#nanoTime}
 * @param intervalNanos interval between two messages of a sender. The senders are evenly offset
 * @param roundTrips histogram of the round trips in nanoseconds
 */
record Pace(long startNanos, long intervalNanos, int senders, AtomicHistogram roundTrips) {
  private static final long LONGEST_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final int DIGITS = 3;

  static Pace startingNow(long intervalNanos, int senders) {
    return new Pace(
        System.nanoTime(), intervalNanos, senders, new AtomicHistogram(LONGEST_NANOS, DIGITS));
  }

  /** Returns the number of messages that a sender should have sent by a point in time. */
  long dueBy(long nanos, int sender) {
    long since = nanos - intended(sender, 0);
    return since < 0 ? 0 : since / intervalNanos + 1;
  }

  void replied(int sender, long number) {
    roundTrips.recordValue(Math.min(LONGEST_NANOS, System.nanoTime() - intended(sender, number)));
  }

  private long intended(int sender, long number) {
    return startNanos + sender * intervalNanos / senders + number * intervalNanos;
  }
}
