package io.rankmesh.internal.link.core;

import static java.util.Objects.requireNonNull;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.NodeRemoved;
import io.rankmesh.actor.FailureCause.NodeUnreachable;
import io.rankmesh.actor.FailureCause.Overflow;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.actor.FailureCause.TimedOut;
import io.rankmesh.internal.diagnostics.LinkStats;
import io.rankmesh.internal.diagnostics.LinkStats.State;
import io.rankmesh.internal.link.core.LinkAck.EchoState;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The sending side of a link. Each posted message has exactly one outcome: the receiver begins to
 * handle it, or it is returned.
 *
 * <p>Times are in nanoseconds of a monotonic clock. The clock may leave out {@linkplain #onPaused
 * pauses}, because the sender needs no valid echo itself, and only waits for echoes to expire. Not
 * thread-safe.
 */
public final class Sender {
  /**
   * How long after the last message a link that is down keeps probing. A link to a lost proc is an
   * exception, because that node never comes back. Such a link probes for a new node at the address
   * only briefly, after each further message.
   */
  private static final long PROBED_FOR = TimeUnit.MINUTES.toNanos(10);

  /** Time that a node gets to exit after its final ack. A probe would reset its connections. */
  private static final long EXIT_TIME = TimeUnit.SECONDS.toNanos(2);

  /**
   * Maximum number of times that the transfer of a large message restarts because the receiver's
   * echo has expired.
   */
  private static final int MAX_RESTARTS = 8;

  private final String address;
  private final long self;
  private final LinkSettings limits;

  private final Outcomes outcomes = new Outcomes();
  private final SentEcho echo;
  private final ProbeTimer probes;
  private final Set<Long> formerPeers = new HashSet<>(); // processes at the address that are gone
  private long peer; // unique id of the other node; 0 while it is unknown
  private boolean isLeaving; // the peer has left the cluster, but its echo may still be valid

  private Optional<ProcLost> loss = Optional.empty(); // why the other node is gone or leaving
  private long epoch;
  private State state = State.IDLE;
  private @Nullable FailureCause down;
  private @Nullable FailureCause termination; // why this node terminates; no ack revokes it
  private SendBuffer buffer;
  private boolean isAcknowledged; // whether an ack has arrived in this epoch
  private boolean mayHaveEchoed; // whether a frame of this epoch may have carried an echo
  private boolean isEchoDue;
  private long finTo; // the node to which a FIN is due, or 0
  private long lastPeer; // the node for which the link was last closed for good
  private long lastAckAt;
  private long movedAt; // when a message last made progress or got its outcome
  private long healthyAt; // when a message last progressed, or waited only for its actor
  private long probedUntil;

  /**
   * Creates a link on which nothing has been sent.
   *
   * @param address address of the other node
   * @param self unique id of this node
   * @param firstEpoch positive, and greater than the epochs of earlier senders to that node
   */
  public Sender(String address, long self, LinkSettings limits, long firstEpoch, long now) {
    this.address = address;
    this.self = self;
    this.limits = limits;

    this.echo = new SentEcho(limits.fence());
    this.probes = new ProbeTimer(limits.probeAfter());
    this.epoch = firstEpoch;
    this.buffer = new SendBuffer(limits, outcomes);
    this.probedUntil = now;
  }

  /**
   * Queues a message, or returns it if the link is down or full. {@link #frame} sends it. A reply
   * is queued even if the link is down, because its request shows that the other node is back.
   */
  public void post(Outgoing message, long now) {
    outcomes.posted++;
    if (!message.target().isForReplies()) {
      if (termination != null) {
        outcomes.returnToSender(message, termination);
        return;
      }
      probedUntil =
          down instanceof ProcLost ? probes.next(now) + limits.echoTtl() : now + PROBED_FOR;
      if (down != null) {
        outcomes.returnToSender(message, down);
        return;
      }
    }
    if (buffer.isEmpty()) {
      if (buffer.window().accepted() > 0 && now - lastAckAt >= limits.echoTtl()) {
        reopen(now); // the other node may have discarded the state of an idle link
      }
      onMoved(now);
    }
    if (state == State.IDLE) {
      state = State.OPENING;
    }
    buffer.add(message).ifPresent(why -> outcomes.returnToSender(message, why));
  }

  /** Returns the next frame to send, or null if nothing is due or an ack is awaited. */
  public @Nullable Frame frame(long now) {
    if (finTo != 0) {
      Frame fin = Frame.fin(self, finTo, epoch);
      finTo = 0;
      return fin;
    }
    Window window = buffer.window();
    long number = window.next();
    boolean wasIdle = window.isEmpty();
    // Keep only one frame in flight until the other node has responded, so that few messages risk
    // an unknown outcome.
    FrameContent batch = isAcknowledged || wasIdle ? buffer.send(now) : null;
    if (batch != null) {
      if (wasIdle) {
        movedAt = now;
        probes.restart(now);
      }
      return frame(number, batch.ackRequested, batch.chunks, now);
    }
    boolean isProbe = awaitsAck(now) && probes.isDue(now);
    return isProbe || isEchoDue ? frame(number, isProbe, List.of(), now) : null;
  }

