package io.rankmesh.internal.view;

import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldSnapshot;
import java.util.HashMap;
import java.util.Map;

/** The state of a rank as one word and one symbol, so that many ranks fit on a screen. */
public enum RankCondition {
  /** Its process has failed, or its host is gone. */
  LOST("lost", "×"),
  /** Its process is unresponsive. */
  UNREACHABLE("unreachable", "?"),
  /** It is alive, but one of its actors has failed. */
  ACTOR_FAILED("with failed actors", "!"),
  /** It has not joined, its member is loading, or it was stopped on request. */
  PENDING("starting", "▲"),
  ALIVE("alive", "■"),
  /** It ran until its world was stopped. */
  STOPPED("stopped", "□"),
  /** Its program has exited with code 0. */
  COMPLETED("completed", "✓");

  private final String word;
  private final String symbol;

  RankCondition(String word, String symbol) {
    this.word = word;
    this.symbol = symbol;
  }

  /** Returns the state of a rank that has joined. */
  public static RankCondition of(ProcInfo proc) {
    RankCondition state = of(proc.health());
    if (state == ALIVE && proc.isLoading()) {
      return PENDING;
    }
    return (state == ALIVE || state == STOPPED) && proc.failure().isPresent()
        ? ACTOR_FAILED
        : state;
  }

  /**
   * Returns the state of ranks that have not joined. After a takeover, these include ranks that had
   * ended.
   */
  static RankCondition of(PendingRanks ranks) {
    return ranks.end().map(RankCondition::of).orElse(PENDING);
  }

  static RankCondition of(ProcHealth health) {
    if (health instanceof ProcHealth.Alive) {
      return ALIVE;
    }
    if (health instanceof ProcHealth.Stopped) {
      return STOPPED;
    }
    if (health instanceof ProcHealth.Completed) {
      return COMPLETED;
    }
    if (health.isStoppedOnRequest()) {
      return PENDING;
    }
    return health instanceof ProcHealth.Exited || health instanceof ProcHealth.Expired
        ? LOST
        : UNREACHABLE;
  }

  boolean isHealthy() {
    return this == ALIVE || this == STOPPED || this == COMPLETED;
  }

  boolean hasEnded() {
    return this == LOST || this == STOPPED || this == COMPLETED;
  }

  String word() {
    return word;
  }

  String symbol() {
    return symbol;
  }

  /** Returns the state of each rank that has joined or ended. */
  static Map<Integer, RankCondition> byRank(WorldSnapshot world) {
    Map<Integer, RankCondition> states = new HashMap<>();
    world.procs().forEach(proc -> states.put(proc.proc().rank().value(), of(proc)));
    for (PendingRanks ranks : world.pending()) {
      for (int i = 0; ranks.end().isPresent() && i < ranks.count(); i++) {
        states.put(ranks.first().rank().value() + i, of(ranks));
      }
    }
    return states;
  }
}
