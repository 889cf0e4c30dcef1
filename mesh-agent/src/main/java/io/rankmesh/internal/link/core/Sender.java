package io.rankmesh.internal.link.core;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.NodeRemoved;
import io.rankmesh.actor.UndeliverableReason.NodeUnreachable;
import io.rankmesh.actor.UndeliverableReason.TimedOut;
import io.rankmesh.admin.LinkStats;
import io.rankmesh.admin.LinkStats.State;
import io.rankmesh.internal.link.core.Frame.Parcel;
import io.rankmesh.internal.link.core.Lease.LeaseEcho;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * The sending side of a link. Each posted message has exactly one outcome: the receiver begins to
 * handle it, or it is returned.
 *
 * <p>Times are in nanoseconds of any monotonic clock. Not thread-safe.
 */
public final class Sender {
  private static final long PROBE_INTERVAL = TimeUnit.SECONDS.toNanos(1);
  private static final long PROBED_FOR = TimeUnit.MINUTES.toNanos(10);

  private final String address;
  private final long self;
  private final LinkSettings limits;
  private final Outcomes outcomes;
  private final LeaseEcho echo;
  private final RetransmitTimer retransmit;
  private final Set<Long> formerPeers = new HashSet<>(); // processes at the address that are gone
  private long peer; // unique id of the other node; 0 while it is unknown
  private boolean isLeaving; // has left the cluster: gone as soon as its lease has expired

  private long epoch = 1;
  private State state = State.IDLE;
  private UndeliverableReason down;
  private SendBuffer buffer;
  private boolean isEchoDue;
  private long lastAckAt;
  private long lastPosted;
  private long probeAt;

  /**
   * Creates a link on which nothing has been sent.
   *
   * @param address address of the other node
   * @param self unique id of this node
   * @param returned receives each returned message and the reason
   */
  public Sender(
      String address,
      long self,
      LinkSettings limits,
      BiConsumer<Outgoing, UndeliverableReason> returned) {
    this.address = address;
    this.self = self;
    this.limits = limits;
    this.outcomes = new Outcomes(returned);
    this.echo = new LeaseEcho(limits.fence());
    this.retransmit = new RetransmitTimer(limits.resendAfter());
    this.buffer = new SendBuffer(limits);
    retransmit.begin();
  }

  /** Queues a message, or returns it if the link is down or full. {@link #frame} sends it. */
  public void post(Outgoing message, long now) {
    outcomes.posted++;
    lastPosted = now;
    if (down != null) {
      outcomes.returnToSender(message, down);
      return;
    }
    if (buffer.isEmpty()) {
      if (buffer.accepted() > 0 && now - lastAckAt >= limits.lease()) {
        reopen(); // the other node may have discarded the state of an idle link
      }
      lastAckAt = now;
    }
    if (state == State.IDLE) {
      state = State.OPENING;
    }
    Optional<? extends UndeliverableReason> full = buffer.add(message);
    full.ifPresent(why -> outcomes.returnToSender(message, why));
  }

  /** Returns the next frame to send, or null if nothing is due or an ack is awaited. */
  public Frame frame(long now) {
    List<Parcel> messages =
        down == null && retransmit.maySend() ? buffer.send(outcomes) : List.of();
    boolean probes = down != null && now - probeAt >= 0 && now - lastPosted < PROBED_FOR;
    if (messages.isEmpty() && !isEchoDue && !probes) {
      return null;
    }
    probeAt = probes ? now + PROBE_INTERVAL : probeAt;
    isEchoDue = false;
    if (!messages.isEmpty()) {
      retransmit.sent(now);
      outcomes.frames++;
    }
    long first = buffer.next() - messages.size();
    return new Frame(self, peer, epoch, echo.next(), echo.number(), first, messages);
  }

  /** Processes an ack from the other node. */
  public void onAck(LinkAck ack, long now) {
    if (ack.epoch() != epoch || formerPeers.contains(ack.from())) {
      isEchoDue |= down != null && ack.from() == peer; // alive, but in an older epoch
      return;
    }
    boolean isOther = peer != 0 && ack.from() != peer;
    if (ack.number() == LinkAck.NOT_ME) {
      if (isOther) { // proven only by an ack of a frame for the known process
        closeForGood(now);
      }
    } else if (!isOther && echo.onAck(ack, now)) {
      peer = ack.from();
      onValidAck(ack, now);
    }
  }

