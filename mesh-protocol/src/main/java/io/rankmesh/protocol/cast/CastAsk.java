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
 * @param slot index of the message's record component that holds the reply reference. Each member
 *     receives its own reference there. With {@link #OWN_REPLY_REFS}, the messages already contain
 *     reply references, and only failures are reported.
 * @param timeout how long to wait for replies; positive and at most {@link Timeouts#LONGEST}
 * @param reducer a serialized {@link io.rankmesh.actor.Reducer} when nodes combine the replies on
 *     the way to the sender
 * @param replyTo receives the replies in several parts
 * @param parent the node that forwarded the ask and combines the replies of its subtree; empty if
 *     the replies are sent to {@code replyTo} directly
 * @param caller the actor that asked; empty if the caller is not an actor on a proc
 */
public record CastAsk(
    int slot,
    Duration timeout,
    Optional<Payload> reducer,
    ActorRef<CastReply> replyTo,
    Optional<ActorRef<BranchMessage>> parent,
    Optional<ActorId> caller) {
  /** The messages already contain reply references. */
  public static final int OWN_REPLY_REFS = -1;

  public CastAsk {
    if (slot < OWN_REPLY_REFS) {
      throw new IllegalArgumentException("a slot is an index or -1, was " + slot);
    }
    Timeouts.checkPositive(timeout);
  }

  /** Returns the ask that a node forwards. The node receives the replies that it combines. */
  public CastAsk forwardedBy(ActorRef<BranchMessage> node) {
    return reducer.isEmpty()
        ? this
        : new CastAsk(slot, timeout, reducer, replyTo, Optional.of(node), caller);
  }
}
