package io.rankmesh;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.Optional;

/**
 * The failure of one member of an actor mesh.
 *
 * @param actor the failed actor; includes its world, proc and rank
 * @param proc the state of the proc, if its loss caused the failure; has the exit code or signal,
 *     and the tail of stderr
 * @param at time of the failure on its host's clock; if unknown, the time of the previous failure
 */
public record MemberFailure(
    ActorId actor, FailureCause cause, Optional<ProcHealth> proc, Instant at) {
  public WorldId world() {
    return actor.world();
  }

  /** Returns the rank of the member in its world. */
  public int rank() {
    return actor.owner().rank().value();
  }

  /** Describes the cause for people, with all that is known about the loss of a proc. */
  public String message() {
    return proc.map(health -> "proc " + actor.owner() + " " + health).orElseGet(cause::toString);
  }

  /** Converts this failure to a {@link RankFailure}, so that identical failures can be grouped. */
  RankFailure ofRank() {
    return proc.map(health -> RankFailure.ofProc(actor.owner(), health, at, "", 0))
        .orElseGet(() ->
            RankFailure.ofActor(actor, new StackTrace(message(), Optional.empty()), at, "", 0));
  }

  /** Returns text such as {@code train[3].trainer[0]: proc train[3] was killed by signal 9}. */
  @Override
  public String toString() {
    return actor + ": " + message();
  }
}
