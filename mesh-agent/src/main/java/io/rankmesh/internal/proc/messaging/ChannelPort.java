package io.rankmesh.internal.proc.messaging;

import akka.Done;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.ChannelClosed;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.internal.link.core.Inbox;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.topology.ActorId;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The receiving side of a channel. It exists from the first message or from the opening, whichever
 * comes first, and keeps messages until it is open. Thread-safe. The receiver is never called under
 * a lock.
 */
final class ChannelPort implements InboundPort {
  private static final Logger LOG = LoggerFactory.getLogger(ChannelPort.class);

  private final ActorId actor;
  private final String name;
  private final PayloadCodec codec;
  private final Queue<Incoming> waiting = new ArrayDeque<>(); // guarded by "this"
  private final CompletableFuture<Done> whenClosed = new CompletableFuture<>();
  private volatile Receiver<?> receiver; // null until no message waits, and after the close
  private volatile Optional<UndeliverableReason> closed = Optional.empty();

  /** A message on its way to the receiver. */
  interface Incoming {
    Object message();

    /** Returns true if the receiver may be called now. Called once. */
    boolean begin();

    /** The receiver was called. */
    default void onReceived() {}

    /** The receiver will not be called. */
    default void returnToSender(UndeliverableReason why) {}
  }

  /** A message from another node. The link reports its outcome. */
  private record Remote(Object message, Inbox inbox) implements Incoming {
    @Override
    public boolean begin() {
      return inbox.begin(System.nanoTime());
    }
  }

  private record Receiver<M>(Class<M> messages, Consumer<M> consumer) {
    void accept(Object message) {
      consumer.accept(messages.cast(message));
    }
  }

  ChannelPort(ActorId actor, String name, PayloadCodec codec) {
    this.actor = actor;
    this.name = name;
    this.codec = codec;
  }

  /** Passes the waiting messages to the receiver on this thread, and later ones as they arrive. */
  <M> void open(Class<M> messages, Consumer<M> consumer) {
    Receiver<M> opened = new Receiver<>(messages, consumer);
    for (Incoming next = nextOrOpen(opened); next != null; next = nextOrOpen(opened)) {
      receive(opened, next).ifPresent(next::returnToSender);
    }
  }

  private synchronized Incoming nextOrOpen(Receiver<?> opened) {
    if (waiting.isEmpty() && closed.isEmpty()) {
      receiver = opened;
    }
    return waiting.poll();
  }

  @Override
  public Arrival read(Payload payload) {
    if (closed.isPresent()) {
      return Arrival.rejected(closed.get());
    }
    Object message = codec.decode(payload, Object.class);
    return (inbox, headers) -> hand(new Remote(message, inbox));
  }

  /** Passes a message to the receiver, now or when it is set. Returns the reason for a refusal. */
  Optional<UndeliverableReason> hand(Incoming message) {
    Receiver<?> current = receiver;
    if (current == null) {
      synchronized (this) {
        current = receiver;
        if (current == null) {
          if (closed.isEmpty()) {
            waiting.add(message);
          }
          return closed;
        }
      }
    }
    return receive(current, message);
  }

  private Optional<UndeliverableReason> receive(Receiver<?> current, Incoming incoming) {
    Object message = incoming.message();
    if (!current.messages().isInstance(message)) {
      // A link can't return one waiting message and go on with the next.
      close(
          "has closed the channel %s, because it expected a %s and got a %s"
              .formatted(name, current.messages().getName(), message.getClass().getName()),
          /* isFailure= */ true);
      return closed;
    }
    if (incoming.begin()) {
      try {
        current.accept(message);
      } catch (Throwable e) { // must harm neither the link nor the sender
        LOG.error("{}: the receiver of the channel {} has failed", actor, name, e);
      }
      incoming.onReceived();
    }
    return Optional.empty();
  }

  /** Closes the port for a cause that continues a sentence about its actor. */
  void close(String cause, boolean isFailure) {
    close(new ChannelClosed(actor, cause, isFailure));
  }

  /** Returns the waiting messages and all later ones. The first reason is kept. */
  void close(UndeliverableReason why) {
    List<Incoming> left;
    synchronized (this) {
      if (closed.isPresent()) {
        return;
      }
      closed = Optional.of(why);
      receiver = null;
      left = List.copyOf(waiting);
      waiting.clear();
    }
    left.forEach(message -> message.returnToSender(why));
    whenClosed.complete(Done.getInstance());
  }

  /** Completes on the thread that closes the port. */
  CompletableFuture<Done> whenClosed() {
    return whenClosed;
  }

  @Override
  public boolean isClosed() {
    return closed.isPresent();
  }

  @Override
  public Optional<UndeliverableReason> whyClosed() {
    return closed;
  }
}
