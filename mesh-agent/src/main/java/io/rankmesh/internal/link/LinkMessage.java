package io.rankmesh.internal.link;

import io.rankmesh.internal.link.core.Frame;
import io.rankmesh.internal.link.core.LinkAck;

/** A message between the two ends of a link, serialized by {@link LinkSerializer}. */
sealed interface LinkMessage {
  /**
   * A frame for the receiver.
   *
   * @param ackTo reference of the actor that receives the acks; empty if the receiver knows it
   */
  record FrameMessage(Frame frame, String ackTo) implements LinkMessage, LinkEndpoint.Command {}

  /** An ack for the sender. */
  record AckMessage(LinkAck ack) implements LinkMessage, Link.LinkSender.Command {}
}
