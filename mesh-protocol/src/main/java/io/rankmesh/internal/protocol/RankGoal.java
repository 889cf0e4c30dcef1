package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The desired state of a rank that must restart. It exists until the new incarnation has joined.
 *
 * @param minIncarnation incarnations with lower numbers are outdated
 * @param hostRank the host that is reserved for the next incarnation, if the rank has to move
 * @param isHandedOver whether the previous incarnation has exited after a planned stop
 */
@JsonTypeName("rank-goal")
public record RankGoal(
    long minIncarnation, Cause cause, Optional<Integer> hostRank, boolean isHandedOver) {
  /** Why a rank restarts. If there are several causes, the last one in this order counts. */
  @JsonTypeName("rank-goal.cause")
  public enum Cause {
    RESTART,
    MOVE,
    /**
     * This rank, or one with which it restarts jointly, was lost. All other causes are planned
     * restarts.
     */
    RECOVERY
  }

  public RankGoal(long minIncarnation, Cause cause) {
    this(minIncarnation, cause, Optional.empty(), false);
  }

  public boolean isPlanned() {
    return cause != Cause.RECOVERY;
  }

  /** Merges another restart into this goal, so that the rank restarts only once. */
  public RankGoal raisedTo(long incarnation, Cause other) {
    Cause both = Collections.max(List.of(cause, other));
    return new RankGoal(
        Math.max(minIncarnation, incarnation),
        both,
        hostRank,
        isHandedOver && both != Cause.RECOVERY);
  }

  public RankGoal withCause(Cause other) {
    return new RankGoal(minIncarnation, other, hostRank, isHandedOver);
  }

  public RankGoal withHostRank(Optional<Integer> other) {
    return new RankGoal(minIncarnation, cause, other, isHandedOver);
  }

  /** Returns the goal after the planned stop of the previous incarnation. */
  public RankGoal handedOver() {
    return new RankGoal(minIncarnation, cause, hostRank, true);
  }
}
