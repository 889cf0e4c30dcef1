package io.rankmesh.internal.messaging.shedding;

import java.util.Collection;

/**
 * The queue of a member, as it concerns the ask whose turn has come. It leaves out the asks that
 * give way to that one.
 *
 * @param waited how long that ask has waited
 * @param duration how long it will take at least
 * @param work how long the waiting asks would take, if none were skipped
 * @param leftOut how long the asks that give way would take
 * @param ownWork the part of the work that is of the ask's own tier
 * @param sheddable the part that has a timeout like the ask's
 * @param timeout that of the ask, or of one that precedes it, if that is shorter
 * @param budget for how long the least patient of these can wait. It is less than the timeout if
 *     sessions come back with further asks, which wait again.
 * @param usualBudget the same for an average ask of this priority. It decides whether to skip at
 *     all, so that a few sessions don't cost many asks that are in time.
 * @param givesWay whether there have lately been asks that precede this one
 */
record AskQueue(
    long waited,
    long duration,
    long work,
    long leftOut,
    long ownWork,
    long sheddable,
    long timeout,
    long budget,
    long usualBudget,
    boolean givesWay) {

  /** A wait below this share of the timeout costs no ask. */
  static final double MIN_WAIT = 0.25;

  /** The most asks of one session for which the queue is kept short enough. */
  static final int MAX_PHASES = 4;

  /** Skipping does not help if less than this share of the work can be skipped. */
  private static final double MIN_SHEDDABLE = 0.1;

  /** The share of the time of a higher priority for which a lower one may fill the queue. */
  private static final double MAX_FILL = 0.8;

  static AskQueue of(AskKind own, long waited, Collection<AskKind> kinds, long now) {
    long work = 0;
    long leftOut = 0;
    long ownWork = 0;
    long sheddable = 0;
    long timeout = own.timeout;
    long budget = own.timeout;
    long usualBudget = own.timeout;
    boolean givesWay = false;
    for (AskKind kind : kinds) {
      kind.forgetOld(now);
      long its = kind.waiting.get() * kind.costs.trimmedMean();
      if (own.tier.precedes(kind.tier)) {
        leftOut += its;
        continue;
      }
      boolean isOwn = kind.tier.equals(own.tier);
      work += its;
      ownWork += isOwn ? its : 0;
      sheddable += kind.tier.timeoutClass() == own.tier.timeoutClass() ? its : 0;
      if (kind.isActive(own.timeout, now) && (isOwn || kind.tier.precedes(own.tier))) {
        timeout = Math.min(timeout, kind.timeout);
        budget = Math.min(budget, budgetOf(kind, own.tier, kind.ages.max()));
        usualBudget = Math.min(usualBudget, budgetOf(kind, own.tier, kind.ages.trimmedMean()));
        givesWay |= !isOwn;
      }
    }
    return new AskQueue(
        waited,
        own.durations.min(),
        work,
        leftOut,
        ownWork,
        sheddable,
        timeout,
        budget,
        usualBudget,
        givesWay);
  }

  /**
   * A session may have used its time for other things than waiting, so it can claim only a part.
   */
  private static long budgetOf(AskKind kind, Tier own, long age) {
    long part =
        kind.timeout / Math.clamp(kind.phases.max(), kind.tier.hasBegun() ? 2 : 1, MAX_PHASES);
    return kind.tier.priority() == own.priority()
        ? Math.max(part, kind.timeout - age)
        : (long) (MAX_FILL * part);
  }

  /** Returns by how much a session waits longer than {@link #MIN_WAIT} in all its phases. */
  long excess() {
    return Math.min(waited + timeout - budget, MAX_PHASES * waited) - (long) (MIN_WAIT * timeout);
  }

  /** Returns for how much longer the asks could wait. */
  long spare() {
    return budget - waited - duration;
  }

  /**
   * Returns how long an ask would wait if none were skipped. The estimated work omits casts, so the
   * measured wait is a lower bound.
   */
  private long fullWait() {
    return Math.max(work, waited - leftOut);
  }

  /** Returns whether skipping asks like this one shortens the queue noticeably. */
  boolean isSheddable() {
    return sheddable > MIN_SHEDDABLE * fullWait();
  }

  /** Returns whether the asks would be in time if none were skipped. */
  boolean fits() {
    return fullWait() + duration <= usualBudget;
  }

  /** Returns whether asks would be late unless some like this one are skipped. */
  boolean overflows() {
    return isSheddable() && !fits();
  }

  /** Returns the share of the tier's asks that leaves enough time for those that precede them. */
  double shareThatFits() {
    double room = usualBudget - duration - (work - ownWork);
    return room <= 0 || waited + duration >= usualBudget ? 0 : Math.min(room / ownWork, 1);
  }
}
