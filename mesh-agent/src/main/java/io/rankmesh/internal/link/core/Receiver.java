package io.rankmesh.internal.link.core;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.link.core.DeliveryCounter.DeliveryCounters;
import io.rankmesh.internal.link.core.InboundPort.Finder;
import io.rankmesh.internal.link.core.LinkAck.EchoState;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The receiving side of a link. Accepts each frame of an epoch once and in order, delivers its
 * messages, and acknowledges progress to the sender.
 *
 * <p>A receiver that is not {@link #isBusy busy} may be discarded two echo TTLs after the last
 * frame or ack.
 *
 * <p>Times are values of {@link System#nanoTime}, also in calls to an {@link DeliveryCounter}. Not
 * thread-safe.
 */
public final class Receiver {
  private final Node node;
  private final LinkSettings limits;
  private final Runnable wake;

  private long epoch;
  private long accepted;
  private long lostIn;
  private ReceivedEcho echo;
  private DeliveryCounters inboxes;
  private Rejects rejects;
  private ReceiveBuffer buffer;
  private boolean sealed;
  private Optional<FailureCause> exit = Optional.empty();
  private boolean awaitsFin;
  private long frameAt;
  private long receivedBefore; // envelopes received in earlier epochs
  private long duplicates;

  private long ackNumber; // of the last ack
  private long ackNumberBefore; // of the last ack in an earlier epoch
  private long ackedAt;
  private boolean isAckDue;
  private int unacked; // chunks received since the last ack
  private long unackedSince;

  /**
   * What the receivers of a node share.
   *
   * @param uid unique id of the node
   * @param readers deserializes large messages
   */
  public record Node(
      long uid, LinkSettings limits, Finder ports, ReassemblyMemory memory, Executor readers) {}

  /**
   * Creates a receiver that has received nothing.
   *
   * @param wake called on any thread when {@link #poll} should be called without delay
   * @param now the current time. The ack numbers start from it, so that they exceed those of an
   *     earlier receiver
   */
  public Receiver(Node node, Runnable wake, long now) {
    this.node = node;
    this.limits = node.limits();
    this.wake = wake;
    this.ackNumber = now;
    this.ackedAt = now;
    this.frameAt = now;
    begin(0);
  }

  /**
   * Accepts a frame if it is next in order. {@link #poll} returns the reply.
   *
   * @throws RuntimeException if no valid sender produces such a frame; call {@link #close}
   */
  public void onFrame(Frame frame, long now) {
    if (frame.epoch() < epoch) {
      return;
    }
    frameAt = now;
    awaitsFin = exit.isPresent();
    if (frame.epoch() > epoch) {
      close();
      receivedBefore += buffer.envelopes();
      begin(frame.epoch());
    }
    isAckDue |= frame.ackRequested() || frame.ackNumber() <= ackNumberBefore;
    if (frame.to() == node.uid() && frame.echo() != Frame.NO_ECHO) {
      echo.setClockOffset(frame.clockOffset());
      echo.renew(frame.echo());
      rejects.confirmed(frame.ackNumber());
      inboxes.confirmed(frame.ackNumber());
    }
    sealIfRevoked();
    if (sealed) {
      isAckDue = true;
    } else if (frame.number() > accepted + 1) {
      isAckDue |= frame.round() > lostIn;
      lostIn = Math.max(lostIn, frame.round());
    } else if (frame.number() <= accepted) {
      duplicates += Chunk.envelopes(frame.chunks());
      isAckDue = true; // the sender has missed an ack
    } else if (!frame.chunks().isEmpty()) {
      accept(frame, now);
    }
  }

  private void begin(long newEpoch) {
    epoch = newEpoch;
    accepted = 0;
    lostIn = 0;
    sealed = exit.isPresent();
    echo = new ReceivedEcho(limits.echoTtl());
    rejects = new Rejects();
    inboxes = new DeliveryCounters(echo, rejects, wake);
    buffer = new ReceiveBuffer(node, inboxes, rejects, wake);
    ackNumberBefore = ackNumber;
    isAckDue = newEpoch > 0;
    unacked = 0;
  }

  private void accept(Frame frame, long now) {
    accepted++;
    lostIn = 0;
    for (Chunk chunk : frame.chunks()) {
      buffer.add(chunk, now);
    }
    unackedSince = unacked == 0 ? now : unackedSince;
    unacked += frame.chunks().size();
    isAckDue |= unacked >= limits.ackEvery() || (!buffer.isEmpty() && !echo.isValid(now));
  }

  /**
   * Delivers the held messages that have become ready. Returns the ack to send now, or null if none
   * is due. Must be called after each frame, and while the receiver {@link #needsPolling}.
   */
  public @Nullable LinkAck poll(long now) {
    if (!buffer.isEmpty() && now - frameAt >= limits.delivery()) {
      echo.revoke(); // frees the memory that a silent sender holds
    }
    sealIfRevoked();
    if (!buffer.isEmpty()) {
      buffer.deliver(now);
    }
    inboxes.collectRejects();
    return isAckDue(now) ? ack(now) : null;
  }

  private boolean isAckDue(long now) {
    return isAckDue
        || rejects.hasNew()
        || buffer.hasNewGrant()
        || (unacked > 0 && now - unackedSince >= limits.ackDelay())
        || inboxes.hasNewProgress(now - ackedAt < limits.ackDelay())
        || (now - ackedAt >= ackInterval() && isBusy())
        || (now - ackedAt >= limits.probeAfter() && awaitsFin);
  }

  private long ackInterval() {
    return limits.echoTtl() / 5;
  }

  private LinkAck ack(long now) {
    ackNumber = ackNumber + 1 == LinkAck.NOT_ME ? LinkAck.NOT_ME + 1 : ackNumber + 1;
    isAckDue = false;
    unacked = 0;
    ackedAt = now;
    List<LinkAck.Progress> progress = inboxes.report(ackNumber);
    return new LinkAck(
        node.uid(),
        epoch,
        ackNumber,
        now,
        accepted,
        lostIn,
        echoState(now),
        limits.credit(),
        buffer.grants(),
        rejects.report(ackNumber),
        progress,
        exit);
  }

  private EchoState echoState(long now) {
    if (sealed) {
      return EchoState.SEALED;
    }
    if (!echo.isValid(now)) {
      return EchoState.EXPIRED;
    }
    boolean isEchoOld = echo.left(now) < limits.echoTtl() - 2 * ackInterval();
    return isEchoOld || rejects.isFull() ? EchoState.DUE : EchoState.VALID;
  }

  /** Makes the next {@link #poll} return an ack, if anything is unreported. */
  public void flush() {
    isAckDue |= unacked > 0 || inboxes.hasNewProgress(false);
  }

  /**
   * Returns true while {@link #poll} must be called every few milliseconds. Acks are no longer
   * repeated for a sender that has been silent for the delivery timeout. That sender is probably
   * gone, and probes for the acks if it comes back.
   */
  public boolean needsPolling(long now) {
    return !buffer.isEmpty() || (isBusy() && now - frameAt < limits.delivery());
  }

  /** Returns true while a message waits, or the sender may have missed an outcome. */
  public boolean isBusy() {
    return isAckDue
        || awaitsFin
        || unacked > 0
        || !rejects.isEmpty()
        || inboxes.isBusy()
        || !buffer.isEmpty();
  }

  /** Stops this receiver. Accepted messages will no longer be handled. */
  public void close() {
    sealed = true;
    inboxes.seal();
    buffer.clear();
  }

  /**
   * Stops this receiver for all epochs, because its node exits. Each further ack is final.
   *
   * @param why the reason with which the unhandled messages are returned
   */
  public void exit(FailureCause why, long now) {
    // A sender that waits for outcomes keeps sending echoes, so a silent one needs no ack.
    awaitsFin = now - frameAt < 2 * limits.echoTtl();
    exit = Optional.of(why);
    close();

    isAckDue = true;
  }

  /**
   * Returns true after {@link #exit} if the sender may need the final ack to learn the outcomes of
   * its messages. The ack is then repeated until the sender's {@linkplain Frame#isFin FIN} arrives.
   */
  public boolean awaitsFin() {
    return awaitsFin;
  }

  /**
   * Lifts the TTL of the echo after the sender's process has exited, so that fully received
   * messages may be handled at any time. An expired echo stays expired, because the messages may
   * have been returned.
   *
   * @return the number of messages in mailboxes that will not be handled
   */
  public long free(long now) {
    if (!echo.isValid(now)) {
      buffer.dropThoseNeedingEcho();
      return exit.isPresent() ? 0 : inboxes.waiting();
    }
    buffer.dropPartial();
    echo.free(now);
    return 0;
  }

  /** Returns true if a message is accepted but not yet delivered to its port. */
  public boolean holdsMessages() {
    return !buffer.isEmpty();
  }

  public long epoch() {
    return epoch;
  }

  public long received() {
    return receivedBefore + buffer.envelopes();
  }

  public long duplicates() {
    return duplicates;
  }

  /**
   * Ends the epoch and schedules an ack if an actor tried to handle a message after the echo had
   * expired (see the package documentation).
   */
  private void sealIfRevoked() {
    if (echo.isOver() && !sealed) {
      close();
      isAckDue = true;
    }
  }
}
