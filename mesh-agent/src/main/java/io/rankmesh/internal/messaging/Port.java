package io.rankmesh.internal.messaging;

import akka.actor.DeadLetterSuppression;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.CannotDeserialize;
import io.rankmesh.actor.Ports.CastPoint;
import io.rankmesh.internal.link.Delivery;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.internal.link.core.Inbox;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.Labels;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * The destination of envelopes on a node: a mailbox, or the asks that wait for replies.
 * Thread-safe.
 *
 * <p>A link keeps the envelopes from other nodes until their handling begins. The port keeps the
 * envelopes from this node, and returns them to their senders when it closes.
 */
public abstract class Port implements InboundPort {
  protected final Router router;
  private final Queue<FromHere> waiting = new ConcurrentLinkedQueue<>();

  protected Port(Router router) {
    this.router = router;
  }

  /**
   * Accepts an envelope, or returns the reason for refusing it.
   *
   * @throws IllegalArgumentException if the message is invalid; it is then returned
   */
  protected abstract Optional<FailureCause> accept(Arrival arrival);

  @Override
  public MessageBody read(Payload payload) {
    return MessageBody.of(router.codec.consume(payload, Object.class));
  }

  @Override
  public final Optional<FailureCause> receive(MessageEnvelope envelope, Inbox inbox) {
    return offer(new FromLink(envelope, inbox));
  }

  /** Accepts an envelope from this node, or returns it to its sender. */
  final void receive(Outgoing message) {
    FromHere arrival = new FromHere(message);
    waiting.add(arrival);
    Optional<FailureCause> refusal = offer(arrival);
    if (refusal.isPresent() && arrival.claim()) {
      message.returned(refusal.get());
    }
  }

  private Optional<FailureCause> offer(Arrival arrival) {
    try {
      Optional<FailureCause> closed = whyClosed();
      return closed.isPresent() ? closed : accept(arrival);
    } catch (IllegalArgumentException e) {
      return Optional.of(new CannotDeserialize(String.valueOf(e.getMessage())));
    }
  }

  /**
   * Returns the unhandled envelopes from this node to their senders. Call it after the port has
   * closed.
   */
  protected final void returnWaiting() {
    for (FromHere left = waiting.poll(); left != null; left = waiting.poll()) {
      left.outgoing.returned(whyClosed().orElseThrow());
    }
  }

  /** An envelope that has reached its port, and waits for its handler. */
  public abstract static class Arrival extends Delivery implements DeadLetterSuppression {
    private final MessageEnvelope envelope;
    private @Nullable Object content;
    private @Nullable Queue<Arrival> keptIn;
    OpenRequests.@Nullable Request request; // null unless the envelope has a reply address

    private Arrival(MessageEnvelope envelope) {
      this.envelope = envelope;
    }

    public final MessageEnvelope envelope() {
      return envelope;
    }

    /**
     * Returns the message as it was sent. Deserializes it first if it is still serialized, as after
     * waiting for an address.
     */
    public final Object content() {
      if (content == null) {
        content = envelope.body().message();
      }
      return content;
    }

    /** Returns true if the message may be handled now. Call {@link #confirm} afterwards. */
    public abstract boolean claim();

    /** Reports the outcome to a sender on this node, which may then modify the message. */
    public void confirm() {}

    /**
     * Returns the current time on the sender's {@link AwakeClock}, or a later one: a pause of the
     * sender's JVM counts until the sender has resumed.
     */
    abstract long senderNanos();

    /** Adds this envelope to a queue, which it leaves when its actor takes it from the mailbox. */
    final void keepIn(Queue<Arrival> queue) {
      keptIn = queue;
      queue.add(this);
    }

    @Override
    public final boolean dropIfExpired() {
      return request != null && request.closeIfExpired(senderNanos());
    }

    @Override
    public final boolean begin() {
      if (keptIn != null) {
        keptIn.remove(this);
      }
      boolean begins = claim();
      if (request != null) {
        request.onDequeued(begins);
      }
      if (begins) {
        confirm();
      }
      return begins;
    }

    @Override
    public final Object message() {
      return request == null ? content() : request.withReplyReference(content());
    }

    @Override
    public final Labels headers() {
      return envelope.headers().labels();
    }

    @Override
    public final Optional<CastPoint> cast() {
      int rank = envelope.destination().owner().owner().rank().value();
      return envelope.headers().cast().map(slice -> new CastPoint(slice, slice.rankOf(rank)));
    }

    @Override
    public final String toString() {
      return "delivery of " + envelope.body();
    }
  }

  private static final class FromLink extends Arrival {
    private final Inbox inbox;

    FromLink(MessageEnvelope envelope, Inbox inbox) {
      super(envelope);
      this.inbox = inbox;
    }

    @Override
    public boolean claim() {
      return inbox.begin(System.nanoTime());
    }

    @Override
    long senderNanos() {
      return inbox.senderTime(System.nanoTime());
    }
  }

  private final class FromHere extends Arrival {
    private final Outgoing outgoing;

    FromHere(Outgoing outgoing) {
      super(outgoing.envelope());
      this.outgoing = outgoing;
    }

    @Override
    public boolean claim() {
      return waiting.remove(this); // fast, because the envelope is usually near the head
    }

    @Override
    public void confirm() {
      outgoing.begun();
    }

    @Override
    long senderNanos() {
      return AwakeClock.nanos();
    }
  }
}
