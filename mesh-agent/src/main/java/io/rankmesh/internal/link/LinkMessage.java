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
  record FrameMessage(Frame frame, String ackTo)
      implements LinkMessage, LinkEndpoint.Command, LinkEndpoint.LinkReceiver.Command {}

  /**
   * An ack for the sender.
   *
   * @param frameTo reference of the actor that receives the frames; empty if the sender knows it
   */
  record AckMessage(LinkAck ack, String frameTo) implements LinkMessage, Link.LinkSender.Command {}
}
