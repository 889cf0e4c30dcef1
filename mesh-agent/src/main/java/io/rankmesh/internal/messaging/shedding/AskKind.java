package io.rankmesh.internal.messaging.shedding;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * The asks to a member that have the same message class and tier, with what has lately been
 * measured of them. Only {@link #onLeft} is thread-safe.
 */
public final class AskKind {
  /**
   * The lifetime of a measurement, in timeouts. It must expire, because a skipped ask is not
   * measured.
   */
  static final int MEMORY = 2;

  private static final int MEMORY_OF_PHASES = 30;

  final Object type;
  final Tier tier;
  final AtomicInteger waiting = new AtomicInteger();

  /** From the turn of an ask to its reply. */
  final Samples durations = new Samples(16);

  /**
   * For how long an ask has kept the next one waiting. With a pool, that is less. All priorities
   * share them, because a low one may have no ask admitted.
   */
  final Samples costs;

  /**
   * How much of its timeout the session of an ask needs for its other asks. All asks of this
   * priority and timeout share them.
   */
  final Samples ages;

  /**
   * How many asks the sessions of this priority and timeout have taken so far. A rare session needs
   * that from its first ask, so these samples last longer.
   */
  final Samples phases;

  /** These are of the latest ask. */
  long timeout;

  private long turnAt;
  private boolean hasHadTurn;

  AskKind(Object type, Tier tier, long timeout, Samples costs, Samples ages, Samples phases) {
    this.ages = ages;
    this.phases = phases;
    this.costs = costs;
    this.type = type;
    this.tier = tier;
    this.timeout = timeout;
  }

  /** Records that one of these asks has left the queue, whether or not it has had its turn. */
  public void onLeft() {
    waiting.decrementAndGet();
  }

  void onTurn(LoadShedder.Turn turn, long now) {
    timeout = turn.timeout();
    turnAt = now;
    hasHadTurn = true;
    if (turn.age() + turn.reserve() > 0 || !ages.isEmpty()) {
      ages.add(turn.age() + turn.reserve(), now);
    }
    long asks = turn.phase() + (turn.reserve() > 0 ? 2L : 1L);
    if (asks > 1) {
      phases.add(asks, now);
    }
  }

  /** Returns whether such asks concern one with this timeout. */
  boolean isActive(long otherTimeout, long now) {
    return waiting.get() > 0
        || (hasHadTurn && now - turnAt <= MEMORY * Math.min(timeout, otherTimeout));
  }

  void forgetOld(long now) {
    long before = now - MEMORY * timeout;
    durations.forgetBefore(before);
    costs.forgetBefore(now - timeout); // sooner, because they keep an overload going
    ages.forgetBefore(before);
    phases.forgetBefore(now - MEMORY_OF_PHASES * timeout);
  }
}
