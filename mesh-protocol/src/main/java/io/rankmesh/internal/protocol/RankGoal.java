package io.rankmesh.internal.protocol;

import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The desired state of a rank that must restart. It exists until the new start has joined.
 *
 * @param minStart a start with a lower number is outdated
 * @param hostRank the host that is reserved for the next start, if the rank has to move
 * @param isHandedOver whether the previous start has exited after a planned stop
 */
public record RankGoal(
    long minStart, Cause cause, Optional<Integer> hostRank, boolean isHandedOver) {
  /** Why a rank restarts. If there are several causes, the last one in this order counts. */
  public enum Cause {
    RESTART,
    MOVE,
    /** This rank, or one with which it restarts jointly, was lost. The others are planned. */
    RECOVERY
  }

  public RankGoal(long minStart, Cause cause) {
    this(minStart, cause, Optional.empty(), false);
  }

  public boolean isPlanned() {
    return cause != Cause.RECOVERY;
  }

  /** Returns the goal that one restart reaches together with this one. */
  public RankGoal raisedTo(long start, Cause other) {
    Cause both = Collections.max(List.of(cause, other));
    return new RankGoal(
        Math.max(minStart, start), both, hostRank, isHandedOver && both != Cause.RECOVERY);
  }

  public RankGoal withCause(Cause other) {
    return new RankGoal(minStart, other, hostRank, isHandedOver);
  }

  public RankGoal withHostRank(Optional<Integer> other) {
    return new RankGoal(minStart, cause, other, isHandedOver);
  }

  /** Returns the goal after the planned stop of the previous start. */
  public RankGoal handedOver() {
    return new RankGoal(minStart, cause, hostRank, true);
  }
}
