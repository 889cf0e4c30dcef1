package io.rankmesh.protocol.cast;

import akka.actor.typed.ActorRef;
import io.rankmesh.actor.MeshSerializable;

/**
 * Messages between the nodes of a cast tree, which combine the replies to an ask on the way to its
 * sender.
 */
public sealed interface BranchMessage extends MeshSerializable {
  /**
   * Combined replies from a node's subtree. Sent to the node that forwarded the ask, which combines
   * them with its own and replies with {@link Confirmed}. Without a timely confirmation, the
   * replies are sent to the sender of the ask as {@link CastReply.Resent}.
   *
   * @param number identifies the message among those of its sender
   */
  record Replied(
      CastId cast, long number, CastReply.Combined replies, ActorRef<BranchMessage> replyTo)
      implements BranchMessage {}

  /**
   * The replies with this number have reached the sender of the ask. Not retransmitted: if this
   * message is lost, the replies arrive twice.
   */
  record Confirmed(CastId cast, long number) implements BranchMessage {}
}
