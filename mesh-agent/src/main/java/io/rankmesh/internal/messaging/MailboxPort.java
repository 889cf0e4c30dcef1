package io.rankmesh.internal.messaging;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import io.rankmesh.actor.CastPoint;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.CannotDeserialize;
import io.rankmesh.internal.link.Delivery;
import io.rankmesh.internal.link.LinkedProc;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.internal.link.core.Inbox;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.internal.telemetry.Trace;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.PortId;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * A port that puts its messages into the mailbox of an actor. Thread-safe.
 *
 * <p>A link keeps the envelopes from other nodes until their handling begins. The port keeps the
 * envelopes from this node, and returns them to their senders when it closes.
 */
public final class MailboxPort implements InboundPort {
  private final Router router;
  private final Queue<FromHere> waiting = new ConcurrentLinkedQueue<>();
  private final PortId id;
  private final Class<?> messages;
  private final Kind kind;
  private final LinkedProc proc;
  private final OpenRequests.OfPort requests;
  private volatile ActorRef<Object> receiver;
  private volatile boolean isClosed;
  private volatile Optional<String> closingFailure = Optional.empty(); // set before isClosed

  /** A copy of the receiver's mailbox, if the port is inheritable. Akka discards the original. */
  private final Queue<Arrival> unread = new ConcurrentLinkedQueue<>();

  /** How a port treats its receiver. */
  public enum Kind {
    /** The handling of a message counts as begun when the port puts it into the mailbox. */
    PLAIN,
    /** The receiver's {@code ActorGuard} checks whether the handling of a message may begin. */
    GUARDED,
    /** Like {@link #GUARDED}, and another actor can {@linkplain #passTo take over} the mailbox. */
    INHERITABLE
  }

  /**
   * @param maxOngoingAsks how many asks a guarded receiver may have begun and not answered
   * @param work counts those asks, if the receiver has a prepared value
   */
  public MailboxPort(
      Router router,
      LinkedProc proc,
      PortId id,
      Class<?> messages,
      ActorRef<?> receiver,
      Kind kind,
      OptionalInt maxOngoingAsks,
      Optional<OngoingWork> work) {
    this.router = router;
    this.proc = proc;
    this.id = id;
    this.messages = messages;
    this.receiver = receiver.unsafeUpcast();
    this.kind = kind;
    this.requests =
        router.requests()
        .new OfPort(
            proc, id.owner(), maxOngoingAsks, work, /* mayHang= */ kind == Kind.INHERITABLE);
  }

  @Override
  public MessageBody read(Payload payload) {
    return MessageBody.of(router.codec.consume(payload, Object.class));
  }

  @Override
  public Optional<FailureCause> receive(MessageEnvelope envelope, Inbox inbox) {
    return offer(new FromLink(envelope, inbox));
  }

