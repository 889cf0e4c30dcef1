package io.rankmesh;

import io.rankmesh.topology.ActorId;
import java.util.Optional;

/**
 * The restart of a member of an actor mesh. The new member has the same name, but none of its
 * predecessor's state.
 *
 * @param actor the new actor; includes its world, proc and rank
 * @param failure the failure that caused the restart; empty if a restart, move or drain was
 *     requested
 * @param restarts how often the member itself has failed within the window of {@link Restarts}
 */
public record MemberReplacement(ActorId actor, Optional<MemberFailure> failure, int restarts) {
  /** Returns the rank of the member in its world. */
  public int rank() {
    return actor.owner().rank().value();
  }

  /**
   * Returns text such as {@code train[3].trainer[0] was restarted: proc train[3] was killed by
   * signal 9}.
   */
  @Override
  public String toString() {
    return actor
        + " was restarted"
        + failure.map(why -> ": " + why.message()).orElse(" on request");
  }
}
