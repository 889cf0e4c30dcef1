package io.rankmesh.protocol.cast;

import akka.actor.typed.ActorRef;
import io.rankmesh.actor.MeshSerializable;

/**
 * Messages between the nodes of a cast tree, which combine the answers to a question on the way to
 * its sender.
 */
public sealed interface BranchMessage extends MeshSerializable {
  /**
   * Combined answers of a node and of the nodes behind it. Sent to the node that forwarded the
   * question, which combines them with its own and replies with {@link Confirmed}. Without a reply
   * in time, the answers are sent to the sender of the question as {@link CastReply.Resent}.
   *
   * @param number identifies the message among those of its sender
   */
  record Replied(
      CastId cast, long number, CastReply.Combined replies, ActorRef<BranchMessage> replyTo)
      implements BranchMessage {}

  /**
   * The answers with this number have reached the sender of the question. Not sent again: if this
   * message is lost, the answers arrive twice.
   */
  record Confirmed(CastId cast, long number) implements BranchMessage {}
}
