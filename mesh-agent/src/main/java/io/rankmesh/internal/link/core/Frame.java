package io.rankmesh.internal.link.core;

import java.util.List;

/**
 * The unit that a link sends: a batch of chunks, and an echo of the latest ack. The receiver begins
 * to handle messages only while an echo is valid.
 *
 * @param from unique id of the sender's node
 * @param to unique id of the receiver's node, or 0 while the sender does not know it
 * @param echo time of the latest {@link LinkAck} received, by the receiver's clock; {@link
 *     #NO_ECHO} if the sender does not want further messages to be delivered
 * @param clockOffset a lower bound of the receiver's clock minus the sender's, in nanoseconds;
 *     valid only with an echo
 * @param ackNumber number of the echoed ack
 * @param number sequence number in this epoch, from 1. A frame without chunks takes no number, and
 *     carries that of the next frame.
 * @param round transmission round in this epoch; starts at 1, and increases with each
 *     retransmission
 * @param ackRequested whether the receiver should send an ack immediately
 */
public record Frame(
    long from,
    long to,
    long epoch,
    long echo,
    long clockOffset,
    long ackNumber,
    long number,
    long round,
    boolean ackRequested,
    List<Chunk> chunks) {
  /** The echo of a frame that echoes no ack. */
  public static final long NO_ECHO = Long.MIN_VALUE;

  private static final long ALL_ACKS = Long.MAX_VALUE;

  /** Returns a FIN, which tells the receiver that the sender needs no further ack. */
  static Frame fin(long from, long to, long epoch) {
    return new Frame(from, to, epoch, NO_ECHO, 0, ALL_ACKS, 1, 1, false, List.of());
  }

  /** Returns true if this frame is a FIN: the sender exits, or has received the final ack. */
  public boolean isFin() {
    return ackNumber == ALL_ACKS;
  }
}
