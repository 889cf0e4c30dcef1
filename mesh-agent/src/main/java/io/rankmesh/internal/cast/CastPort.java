package io.rankmesh.internal.cast;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.CannotDeserialize;
import io.rankmesh.internal.cast.LocalFanout.DeliveryRoute;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.internal.link.core.Inbox;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastId;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.time.AwakeClock;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/**
 * Receives the casts of one other node, in one epoch of its link, and passes each to a {@link
 * LocalFanout}.
 */
final class CastPort implements InboundPort, DeliveryRoute {
  private final Casts casts;

  /**
   * The casts that some members have not begun to handle, in the order of arrival. Guarded by this.
   */
  private final Queue<LocalFanout> waiting = new ArrayDeque<>();

  private int waitingLoad; // guarded by this

  /**
   * The casts that no longer wait for any member, but whose caster may have to be notified first.
   * Guarded by this.
   */
  private final Queue<LocalFanout> done = new ArrayDeque<>();

  private volatile Inbox inbox;

  // The oldest cast while it holds up others with the sender's credit. Guarded by this.
  private CastId holdingCredit;
  private long holdingSince;

  CastPort(Casts casts) {
    this.casts = casts;
  }

  /** Returns true while the links close, so that the casts that have arrived can finish. */
  @Override
  public boolean isPaused() {
    return casts.links.isClosing();
  }

  @Override
  public Arrival read(Payload payload) {
    CastEnvelope envelope = casts.codec.decode(payload, CastEnvelope.class);
    List<Object> messages =
        envelope.messages().stream().map(one -> casts.codec.decode(one, Object.class)).toList();
    return (from, headers) -> deliver(envelope, messages, from);
  }

  private Optional<UndeliverableReason> deliver(
      CastEnvelope envelope, List<?> messages, Inbox from) {
    LocalFanout fanout;
    try {

      if (casts.open.hasExpired(envelope.id())) { // the link reports this as unknown
        return Optional.of(new CannotDeserialize("it arrived again too late"));
      }
      fanout = casts.open.find(envelope.id()); // some members have begun in an earlier epoch
      if (fanout == null) {
        fanout = new LocalFanout(casts, envelope, messages);
      }
    } catch (IllegalArgumentException e) {
      return Optional.of(new CannotDeserialize(e.getMessage()));
    }
    add(fanout, from);
    oldestIfBlocked().ifPresent(oldest -> unblock(oldest, AwakeClock.nanos()));
    fanout.handOut(this);
    return Optional.empty();
  }

  /**
   * The link's credit slows the sender down when all members are slow. It would also make fast
   * members wait for a slow one, so the oldest casts are returned for that one instead.
   */
  @Override
  public void unblock(LocalFanout cast, long now) {
    if (holdsCreditTooLong(cast, now)) {
      cast.giveUp();
    }
    if (oldestIfBlocked().orElse(null) != cast || !cast.holdsUpOthers()) {
      return;
    }
    LocalFanout oldest = cast;
    for (LocalFanout before = null; oldest != null && oldest != before; ) {
      oldest.giveUp();
      before = oldest; // stays the oldest while a member is about to begin
      oldest = oldestIfBlocked().orElse(null);
    }
  }

  /**
   * A few large casts use up the credit, although their members are only a few messages apart. So
   * the others first wait for the delivery timeout, except for a member that is known to lag.
   */
  private synchronized boolean holdsCreditTooLong(LocalFanout cast, long now) {
    if (waiting.isEmpty() || waiting.element() != cast) {
      return false;
    }
    if (!inbox.blocksSender() || !cast.holdsUpOthers()) {
      holdingCredit = null;
      return false;
    }
    if (!cast.envelope.id().equals(holdingCredit)) {
      holdingCredit = cast.envelope.id();
      holdingSince = now;
    }
    return now - holdingSince >= casts.links.settings().delivery() || cast.waitsForLaggard();
  }

  private synchronized Optional<LocalFanout> oldestIfBlocked() {
    boolean isBlocked = waitingLoad > casts.links.settings().maxCastLoad();
    return isBlocked ? Optional.of(waiting.element()) : Optional.empty();
  }

  private synchronized void add(LocalFanout arrived, Inbox from) {
    inbox = from;
    waiting.add(arrived);
    waitingLoad += arrived.load;
  }

  @Override
  public boolean isOpen() {
    return inbox.isOpen(System.nanoTime());
  }

  @Override
  public boolean isOver() {
    return inbox.isSealed();
  }

  /**
   * Reports the casts that all members have begun to handle, in the order of their arrival. If some
   * members cannot receive a cast, the caster's node must be notified first.
   */
  @Override
  public synchronized void advance() {
    while (!waiting.isEmpty() && waiting.peek().isDone()) {
      waitingLoad -= waiting.peek().load;
      done.add(waiting.remove());
    }
    while (!done.isEmpty() && done.peek().isReported() && inbox.begin(System.nanoTime())) {
      casts.open.remove(done.remove());
    }
  }
}
