package io.rankmesh.protocol.cast;

import akka.actor.typed.ActorRef;
import io.rankmesh.protocol.Timeouts;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.util.Optional;

/**
 * Describes the replies that the sender of a cast expects from its recipients.
 *
 * @param id identifies the ask in the whole mesh; valid as the name of an actor
 * @param lane the lane of the link in which the request and its replies travel
 * @param slot index of the message's record component that holds the reply reference. Each member
 *     receives its own reference there. With {@link #OWN_REPLY_REFS}, each message already contains
 *     that reference.
 * @param timeout how long to wait for a reply after the request has arrived; positive and at most
 *     {@link Timeouts#LONGEST}
 * @param isLongRunning whether the ask waits for a whole job or task, so that a planned stop does
 *     not wait for its reply
 * @param replyTo receives the replies in several parts
 * @param caller the actor that asked; empty if the caller is not an actor on a proc
 */
public record CastAsk(
    String id,
    String lane,
    int slot,
    Duration timeout,
    boolean isLongRunning,
    ActorRef<Replies> replyTo,
    Optional<ActorId> caller) {
  /** Each message already contains its member's reply reference. */
  public static final int OWN_REPLY_REFS = -1;

  public CastAsk {
    if (slot < OWN_REPLY_REFS) {
      throw new IllegalArgumentException("a slot is an index or -1, was " + slot);
    }
    Timeouts.checkPositive(timeout);
  }
}
