package io.rankmesh.actor;

import akka.Done;
import akka.actor.typed.ActorRef;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.PortId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Sends and receives messages by name, for an actor or a client. Thread-safe; no method blocks.
 *
 * <p>Each message has one of three outcomes:
 *
 * <ul>
 *   <li>It is delivered once. Messages from this sender to one destination arrive in order.
 *   <li>It is returned to the sender with a reason, and was certainly not delivered.
 *   <li>It is returned as {@code Unknown} because the link failed while it was in flight. It may
 *       have been delivered before that, but is never delivered afterwards.
 * </ul>
 *
 * <p>During a planned restart, move or drain, messages to the inbox of an actor are returned as
 * {@link FailureCause.ProcLost}, with {@code isPlanned}.
 */
public interface Ports {
  /** Returns the actor that owns these ports: the sender of every message sent with them. */
  ActorId id();

  /**
   * Sends a message to a port by name.
   *
   * <p>A receiver on another node gets a copy. The message is serialized during this call, with the
   * serializer bound for its class. A receiver on this node gets the message object itself.
   *
   * @throws IllegalArgumentException if no serializer is bound for the message; names its class
   */
  void send(PortId destination, Object message);

  /**
   * Sends a message with headers, such as a trace id. The receiver reads them with {@link
   * #currentHeaders}.
   *
   * @param headers count towards the maximum size of the message
   */
  void send(PortId destination, Object message, Labels headers);

  /** Sends a message to an actor by name, such as {@code train[3].trainer[0]}. */
  default void send(ActorId destination, Object message) {
    send(destination.inbox(), message);
  }

  /**
   * Sends a message like {@link #send(PortId, Object)}, and returns its outcome. A returned message
   * is also reported as described in {@link #onReturned}, so it is not lost if the future is
   * ignored.
   *
   * <p>An actor receives the future with {@code pipeToSelf}. It has no timeout, because the message
   * may wait in the mailbox of a busy actor. Cancelling it does not withdraw the message.
   *
   * @return completes when the receiver has begun to handle the message; fails with {@link
   *     UndeliverableException} if the message is returned, and with {@code MeshException} if the
   *     ActorSystem terminates first
   * @throws IllegalArgumentException as {@link #send(PortId, Object)}
   */
  CompletableFuture<Done> deliver(PortId destination, Object message);

  /**
   * Sends a message to an actor by name, and returns its outcome: {@link #deliver(PortId, Object)}.
   */
  default CompletableFuture<Done> deliver(ActorId destination, Object message) {
    return deliver(destination.inbox(), message);
  }

  /**
   * Opens a new port and returns its name. Messages sent to the port are forwarded to {@code
   * receiver}.
   */
  <M> PortId open(Class<M> messages, ActorRef<M> receiver);

  /** Closes a port of this actor. Messages sent to a closed port are returned to their senders. */
  void close(PortId port);

  /**
   * Sets the actor that receives returned messages, replacing an earlier one. Without a receiver,
   * each returned message becomes a supervision event of the sender, and is logged as a warning.
   *
   * @param receiver an actor on this node
   */
  void onReturned(ActorRef<Undeliverable> receiver);

  /**
   * Returns this actor's position in the cast whose message it is handling now. Empty when the
   * message was sent to this actor alone, and when the actor is not handling a message.
   */
  Optional<CastPoint> currentCast();

  /**
   * Returns the headers of the message that this actor is handling now. In an OpenTelemetry trace,
   * they include those of W3C Trace Context. Empty when the message has none, and when the actor is
   * not handling a message.
   */
  Labels currentHeaders();
}
