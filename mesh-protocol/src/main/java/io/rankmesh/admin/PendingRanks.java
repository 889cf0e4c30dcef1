package io.rankmesh.admin;

import akka.annotation.ApiMayChange;
import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.ProcId;
import java.util.Optional;

/**
 * Consecutive ranks that have not joined the mesh yet and are in the same phase, such as {@code
 * waiting for a host}.
 *
 * @param first the lowest rank
 * @param count number of ranks, at least 1
 * @param activity the phase, as text
 * @param end how the ranks have ended, if they ended before joining, or before rejoining after a
 *     takeover of the control plane
 * @param lostIncarnation incarnation number of their newest lost incarnation, or 0
 * @param endedIncarnation number of their newest incarnation if it has ended, as planned or not;
 *     otherwise 0
 */
@ApiMayChange
@JsonTypeName("pending-ranks")
public record PendingRanks(
    ProcId first,
    int count,
    String activity,
    Optional<ProcHealth> end,
    long lostIncarnation,
    long endedIncarnation) {
  /** Creates an entry for pending ranks without an ended or lost incarnation. */
  public PendingRanks(ProcId first, int count, String activity) {
    this(first, count, activity, Optional.empty(), 0, 0);
  }

  public PendingRanks {
    if (count < 1) {
      throw new IllegalArgumentException("count at " + first + " must be >= 1, was " + count);
    }
  }

  /**
   * Returns a copy that describes another range of ranks of the same world.
   *
   * @hidden
   */
  @InternalApi
  public PendingRanks at(int firstRank, int otherCount) {
    return new PendingRanks(
        first.world().proc(firstRank),
        otherCount,
        activity,
        end,
        lostIncarnation,
        endedIncarnation);
  }

  /** Returns the highest rank. */
  public ProcId last() {
    return first.world().proc(first.rank().value() + count - 1);
  }

  /**
   * Returns text such as {@code train[3]: waiting for a host} or {@code train[3] to train[7]: ...}.
   */
  @Override
  public String toString() {
    return (count == 1 ? first.toString() : first + " to " + last()) + ": " + activity;
  }
}
