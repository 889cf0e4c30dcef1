package io.rankmesh.internal.proc.messaging;

import akka.actor.typed.ActorRef;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.CannotDeserialize;
import io.rankmesh.internal.link.CastBacklog;
import io.rankmesh.internal.link.Delivery;
import io.rankmesh.internal.link.LinkedProc.LocalReceiver;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.PortId;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A port of an actor or client of this proc. Thread-safe. */
final class LocalPort<M> implements LocalReceiver {
  private final PortId id;
  private final Class<M> messages;
  private final ActorRef<Object> receiver;
  private final boolean guarded;
  private final ProcMessaging ports;
  private final CastBacklog backlog = new CastBacklog();

  /** The messages from this node that have no outcome yet, and whose senders wait. */
  final Set<LocalDelivery> awaited = ConcurrentHashMap.newKeySet();

  private volatile Optional<String> failure = Optional.empty();
  private volatile boolean closed;

  /**
   * Creates a port.
   *
   * @param guarded whether an {@code ActorGuard} intercepts the messages of the receiver. The guard
   *     then checks whether the handling of a message may begin. Otherwise the handling begins when
   *     the port delivers the message.
   */
  LocalPort(
      PortId id, Class<M> messages, ActorRef<?> receiver, boolean guarded, ProcMessaging ports) {
    this.id = id;
    this.messages = messages;
    this.receiver = receiver.unsafeUpcast();
    this.guarded = guarded;
    this.ports = ports;
  }

  PortId id() {
    return id;
  }

  @Override
  public Arrival read(Payload payload) {
    if (closed) {
      return Arrival.rejected(ports.missing(id));
    }
    M message = ports.codec().decode(payload, messages);
    return (inbox, headers) -> hand(message, Delivery.of(message, headers, inbox));
  }

  @Override
  public Optional<UndeliverableReason> hand(Object message, Delivery delivery) {
    if (closed) {
      return Optional.of(ports.missing(id));
    }
    Optional<UndeliverableReason> refusal = whyClosed();
    if (refusal.isPresent()) {
      return refusal;
    }
    if (!messages.isInstance(message)) {
      return Optional.of(
          new CannotDeserialize(
              "expected a " + messages.getName() + ", got a " + message.getClass().getName()));
    }
    if (guarded) {
      receiver.tell(delivery);
    } else if (delivery.begin()) {
      receiver.tell(delivery.message());
    }
    return Optional.empty();
  }

  void close(Optional<String> error) {
    failure = error;
    closed = true;
    awaited.forEach(LocalDelivery::abandon);
  }

  @Override
  public Optional<String> failure() {
    return failure;
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public Optional<UndeliverableReason> whyClosed() {
    return ports.refusal(id);
  }

  @Override
  public CastBacklog backlog() {
    return backlog;
  }
}