  /** Accepts an envelope from this node, or returns it to its sender. */
  void receive(Outgoing message) {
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

  private Optional<FailureCause> accept(Arrival arrival) {
    Class<?> type = arrival.content().getClass();
    if (!messages.isAssignableFrom(type)) {
      return Optional.of(
          new CannotDeserialize("expected a " + messages.getName() + ", got a " + type.getName()));
    }
    if (arrival.envelope().headers().replyTo().isPresent()) {
      arrival.request = requests.open(arrival);
    }
    if (kind == Kind.INHERITABLE) {
      keepAndTell(arrival);
    } else if (kind == Kind.GUARDED) {
      receiver.tell(arrival);
    } else if (arrival.begin()) {
      Trace.Scope trace = arrival.trace().enter(); // a Java agent passes it on to the receiver
      try (trace) {
        receiver.tell(arrival.message());
      }
    }
    if (isClosed && arrival.request != null) { // a concurrent close() may have missed this request
      requests.failAll(cause(closingFailure));
    }
    return Optional.empty();
  }

  private synchronized void keepAndTell(Arrival arrival) {
    arrival.keepIn(unread);
    receiver.tell(arrival);
  }

  /** Replaces a terminated receiver. Its successor gets the rest of its mailbox, in order. */
  public synchronized void passTo(ActorRef<?> successor) {
    receiver = successor.unsafeUpcast();
    unread.forEach(receiver::tell);
  }

  /** Fails the requests that a terminated receiver had begun to handle. The port stays open. */
  public void failBegunRequests(Optional<String> failure) {
    requests.failBegun(cause(failure));
  }

  /** Keeps the requests that a failed receiver had begun open, even if the port closes. */
  public OrphanedRequests orphanBegunRequests() {
    return requests.orphanBegun();
  }

  /** Returns whether any request to this port has been answered. */
  public boolean hasReplied() {
    return requests.hasReplied();
  }

  /** Returns for how long the receiver has let its asks time out, and answered none, if so. */
  public Optional<UnansweredAsks.Silence> silence() {
    return requests.silence();
  }

  /**
   * Returns true if the actor has begun to handle a request and has not replied. Long-running and
   * timed-out requests do not count.
   */
  public boolean owesReply() {
    return requests.isAnyAwaited();
  }

  /**
   * Closes the port. Unhandled messages are returned to their senders, and requests that the actor
   * has begun to handle fail.
   *
   * @param failure describes an unexpected termination, such as {@code failed: ...}
   */
  public void close(Optional<String> failure) {
    closingFailure = failure;
    isClosed = true;
    for (FromHere left = waiting.poll(); left != null; left = waiting.poll()) {
      left.outgoing.returned(whyClosed().orElseThrow());
    }
    unread.clear();
    requests.failAll(cause(failure));
  }

  private FailureCause cause(Optional<String> failure) {
    Optional<FailureCause> planned = failure.isEmpty() ? proc.refusal(id) : Optional.empty();
    return planned.orElseGet(
        () -> failure.map(FailureCause.ActorTerminated::new).orElse(AskFailure.STOPPED));
  }

  @Override
  public boolean isClosed() {
    return isClosed;
  }

  @Override
  public Optional<FailureCause> whyClosed() {
    return isClosed ? Optional.of(proc.missing(id)) : proc.refusal(id);
  }

  /** An envelope that has reached its port, and waits for its handler. */
  abstract static class Arrival extends Delivery implements DeadLetterSuppression {
    private final MessageEnvelope envelope;
    private @Nullable Object content;
    private @Nullable Queue<Arrival> keptIn;
    OpenRequests.@Nullable Request request; // null unless the envelope has a reply address

    private Arrival(MessageEnvelope envelope) {
      this.envelope = envelope;
    }

    final MessageEnvelope envelope() {
      return envelope;
    }

    /**
     * Returns the message as it was sent. Deserializes it first if it is still serialized, as after
     * waiting for an address.
     */
    final Object content() {
      if (content == null) {
        content = envelope.body().message();
      }
      return content;
    }

    /** Returns true if the message may be handled now. Call {@link #confirm} afterwards. */
    abstract boolean claim();

    /** Reports the outcome to a sender on this node. */
    void confirm() {}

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
    public final boolean mustWait(Runnable wake) {
      return request != null && request.mustWait(wake);
    }

    @Override
    public final boolean admit() {
      return request == null || request.admit(senderNanos());
    }

    @Override
    public final void onThrown() {
      if (request != null) {
        request.onThrown();
      }
    }

    @Override
    public final int fingerprint() {
      try {
        return content().hashCode();
      } catch (RuntimeException | StackOverflowError e) { // from the application's class
        return 0;
      }
    }

    @Override
    public final boolean begin() {
      if (keptIn != null) {
        keptIn.remove(this);
      }
      boolean begins = claim();
      if (request != null) {
        request.onDequeued(begins, super.trace());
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
    public final Trace trace() {
      return request == null ? super.trace() : request.trace();
    }

    @Override
    public final Labels headers() {
      return envelope.headers().labels();
    }

    @Override
    public final Optional<CastPoint> cast() {
      int rank = envelope.destination().owner().owner().rank().value();
      // The slice of a cast to a service has shards.
      return envelope
          .headers()
          .cast()
          .map(slice -> new CastPoint(slice, slice.rankOf(rank % slice.base().size())));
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
    boolean claim() {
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
    boolean claim() {
      return waiting.remove(this); // fast, because the envelope is usually near the head
    }

    @Override
    void confirm() {
      outgoing.begun();
    }

    @Override
    long senderNanos() {
      return AwakeClock.nanos();
    }
  }
}
