package io.rankmesh.internal.messaging;

import akka.actor.typed.ActorRef;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.CannotDeserialize;
import io.rankmesh.internal.link.LinkedProc;
import io.rankmesh.internal.link.core.DeliveryCounter;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.internal.telemetry.Trace;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.PortId;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The only queue of an actor's casts, asks and messages by name, from any node. Its mailbox gets a
 * {@link Token} for each, with which it pulls the oldest one. A message is deserialized only then,
 * so a slow one delays no other actor. Thread-safe.
 */
public final class MailboxPort implements InboundPort {
  private static final Token.Puller UNGUARDED =
      new Token.Puller() {
        @Override
        public Object read(MessageBody body) {
          return body.message();
        }

        @Override
        public void onMissed() {}
      };

  private final Router router;
  private final LinkedProc proc;
  private final PortId id;
  private final Class<?> messages;
  private final boolean isGuarded;
  private final OpenRequests requests;
  private final Queue<Arrival> queue = new ConcurrentLinkedQueue<>();
  private final Token token = new Next();
  private volatile ActorRef<Object> receiver;
  private volatile boolean isClosed;
  private volatile Optional<String> closingFailure = Optional.empty(); // set before isClosed

  private MailboxPort(
      Router router,
      LinkedProc proc,
      PortId id,
      Class<?> messages,
      ActorRef<?> receiver,
      boolean isGuarded,
      OpenRequests requests) {
    this.router = router;
    this.proc = proc;
    this.id = id;
    this.messages = messages;
    this.receiver = receiver.unsafeUpcast();
    this.isGuarded = isGuarded;
    this.requests = requests;
  }

  /** Returns a port for any ActorRef. It has no queue, so a message is delivered on arrival. */
  public static MailboxPort plain(
      Router router, LinkedProc proc, PortId id, Class<?> messages, ActorRef<?> receiver) {
    var requests = new OpenRequests(router, proc, id.owner(), Optional.empty(), Optional.empty());
    return new MailboxPort(router, proc, id, messages, receiver, /* isGuarded= */ false, requests);
  }

  /**
   * Returns the inbox of an actor whose {@code ActorGuard} pulls the messages.
   *
   * @param service present if the actor is its member
   * @param work counts the asks that the actor has begun, if it has a prepared value
   */
  public static MailboxPort guarded(
      Router router,
      LinkedProc proc,
      ActorId actor,
      Class<?> messages,
      ActorRef<?> receiver,
      Optional<ServiceSpec<?>> service,
      Optional<OngoingWork> work) {
    var requests = new OpenRequests(router, proc, actor, service, work);
    return new MailboxPort(
        router, proc, actor.inbox(), messages, receiver, /* isGuarded= */ true, requests);
  }

  public OpenRequests requests() {
    return requests;
  }

  /** A large message is read ahead, so that the link can reuse the memory of its fragments. */
  @Override
  public MessageBody read(Payload payload) {
    return isGuarded && payload.size() <= router.links.settings().frameBytes()
        ? MessageBody.serialized(Object.class, payload, new ReadOnce(router.codec))
        : MessageBody.of(router.codec.consume(payload, Object.class));
  }

  @Override
  public boolean mayBlockInRead() {
    return !isGuarded && messages != ProcMessage.class;
  }

  @Override
  public Optional<FailureCause> receive(
      MessageEnvelope envelope, DeliveryCounter inbox, long number) {
    return offer(new Arrival.FromLink(envelope, inbox, number));
  }

  /** Takes an envelope from this node. Returns the reason if the caller must return it instead. */
  public Optional<FailureCause> receive(Outgoing message) {
    return offer(new Arrival.FromHere(message));
  }

  private Optional<FailureCause> offer(Arrival arrival) {
    Optional<FailureCause> closed = whyClosed();
    if (closed.isPresent()) {
      return closed;
    }
    if (arrival.envelope.headers().replyTo().isPresent()) {
      arrival.request = new Request(requests, arrival.envelope, router.nanos());
      arrival.request.listen();
    }
    if (!isGuarded) {
      return forward(arrival);
    }
    synchronized (this) { // gives the tokens of concurrent senders the order of their messages
      queue.add(arrival);
      receiver.tell(token);
    }
    if (isClosed) { // a concurrent close() may have missed it
      close(closingFailure);
    }
    return Optional.empty();
  }

