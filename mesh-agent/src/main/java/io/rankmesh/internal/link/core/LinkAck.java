package io.rankmesh.internal.link.core;

import io.rankmesh.actor.UndeliverableReason;
import java.util.List;

/**
 * An acknowledgement, which reports the progress of a receiver.
 *
 * @param from unique id of the receiver's node
 * @param number increases with every ack of a receiver; {@value #NOT_ME} if the frame was meant for
 *     another node
 * @param time when the ack was sent, by the receiver's clock
 * @param accepted number of the last message accepted; all earlier messages are accepted, too
 * @param resend whether later messages must be retransmitted, because they were lost or arrived
 *     without a lease
 * @param sealed whether the receiver has sealed the epoch; it accepts no further message, and no
 *     waiting message will begin
 * @param echoRequested whether the sender should send an echo soon
 * @param rejects accepted messages that cannot be delivered, and the reasons
 * @param progress the number of messages begun, by destination
 */
public record LinkAck(
    long from,
    long epoch,
    long number,
    long time,
    long accepted,
    boolean resend,
    boolean sealed,
    boolean echoRequested,
    List<Reject> rejects,
    List<Progress> progress) {
  /** Number of an ack to a frame that was meant for another node, which has exited. */
  static final long NOT_ME = 0;

  /**
   * Value of {@code accepted} after the receiver's state was lost. It is less than any regular
   * value.
   */
  static final long NOTHING = -1;

  /** A message that cannot be delivered. */
  public record Reject(long number, UndeliverableReason reason) {}

  /**
   * The number of messages to a destination that have begun since its number was first used.
   *
   * @param ended whether the destination is gone, so that no other message to it will begin
   */
  public record Progress(int destination, long begun, boolean ended) {}
}
