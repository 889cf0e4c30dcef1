package io.rankmesh.protocol.system;

import io.rankmesh.admin.ProcHealth;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The desired state of a rank that must restart. It exists until the new start has joined.
 *
 * @param minStart a start with a lower number is outdated
 * @param hostRank the host that is reserved for the next start, if the rank has to move
 * @param handedOver what the previous start has left for the next one, after a planned stop
 */
public record RankGoal(
    long minStart,
    Cause cause,
    Optional<Integer> hostRank,
    Optional<ProcHealth.Restarting> handedOver) {
  /** Why a rank restarts. If there are several causes, the last one in this order counts. */
  public enum Cause {
    RESTART,
    MOVE,
    /** This rank, or one with which it restarts jointly, was lost. The others are planned. */
    RECOVERY
  }

  public RankGoal(long minStart, Cause cause) {
    this(minStart, cause, Optional.empty(), Optional.empty());
  }

  public boolean isPlanned() {
    return cause != Cause.RECOVERY;
  }

  /** Returns the goal that one restart reaches together with this one. */
  public RankGoal raisedTo(long start, Cause other) {
    Cause both = Collections.max(List.of(cause, other));
    return new RankGoal(
        Math.max(minStart, start),
        both,
        hostRank,
        handedOver.filter(its -> both != Cause.RECOVERY));
  }

  public RankGoal withCause(Cause other) {
    return new RankGoal(minStart, other, hostRank, handedOver);
  }

  public RankGoal withHostRank(Optional<Integer> other) {
    return new RankGoal(minStart, cause, other, handedOver);
  }

  public RankGoal withHandedOver(Optional<ProcHealth.Restarting> other) {
    return new RankGoal(minStart, cause, hostRank, other);
  }
}
