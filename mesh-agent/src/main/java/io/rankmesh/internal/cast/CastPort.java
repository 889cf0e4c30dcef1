package io.rankmesh.internal.cast;

import io.rankmesh.actor.Reducer;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.CannotDeserialize;
import io.rankmesh.internal.cast.LocalFanout.DeliveryRoute;
import io.rankmesh.internal.cast.Transfers.Transfer;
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
   * The casts that some members have not begun to handle, in the order of arrival. Empty for a cast
   * that arrived again by another route after all members had begun. Guarded by this.
   */
  private final Queue<Optional<LocalFanout>> waiting = new ArrayDeque<>();

  private int waitingLoad; // guarded by this

  /**
   * The casts that no longer wait for any member, but whose caster may have to be notified first.
   * Guarded by this.
   */
  private final Queue<Optional<LocalFanout>> done = new ArrayDeque<>();

  private volatile Inbox inbox;

  // The oldest cast while it holds up others with the sender's credit. Guarded by this.
  private CastId holdingCredit;
  private long holdingSince;

  CastPort(Casts casts) {
    this.casts = casts;
  }

  /** A cast that was returned now would take another route, and overtake those being relayed. */
  @Override
  public boolean isPaused() {
    return casts.links.isClosing();
  }

  @Override
  public Arrival read(Payload payload) {
    CastEnvelope envelope = casts.codec.decode(payload, CastEnvelope.class);
    Optional<Transfer> transfer = casts.asks.startTransfer(envelope);
    try {
      List<Object> messages =
          envelope.messages().stream().map(one -> casts.codec.decode(one, Object.class)).toList();
      Optional<Reducer<?>> reducer = casts.asks.readReducer(envelope);
      return (from, headers) -> deliver(envelope, messages, reducer, from);
    } finally {
      transfer.ifPresent(Transfer::end);
    }
  }

  private Optional<UndeliverableReason> deliver(
      CastEnvelope envelope, List<?> messages, Optional<Reducer<?>> reducer, Inbox from) {
    LocalFanout fanout;
    try {
      if (envelope.relay().isPresent() && casts.open.wasDone(envelope.id())) {
        add(Optional.empty(), from);
        advance();
        return Optional.empty();
      }
      if (casts.open.hasExpired(envelope.id())) { // the link reports this as unknown
        return Optional.of(new CannotDeserialize("it arrived again too late"));
      }
      fanout = casts.open.find(envelope.id()); // some members have begun in an earlier epoch
      if (fanout == null) {
        fanout = new LocalFanout(casts, envelope, messages, reducer);
      }
    } catch (IllegalArgumentException e) {
      return Optional.of(new CannotDeserialize(e.getMessage()));
    }
    fanout.cameFrom(envelope.relay().orElse(envelope.origin()));
    add(Optional.of(fanout), from);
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
      before = oldest; // stays the oldest while it waits for other nodes
      oldest = oldestIfBlocked().orElse(null);
    }
  }

  /**
   * A few large casts use up the credit, although their members are only a few messages apart. So
   * the others first wait for the delivery timeout, except for a member that is known to lag.
   */
  private synchronized boolean holdsCreditTooLong(LocalFanout cast, long now) {
    if (waiting.isEmpty() || waiting.element().orElse(null) != cast) {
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
    return isBlocked ? waiting.element() : Optional.empty();
  }

  private synchronized void add(Optional<LocalFanout> arrived, Inbox from) {
    inbox = from;
    waiting.add(arrived);
    waitingLoad += arrived.map(fanout -> fanout.load).orElse(0);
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
    while (!waiting.isEmpty() && waiting.peek().map(LocalFanout::isDone).orElse(true)) {
      waitingLoad -= waiting.peek().map(fanout -> fanout.load).orElse(0);
      done.add(waiting.remove());
    }
    while (!done.isEmpty()
        && done.peek().map(LocalFanout::isReported).orElse(true)
        && inbox.begin(System.nanoTime())) {
      done.remove().ifPresent(casts.open::remove);
    }
  }
}
