package io.rankmesh.internal.messaging.shedding;

/**
 * A period in which the asks of one {@link Tier} have been late. It decides which share of them is
 * admitted. Not thread-safe.
 *
 * <p>The share follows a proportional-integral controller, as in PIE (RFC 8033), which aims at a
 * wait halfway between {@link AskQueue#MIN_WAIT} and being late.
 *
 * <p>That wait is also reached if callers keep a fixed number of asks open, although none of these
 * would be late. Nothing tells them from a slight overload, so the member tries it: when its queue
 * has fitted for a while, it admits all asks, and sees whether the queue grows.
 */
final class Overload {
  /**
   * How strongly the share reacts to the queue. With more, shards disagree whenever their queues
   * differ by chance. With less, they take longer to follow a change of the load.
   */
  private static final double GAIN = 0.2;

  /** The most that the length of the queue adds to the level, or takes from it. */
  private static final double MAX_CORRECTION = 1.5;

  /** This level admits one ask in 55. A higher one would take too long to fall again. */
  private static final double MAX_LEVEL = 4;

  // These are in timeouts.
  private static final double FIT_BEFORE_TRIAL = 1.5;
  private static final double TRIAL_LENGTH = 10;
  private static final double MAX_TRIAL_DELAY = 30;
  private static final double SEVERE_OVERFLOW = 2;

  private enum State {
    /** Asks are late, but perhaps only after a burst or a pause. No other ask is skipped yet. */
    SUSPECTED,
    SHEDDING,
    TRIAL
  }

  private State state = State.SUSPECTED;
  private long stateSince;
  private long updatedAt;
  private long fittedAt;
  private long overflowedAt;

  /** When the overload has begun, or was last severe. */
  private long slightSince;

  private long nextTrialAt;

  /** The integral term: the negative logarithm of the share for a queue of the intended length. */
  private double level;

  Overload(long now) {
    stateSince = now;
    updatedAt = now;
    fittedAt = now;
    overflowedAt = now;
    slightSince = now;
    nextTrialAt = now;
  }

  boolean isOver(AskQueue queue, long now) {
    return switch (state) {
      case SUSPECTED -> queue.excess() < 0;
      case SHEDDING -> now - updatedAt > TRIAL_LENGTH * queue.timeout();
      case TRIAL -> now - stateSince > TRIAL_LENGTH * queue.timeout();
    };
  }

  /** Returns the share of the asks to admit, at the turn of one of them. */
  double share(AskQueue queue, boolean isLate, long now) {
    State next = next(queue, isLate, now);
    if (next != state) {
      state = next;
      stateSince = now;
    }
    double wanted = state == State.TRIAL ? 1 : control(queue, now);
    updatedAt = now;
    return state != State.SHEDDING || queue.excess() < 0
        ? 1
        : Math.min(wanted, queue.givesWay() ? queue.shareThatFits() : 1);
  }

  private State next(AskQueue queue, boolean isLate, long now) {
    long timeout = queue.timeout();
    if (queue.fits()) {
      fittedAt = now;
    } else if (now - fittedAt > SEVERE_OVERFLOW * timeout) {
      slightSince = now;
      nextTrialAt = now;
    }
    if (!queue.overflows()) {
      boolean isInVain = queue.excess() >= 0 && !queue.isSheddable();
      boolean isTrialDue =
          now - overflowedAt > FIT_BEFORE_TRIAL * timeout && (now - nextTrialAt >= 0 || isInVain);
      return state == State.SHEDDING && isTrialDue ? State.TRIAL : state;
    }
    overflowedAt = now;
    if (state == State.TRIAL) { // shards disagree after each failed one, so they get rarer
      nextTrialAt = now + (long) Math.min(2.0 * (now - slightSince), MAX_TRIAL_DELAY * timeout);
    }
    boolean isLasting = isLate && now - stateSince > AskQueue.MIN_WAIT * timeout;
    return state != State.SUSPECTED || isLasting || queue.givesWay() ? State.SHEDDING : state;
  }

  private double control(AskQueue queue, long now) {
    double error = Math.log((double) Math.max(queue.excess(), 0) / Math.max(queue.spare(), 1));
    double correction = Math.clamp(GAIN * error, -MAX_CORRECTION, MAX_CORRECTION);
    double timeouts = Math.min((now - updatedAt) / (double) queue.timeout(), 1);
    level = Math.clamp(level + correction * timeouts, 0, MAX_LEVEL);
    return Math.min(Math.exp(-level - correction), 1);
  }
}
