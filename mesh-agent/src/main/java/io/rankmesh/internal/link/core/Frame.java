package io.rankmesh.internal.link.core;

import java.util.List;

/**
 * A batch of messages and fragments, and an echo of the latest ack.
 *
 * @param from unique id of the sender's node
 * @param to unique id of the receiver's node, or 0 while the sender does not know it
 * @param echo time of the latest {@link LinkAck} received, by the receiver's clock; {@link
 *     #NO_ECHO} if the sender does not want further messages to be delivered
 * @param ackNumber number of that ack
 * @param number counts the frames with chunks in this epoch, from 1; in a frame without chunks, the
 *     number of the next one
 * @param round counts the retransmissions in this epoch, from 1
 * @param ackRequested whether the receiver should send an ack immediately
 */
public record Frame(
    long from,
    long to,
    long epoch,
    long echo,
    long ackNumber,
    long number,
    long round,
    boolean ackRequested,
    List<Chunk> chunks) {
  /** The echo of a frame that does not renew the lease. */
  public static final long NO_ECHO = Long.MIN_VALUE;

  private static final long ALL_ACKS = Long.MAX_VALUE;

  /** Returns the frame with which a sender says that it needs no further ack, like TCP's FIN. */
  static Frame fin(long from, long to, long epoch) {
    return new Frame(from, to, epoch, NO_ECHO, ALL_ACKS, 1, 1, false, List.of());
  }

  /** Returns true if the sender exits, or has received the final ack. */
  public boolean isFin() {
    return ackNumber == ALL_ACKS;
  }
}