  private void onValidAck(LinkAck ack, long now) {
    down = null;
    state = State.OPEN;
    lastAckAt = now;
    isEchoDue |= ack.echoRequested();
    if (ack.accepted() < buffer.accepted()) {
      closeForNow(new NodeUnreachable(address), now); // it has lost the state of this link
      return;
    }
    boolean progress = ack.accepted() > buffer.accepted();
    buffer.settle(ack, outcomes);
    if (ack.sealed()) {
      retransmitAll(now);
    } else if (retransmit.onAck(ack, progress, buffer.inFlight() > 0, now)) {
      buffer.goBack();
    }
  }

  /** Processes timeouts. Must be called every few milliseconds while {@link #isBusy}. */
  public void tick(long now) {
    Outgoing oldest = buffer.oldest();
    long age = oldest == null ? 0 : now - oldest.postedAt;
    long silence = buffer.isEmpty() ? 0 : now - lastAckAt;
    echo.hold(isLeaving || age >= limits.delivery() - limits.fence());
    if (isLeaving && echo.isSafe(now)) {
      closeForGood(now);
    } else if (Math.max(age, silence) >= limits.delivery() && echo.isSafe(now)) {
      closeForNow(new TimedOut(Duration.ofNanos(limits.delivery())), now);
    } else if (retransmit.isDue(now)) {
      buffer.goBack();
    }
  }

  /**
   * Closes the link because the node's process has definitely exited. It handles no further
   * messages.
   */
  public void onPeerExited(long uid, long now) {
    if (uid == peer) {
      closeForGood(now);
    }
  }

  /**
   * Reopens a closed link when a new node runs at the address. Other links are not affected,
   * because the notification may be late.
   */
  public void onKnown(long uid) {
    if (state == State.CLOSED && !formerPeers.contains(uid)) {
      state = State.IDLE;
      down = null;
    }
  }

  /**
   * Closes the link after the node has left the cluster. Its process may still be running and hold
   * a lease, so the link closes only when that lease has expired.
   */
  public void onRemoved(long uid, long now) {
    if (uid == peer) {
      isLeaving = true;
      tick(now);
    }
  }

  /** Returns true while {@link #tick} must be called. */
  public boolean isBusy(long now) {
    return isLeaving || !buffer.isEmpty() || down != null && now - lastPosted < PROBED_FOR;
  }

  /**
   * Returns true if the other node's receiver may have to be located again, because the link is not
   * open or the node has been silent.
   */
  public boolean isLooking() {
    return state != State.OPEN || retransmit.isProbing();
  }

  /** Counts messages that were returned before they reached this sender. */
  public void countRefused(String why, long count) {
    outcomes.posted += count;
    outcomes.countReturned(why, count);
  }

  /**
   * Returns the statistics of the link.
   *
   * @param received number of messages that this node has received from the other
   * @param duplicates number of duplicates among them
   */
  public LinkStats stats(long received, long duplicates) {
    return new LinkStats(
        address,
        state,
        epoch,
        outcomes.posted,
        outcomes.begun,
        outcomes.returnedByReason,
        outcomes.frames,
        outcomes.bytes,
        outcomes.resent,
        buffer.queued(),
        buffer.inFlight(),
        buffer.waiting(),
        received,
        duplicates);
  }

  /**
   * Closes the link because the other node's process has exited. Its messages are returned to their
   * senders, and new ones are refused.
   */
  private void closeForGood(long now) {
    formerPeers.add(peer);
    peer = 0;
    isLeaving = false;
    echo.reset();
    close(State.CLOSED, new NodeRemoved(address), new NodeRemoved(address), now);
  }

  /**
   * Closes the link until the other node responds. Its messages are returned to their senders, and
   * new ones are refused.
   */
  private void closeForNow(UndeliverableReason why, long now) {
    close(State.DOWN, new NodeUnreachable(address), why, now);
  }

  private void close(State next, UndeliverableReason fromNowOn, UndeliverableReason why, long now) {
    List<Outgoing> all = buffer.all();
    state = next;
    down = fromNowOn;
    probeAt = now;
    reopen();
    outcomes.returnAll(all, why);
  }

  /**
   * Retransmits all messages in a new epoch after the receiver has sealed the current one. None of
   * them has begun or will begin in the old epoch. The exception is a message for several
   * recipients, which may have partially begun.
   */
  private void retransmitAll(long now) {
    Outgoing oldest = buffer.oldest();
    long due = oldest == null ? now : oldest.postedAt;
    int accepted = buffer.waiting();
    List<Outgoing> all = buffer.all();
    reopen();
    for (Outgoing message : all) {
      boolean wasTaken = accepted-- > 0;
      if (wasTaken) {
        message.postedAt = due; // time in a mailbox does not count towards the delivery timeout
      }
      message.again(wasTaken);
      buffer.requeue(message);
    }
  }

  private void reopen() {
    epoch++;
    buffer = new SendBuffer(limits);
    retransmit.begin();
  }
}
