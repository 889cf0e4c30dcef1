package io.rankmesh.protocol.cast;

import akka.actor.typed.ActorRef;
import io.rankmesh.actor.MeshSerializable;

/**
 * Messages between the nodes of a cast tree, which combine the replies to an ask on the way to its
 * caller. They travel over the link. A node ignores them once it has closed the ask.
 */
public sealed interface BranchMessage extends MeshSerializable {
  /**
   * Combined replies from a node's subtree. Sent to the node that forwarded the ask, which combines
   * them with its own and replies with {@link Confirmed}. If the link returns this message, or the
   * confirmation is late, the replies are sent to the caller directly.
   *
   * @param number identifies the message among those of its sender
   */
  record Replied(long number, CastReply.Replies replies, ActorRef<BranchMessage> replyTo)
      implements BranchMessage {}

  /**
   * A {@link Replied} is being transferred, so the node that forwarded the ask keeps it open.
   * Repeated while the transfer advances.
   */
  record Replying() implements BranchMessage {}

  /**
   * The replies with this number are being passed on, so their confirmation is not late yet.
   * Repeated while the transfer advances.
   */
  record Forwarding(long number) implements BranchMessage {}

  /**
   * The replies with this number have reached the caller. If this message is lost, they arrive
   * twice.
   */
  record Confirmed(long number) implements BranchMessage {}
}
