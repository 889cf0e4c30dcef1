package io.rankmesh.internal.link.core;

import io.rankmesh.actor.FailureCause;
import java.util.List;
import java.util.Optional;

/**
 * An acknowledgement, which reports the progress of a receiver.
 *
 * @param from unique id of the receiver's node
 * @param number increases with every ack of a receiver; {@value #NOT_ME} if the frame was meant for
 *     another node
 * @param time when the ack was sent, by the receiver's clock
 * @param accepted number of the last frame accepted; all earlier frames are accepted, too
 * @param lostIn the {@linkplain Frame#round round} in which the next frame was lost; 0 if the
 *     receiver has seen no gap
 * @param echoState the state of the receiver's latest echo
 * @param credit total size of the messages that may be sent before their handling starts, in bytes
 * @param grants the announced messages whose fragments may be sent
 * @param rejects accepted messages that cannot be delivered, and the reasons
 * @param progress the number of messages whose handling has started, by destination
 * @param exit present in the final ack of a node that exits: the reason for all messages without an
 *     outcome, and for later ones. The node handles none of them.
 */
public record LinkAck(
    long from,
    long epoch,
    long number,
    long time,
    long accepted,
    long lostIn,
    EchoState echoState,
    long credit,
    List<Long> grants,
    List<Reject> rejects,
    List<Progress> progress,
    Optional<FailureCause> exit) {
  /** Number of an ack to a frame that was meant for another node, which has exited. */
  static final long NOT_ME = 0;

  /**
   * Value of {@code accepted} after the receiver's state was lost. It is less than any regular
   * value.
   */
  static final long NOTHING = -1;

  /** The state of a receiver's latest echo. */
  public enum EchoState {
    /** Handling may begin. */
    VALID,
    /** Handling may begin, and the sender should send an echo soon. */
    DUE,
    /** Messages are held until the sender sends an echo. */
    EXPIRED,
    /**
     * The epoch has ended. No further frame is accepted, and no waiting message will be handled.
     */
    SEALED
  }

  /** A message that cannot be delivered, identified by its destination and its number. */
  public record Reject(int destination, long number, FailureCause reason) {}

  /**
   * The number of messages to a destination whose handling has started, since the destination got
   * its number.
   *
   * @param begun includes the messages that were dropped by earlier ports of the same name
   * @param dropped the number of messages after those, which will not be handled because their port
   *     has closed
   * @param reason why the port has closed
   */
  public record Progress(
      int destination, long begun, long dropped, Optional<FailureCause> reason) {}

  /** Returns a copy with other rejects and another progress. */
  public LinkAck with(List<Reject> rejects, List<Progress> progress) {
    return new LinkAck(
        from, epoch, number, time, accepted, lostIn, echoState, credit, grants, rejects, progress,
        exit);
  }

  /** Returns the reply to a frame that was meant for a previous node at this address. */
  public static LinkAck notMe(long self, Frame frame, long now) {
    return withoutState(self, frame, NOT_ME, now, 0);
  }

  /** Returns the reply to a frame of an epoch whose receiver has lost its state. */
  public static LinkAck forgotten(long self, Frame frame, long now) {
    return withoutState(self, frame, now, now, NOTHING);
  }

  private static LinkAck withoutState(
      long self, Frame frame, long number, long now, long accepted) {
    EchoState echoState = EchoState.EXPIRED;
    return new LinkAck(
        self,
        frame.epoch(),
        number,
        now,
        accepted,
        0,
        echoState,
        0,
        List.of(),
        List.of(),
        List.of(),
        Optional.empty());
  }
}
