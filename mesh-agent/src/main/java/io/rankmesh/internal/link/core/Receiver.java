package io.rankmesh.internal.link.core;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.internal.link.core.Frame.Parcel;
import io.rankmesh.internal.link.core.Frame.PayloadType;
import io.rankmesh.internal.link.core.Frame.Target;
import io.rankmesh.internal.link.core.InboundPort.Directory;
import io.rankmesh.internal.link.core.Inbox.Inboxes;
import io.rankmesh.internal.link.core.SendBuffer.TypeNumbers;
import io.rankmesh.protocol.routing.CurrentHeaders;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The receiving side of a link. Accepts each message of an epoch once and in order, and
 * acknowledges progress to the sender.
 *
 * <p>A receiver that is not {@link #isBusy busy} may be discarded two leases after the last frame
 * or ack.
 *
 * <p>Times are values of {@link System#nanoTime}, also in calls to an {@link Inbox}. Not
 * thread-safe.
 */
public final class Receiver {
  /** Minimum interval between two reports of missing messages. */
  private static final long GAP_REPORT_INTERVAL = TimeUnit.MILLISECONDS.toNanos(5);

  /**
   * Maximum number of rejects that the sender has not confirmed. No further message is accepted
   * until it does.
   */
  private static final int MAX_REJECTS = 1000;

  private final long self;
  private final LinkSettings limits;
  private final Directory directory;

  private long epoch;
  private long accepted;
  private Lease lease;
  private Inboxes inboxes;
  private PayloadType[] types;
  private boolean sealed;
  private long frameAt;
  private long received;
  private long duplicates;

  private final Deque<Unconfirmed> rejects = new ArrayDeque<>();
  private long ackNumber; // of the last ack
  private long ackNumberBefore; // of the last ack in an earlier epoch
  private long ackedAt;
  private boolean isAckDue;
  private boolean hasGap;
  private long gapReportedAt;
  private int unacked; // messages received since the last ack
  private long unackedSince;

  /** A reject, and the number of the first ack that reports it. */
  private record Unconfirmed(LinkAck.Reject reject, long ackNumber) {}

  /**
   * Creates a receiver that has received nothing.
   *
   * @param self unique id of this node
   * @param directory finds the ports of this node
   * @param now also the start of the ack numbers, so that they exceed those of an earlier receiver
   */
  public Receiver(long self, LinkSettings limits, Directory directory, long now) {
    this.self = self;
    this.limits = limits;
    this.directory = directory;
    this.ackNumber = now;
    this.ackedAt = now;
    this.gapReportedAt = now - GAP_REPORT_INTERVAL;
    this.frameAt = now;
    begin(0);
  }

  /** Returns the reply to a frame that was meant for a previous node at this address. */
  public static LinkAck notMe(long self, Frame frame, long now) {
    return new LinkAck(
        self, frame.epoch(), LinkAck.NOT_ME, now, 0, false, false, false, List.of(), List.of());
  }

  /** Accepts the messages of a frame that are next in order. {@link #ack} returns the reply. */
  public void onFrame(Frame frame, long now) {
    frameAt = now;
    if (frame.epoch() < epoch) {
      return;
    }
    if (frame.epoch() > epoch) {
      inboxes.seal();
      begin(frame.epoch());
      isAckDue = true;
    } else if (frame.parcels().isEmpty()) {
      isAckDue |= frame.ackNumber() <= ackNumberBefore; // has received no ack of this epoch
    }
    if (frame.to() == self && frame.echo() != Frame.NO_ECHO) {
      lease.renew(frame.echo());
      while (!rejects.isEmpty() && rejects.peek().ackNumber() <= frame.ackNumber()) {
        rejects.remove();
      }
      inboxes.confirmed(frame.ackNumber());
    }
    seal();
    boolean isMissing = frame.first() > accepted + 1;
    if (!sealed && !isMissing && lease.holds(now)) {
      take(frame, now);
    } else if (isMissing || sealed || !frame.parcels().isEmpty()) {
      reportGap(now);
    }
  }

  private void reportGap(long now) {
    if (now - gapReportedAt >= GAP_REPORT_INTERVAL) {
      gapReportedAt = now;
      hasGap = true;
      isAckDue = true;
    }
  }

  private void begin(long newEpoch) {
    epoch = newEpoch;
    accepted = 0;
    sealed = false;
    lease = new Lease(limits.lease());
    inboxes = new Inboxes(lease);
    types = new PayloadType[TypeNumbers.TABLE];
    ackNumberBefore = ackNumber;
    rejects.clear();
    unacked = 0;
    hasGap = false;
  }

  private void take(Frame frame, long now) {
    long number = frame.first();
    boolean isNew = false;
    for (Parcel parcel : frame.parcels()) {
      if (number == accepted + 1) {
        if (rejects.size() == MAX_REJECTS) {
          reportGap(now);
          return;
        }
        accepted++;
        take(parcel);
        isNew = true;
      } else {
        duplicates++;
      }
      number++;
    }
    if (!frame.parcels().isEmpty()) {
      unackedSince = unacked == 0 ? now : unackedSince;
      unacked += frame.parcels().size();
      // If no message is new, the sender has missed an ack.
      isAckDue |= !isNew || unacked >= limits.ackEvery();
    }
  }

  private void take(Parcel parcel) {
    received++;
    parcel.newType().ifPresent(type -> types[parcel.type()] = type);
    Optional<Target> named = parcel.newDestination();
    if (named.isPresent()) {
      inboxes.put(parcel.destination(), directory.find(named.get()));
    }
    Inbox inbox = inboxes.of(parcel.destination());
    Optional<UndeliverableReason> why =
        CurrentHeaders.with(
            parcel.headers(),
            () -> inbox.port.take(types[parcel.type()].payload(parcel.bytes()), inbox));
    if (why.isPresent()) {
      rejects.add(new Unconfirmed(new LinkAck.Reject(accepted, why.get()), nextAckNumber()));
      isAckDue = true;
    } else {
      inboxes.taken(inbox);
    }
  }

  /** Returns the ack to send now, or null if none is due. */
  public LinkAck ack(long now) {
    seal();
    long keepAlive = limits.lease() / 5;
    boolean isDue =
        isAckDue
            || unacked > 0 && now - unackedSince >= limits.ackDelay()
            || now - ackedAt >= limits.ackDelay() && inboxes.hasNewProgress()
            || now - ackedAt >= keepAlive && (inboxes.isBusy() || !rejects.isEmpty());
    if (!isDue) {
      return null;
    }
    ackNumber = nextAckNumber();
    LinkAck ack =
        new LinkAck(
            self,
            epoch,
            ackNumber,
            now,
            accepted,
            hasGap,
            sealed,
            lease.left(now) < limits.lease() - 2 * keepAlive, // the last echo is old
            rejects.stream().map(Unconfirmed::reject).toList(),
            inboxes.report(ackNumber));
    isAckDue = false;
    hasGap = false;
    unacked = 0;
    ackedAt = now;
    return ack;
  }

  private long nextAckNumber() {
    return ackNumber + 1 == LinkAck.NOT_ME ? LinkAck.NOT_ME + 1 : ackNumber + 1;
  }

  /** Returns true while {@link #ack} must be called every few milliseconds. */
  public boolean isBusy() {
    return isAckDue || unacked > 0 || !rejects.isEmpty() || inboxes.isBusy();
  }

  /** Stops this receiver after a failure. Accepted messages will no longer be handled. */
  public void close() {
    inboxes.seal();
  }

  /** Returns the reply to a frame of an epoch whose receiver has failed and lost its state. */
  public static LinkAck forgotten(long self, Frame frame, long now) {
    return new LinkAck(
        self, frame.epoch(), now, now, LinkAck.NOTHING, false, false, false, List.of(), List.of());
  }

  /**
   * Lifts the lease after the sender's process has exited. Accepted messages may then begin at any
   * time.
   */
  public void free(long now) {
    lease.free(now);
  }

  /** Returns true if no frame has arrived for the given time and no accepted message is waiting. */
  public boolean isIdle(long now, long length) {
    return !isBusy() && now - frameAt >= length;
  }

  public long received() {
    return received;
  }

  public long duplicates() {
    return duplicates;
  }

  /**
   * Seals the epoch if an actor tried to handle a message after the lease had expired (see the
   * package documentation).
   */
  private void seal() {
    if (lease.isOver() && !sealed) {
      sealed = true;
      inboxes.seal();
    }
  }
}