  private Optional<FailureCause> forward(Arrival arrival) {
    try {
      begin(arrival, read(arrival, UNGUARDED), router.nanos())
          .ifPresent(delivery -> {
            requests.closeOverdue(router.nanos());
            Trace.Scope trace = delivery.trace().enter(); // a Java agent passes it on
            try (trace) {
              receiver.tell(delivery.message());
            }
          });
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.of(unreadable(arrival, e));
    }
  }

  /** Returns the message of an envelope, or throws why the receiver can't take it. */
  private Object read(Arrival arrival, Token.Puller actor) {
    MessageBody body = arrival.envelope.body();
    Object content = body.needsReading() ? actor.read(body) : body.message();
    if (!messages.isInstance(content)) {
      throw new IllegalArgumentException(
          "expected a " + messages.getName() + ", got a " + content.getClass().getName());
    }
    if (arrival.request != null) {
      arrival.request.onRead(content);
    }
    return content;
  }

  private static FailureCause unreadable(Arrival arrival, IllegalArgumentException error) {
    if (arrival.request != null) {
      arrival.request.onDropped();
    }
    return new CannotDeserialize(String.valueOf(error.getMessage()));
  }

  private Optional<Delivery> begin(Arrival arrival, Object content, long now) {
    Request request = arrival.request;
    if (!arrival.claim()) {
      if (request != null) {
        request.onUndelivered();
      }
      return Optional.empty();
    }
    if (request != null) {
      request.onDelivered(arrival, now);
    }
    arrival.confirm();
    if (isClosed) { // a concurrent close() may have missed the request
      close(closingFailure);
    }
    return Optional.of(new PulledMessage(arrival.envelope, content, request));
  }

  /** Replaces a terminated receiver. Its successor gets the messages that are left, in order. */
  public synchronized void passTo(ActorRef<?> successor) {
    requests.member = SessionHeader.ofNewMember();
    receiver = successor.unsafeUpcast();
    for (int left = queue.size(); left > 0; left--) {
      receiver.tell(token);
    }
  }

  /** Fails the requests that a terminated receiver had begun to handle. The port stays open. */
  public void failBegunRequests(Optional<String> failure) {
    requests.failBegun(cause(failure));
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
    for (Arrival left = queue.poll(); left != null; left = queue.poll()) {
      if (left.request != null) {
        left.request.onDropped();
      }
      left.drop(proc.missing(id));
    }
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

  /** A pull may race with a close. The one that removes an envelope reports its outcome. */
  private final class Next extends Token {
    @Override
    public boolean mustWait(Runnable wake) {
      Arrival next = queue.peek();
      return next != null && next.request != null && requests.isFull(wake);
    }

    @Override
    public Optional<Delivery> pull(Puller actor) {
      Arrival next = queue.peek();
      if (next == null || isClosed) {
        actor.onMissed();
        return Optional.empty();
      }
      Object content;
      try {
        content = read(next, actor);
      } catch (IllegalArgumentException e) {
        if (queue.remove(next)) {
          next.reject(unreadable(next, e));
        }
        return Optional.empty();
      }
      long now = next.request == null ? 0 : router.nanos(); // only asks need the time
      Optional<Delivery> delivery =
          queue.remove(next) ? begin(next, content, now) : Optional.empty();
      if (delivery.isEmpty()) {
        actor.onMissed();
      }
      return delivery.filter(_ -> next.request == null || next.request.admit(now));
    }

    @Override
    public String toString() {
      return "a message to " + id;
    }
  }

  /** Deserializes the payload of a cast for the first member that pulls it, and for the others. */
  private static final class ReadOnce implements Function<Payload, Object> {
    private final PayloadCodec codec;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable Object message;

    ReadOnce(PayloadCodec codec) {
      this.codec = codec;
    }

    @Override
    public Object apply(Payload payload) {
      try {
        lock.lockInterruptibly();
      } catch (InterruptedException e) {
        throw new IllegalArgumentException("interrupted while another member was reading it", e);
      }
      try {
        if (message == null) {
          message = codec.consume(payload, Object.class);
        }
        return message;
      } finally {
        lock.unlock();
      }
    }
  }
}
