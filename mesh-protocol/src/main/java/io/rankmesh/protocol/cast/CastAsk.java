package io.rankmesh.protocol.cast;

import akka.actor.typed.ActorRef;
import io.rankmesh.protocol.Timeouts;
import io.rankmesh.protocol.routing.Payload;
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
 * @param idleTimeout how long the caller waits for any reply or progress; limited like {@code
 *     timeout}
 * @param reducer a serialized {@link io.rankmesh.actor.Reducer} when nodes combine the replies on
 *     the way to the sender
 * @param replyTo receives the replies in several parts
 * @param parent the node that forwarded the ask and combines the replies of its subtree; empty if
 *     the replies are sent to {@code replyTo} directly
 * @param caller the actor that asked; empty if the caller is not an actor on a proc
 */
public record CastAsk(
    String id,
    String lane,
    int slot,
    Duration timeout,
    Duration idleTimeout,
    Optional<Payload> reducer,
    ActorRef<CastReply> replyTo,
    Optional<ActorRef<BranchMessage>> parent,
    Optional<ActorId> caller) {
  /** Each message already contains its member's reply reference. */
  public static final int OWN_REPLY_REFS = -1;

  public CastAsk {
    if (slot < OWN_REPLY_REFS) {
      throw new IllegalArgumentException("a slot is an index or -1, was " + slot);
    }
    Timeouts.checkPositive(timeout);
    Timeouts.checkPositive(idleTimeout);
  }

  /** Returns the ask that a node forwards if it combines the replies of its subtree. */
  public CastAsk forwardedBy(ActorRef<BranchMessage> node) {
    return new CastAsk(
        id, lane, slot, timeout, idleTimeout, reducer, replyTo, Optional.of(node), caller);
  }
}