  private Frame frame(long number, boolean ackRequested, List<Chunk> chunks, long now) {
    isEchoDue = false;
    long round = buffer.window().round();
    long echoed = echo.next();
    mayHaveEchoed |= !echo.isSafe(now);
    return new Frame(
        self,
        peer,
        epoch,
        echoed,
        echo.clockOffset(),
        echo.number(),
        number,
        round,
        ackRequested,
        chunks);
  }

  /** Processes an ack from the other node. */
  public void onAck(LinkAck ack, long now) {
    if (ack.exit().isPresent()) {
      onFinalAck(ack, ack.exit().get(), now);
      return;
    }
    if (ack.epoch() != epoch || formerPeers.contains(ack.from())) {
      // Even an ack of an older epoch shows that the peer is alive, so answer it.
      isEchoDue |= down != null && ack.from() == peer;
      return;
    }
    boolean isOther = peer != 0 && ack.from() != peer;
    if (ack.number() == LinkAck.NOT_ME) {
      if (isOther) { // another process has replied at the address, so the peer has exited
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
    isAcknowledged = true;
    lastAckAt = now;
    if (ack.accepted() < buffer.window().accepted()) {
      closeForNow(new NodeUnreachable(address), now); // the peer has lost the link's state
      return;
    }
    boolean isEchoValid = ack.echoState() == EchoState.VALID || ack.echoState() == EchoState.DUE;
    boolean accepts = ack.accepted() > buffer.window().accepted();
    isEchoDue |= ack.echoState() != EchoState.VALID;
    boolean hasMoved = buffer.settle(ack, now);
    boolean isHealthy = accepts || (isEchoValid && buffer.window().isEmpty());
    if (isHealthy && hasMoved) {
      onMoved(now);
    } else if (isHealthy) {
      healthyAt = now;
      probes.postpone(now);
    }
    if (ack.echoState() == EchoState.SEALED) {
      retransmitAll(now);
    }
  }

  /**
   * Closes the link after the final ack of an exiting node, and answers with a FIN. That node
   * accepts no more frames, so its final ack shows for certain which messages were delivered.
   */
  private void onFinalAck(LinkAck ack, FailureCause why, long now) {
    boolean isCurrent = ack.epoch() == epoch;
    if (peer == 0 && isCurrent && !formerPeers.contains(ack.from())) {
      peer = ack.from();
    }
    if (ack.from() == peer) {
      boolean hasState = (isCurrent ? ack.accepted() : 0) >= buffer.window().accepted();
      if (isCurrent && hasState) {
        buffer.settle(ack, now);
      }
      mayHaveEchoed &= !hasState;
      closeForGood(why, now);
      probes.postpone(now + EXIT_TIME);
    }
    finTo = formerPeers.contains(ack.from()) ? ack.from() : 0;
  }

  private void onMoved(long now) {
    movedAt = now;
    healthyAt = now;
    probes.restart(now);
  }

  /**
   * Records a pause that the clock has left out. The other node saw an idle link during the pause.
   */
  public void onPaused(long length) {
    lastAckAt -= length;
  }

  /** Processes timeouts. Must be called every few milliseconds while {@link #isBusy}. */
  public void tick(long now) {
    long stalled = buffer.isEmpty() ? 0 : now - healthyAt;
    echo.hold(isLeaving || stalled >= limits.delivery() - limits.fence());
    if (isLeaving && echo.isSafe(now)) {
      closeForGood(now);
    } else if (stalled >= limits.delivery() && echo.isSafe(now)) {
      closeForNow(new TimedOut(Duration.ofNanos(limits.delivery())), now);
    }
  }

  /**
   * Records why a node is lost, as the reason for the messages that {@link #onPeerExited} or {@link
   * #onRemoved} then return. If no node has responded yet, the link assumes that its messages were
   * meant for the lost one. It has sent no echo in that case, so returning the messages is safe
   * whichever node runs at the address.
   */
  public void onLost(long uid, ProcLost why, long now) {
    if (peer == 0 && !formerPeers.contains(uid)) {
      peer = uid;
    }
    if (uid == peer) {
      loss = Optional.of(why);
    } else if (uid == lastPeer && state == State.CLOSED && down instanceof NodeRemoved) {
      down = why;
      probedUntil = now;
    }
  }

  /**
   * Closes the link because the node's process has definitely exited, and so handles no further
   * messages.
   */
  public void onPeerExited(long uid, long now) {
    if (uid == peer) {
      closeForGood(now);
    }
  }

  /**
   * Reopens a closed link when a new node runs at the address. A link in any other state is not
   * affected, because the notification may be late.
   */
  public void onKnown(long uid) {
    if (state == State.CLOSED && !formerPeers.contains(uid)) {
      state = State.IDLE;
      down = null;
    }
  }

  /**
   * Closes the link after the node has left the cluster. Its process may still be running and have
   * a valid echo, so the link closes only when that echo has expired.
   */
  public void onRemoved(long uid, long now) {
    if (uid == peer) {
      isLeaving = true;
      tick(now);
    }
  }

  /**
   * Returns all messages to their senders, and sends a FIN, because this node is terminating. Later
   * messages are returned as well, except for replies.
   */
  public void terminate(FailureCause why, long now) {
    termination = why;
    close(State.CLOSED, why, why, message -> false, now);
    finTo = peer;
    probedUntil = now;
  }

  /** Returns true while {@link #tick} must be called. */
  public boolean isBusy(long now) {
    return isLeaving || awaitsAck(now);
  }

  /** Returns true if the link is busy only with probes, which need few ticks. */
  public boolean isOnlyProbing() {
    return !isLeaving && buffer.isEmpty();
  }

  /** Returns true if the other node belonged to a lost proc, so that the link can be discarded. */
  public boolean isToLostProc() {
    return down instanceof ProcLost;
  }

  private boolean awaitsAck(long now) {
    return !buffer.isEmpty() || (down != null && now - probedUntil < 0);
  }

  /** Returns true if no message is left, or none has made progress for the given time. */
  public boolean isDrained(long patience, long now) {
    return buffer.isEmpty() || now - movedAt >= patience;
  }

  /** Returns true if messages have been waiting for any ack for the lifetime of an echo. */
  public boolean isSilent(long now) {
    return !buffer.isEmpty()
        && now - healthyAt >= limits.echoTtl()
        && (!isAcknowledged || now - lastAckAt >= limits.echoTtl());
  }

  public long epoch() {
    return epoch;
  }

  /** Counts messages that were returned before they reached this sender. */
  public void countRefused(String why, long count) {
    outcomes.posted += count;
    outcomes.countReturned(why, count);
  }

  /** Returns the total size of the payloads that were sent, including retransmissions. */
  public long sentBytes() {
    return outcomes.bytes;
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
   * Closes the link because the other node's process has exited. Pending messages are returned to
   * their senders, and new ones are refused. Replies that the node has not accepted are kept,
   * because they may be meant for a new node at the same address.
   */
  private void closeForGood(long now) {
    closeForGood(new NodeRemoved(address), now);
  }

  private void closeForGood(FailureCause cause, long now) {
    formerPeers.add(peer);
    lastPeer = peer;
    peer = 0;
    isLeaving = false;
    echo.reset();
    FailureCause why = loss.isPresent() && cause instanceof NodeRemoved ? loss.get() : cause;
    loss = Optional.empty();
    if (why instanceof ProcLost) {
      probedUntil = now;
    }
    close(State.CLOSED, why, why, m -> m.target().isForReplies() && !m.isAccepted(), now);
  }

  /**
   * Closes the link until the other node responds. Pending messages are returned to their senders,
   * and new ones are refused.
   */
  private void closeForNow(FailureCause why, long now) {
    if (state == State.CLOSED) {
      FailureCause closed = requireNonNull(down);
      close(State.CLOSED, closed, closed, message -> false, now);
    } else {
      close(State.DOWN, new NodeUnreachable(address), why, message -> false, now);
    }
  }

  private void close(
      State next, FailureCause fromNowOn, FailureCause why, Predicate<Outgoing> isKept, long now) {
    List<Outgoing> all = buffer.close();
    if (!mayHaveEchoed) {
      all.forEach(Outgoing::onNeverEchoed);
    }
    state = next;
    down = fromNowOn;
    reopen(now);
    onMoved(now);
    for (Outgoing message : all) {
      if (isKept.test(message)) {
        buffer.requeue(message);
      } else {
        outcomes.returnUnfinished(message, why);
      }
    }
  }

  /**
   * Retransmits all messages in a new epoch after the receiver has ended the current one. The
   * receiver has handled none of them in the old epoch, and never will.
   */
  private void retransmitAll(long now) {
    List<Outgoing> all = buffer.close();
    reopen(now);
    for (Outgoing message : all) {
      message.onSealed();
      if (message.isLarge(limits) && message.restarts > MAX_RESTARTS) {
        outcomes.returnUnfinished(
            message,
            new Overflow(
                "its transfer was interrupted %s times by pauses longer than mesh.link.advanced.echo-ttl"
                    .formatted(message.restarts)));
      } else {
        buffer.requeue(message);
      }
    }
  }

  private void reopen(long now) {
    epoch++;
    buffer = new SendBuffer(limits, outcomes);
    isAcknowledged = false;
    mayHaveEchoed = false;
    probes.restart(now);
  }
}
