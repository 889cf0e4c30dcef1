package io.rankmesh.actor;

import akka.Done;
import akka.actor.typed.ActorRef;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.Point;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.Slice;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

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
   * <p>The future completes on Akka's default dispatcher; an actor receives it with {@code
   * pipeToSelf}. It has no timeout, because the message may wait in the mailbox of a busy actor.
   * Cancelling it does not withdraw the message.
   *
   * @return completes when the receiver has begun to handle the message; fails with {@link
   *     UndeliverableException} if the message is returned, and with IllegalStateException if the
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
   * Opens a channel to the other members of this actor's mesh. It is closed when the actor
   * terminates.
   *
   * @param name the same on all members; an actor can use each name once
   * @param messages a message of another class closes the channel
   * @param receiver called on the delivering thread: a thread of the link, or that of a sender on
   *     this node. Messages that were waiting are passed to it during this call. It is called in
   *     order for each sender, but concurrently for different ones. It must not block; its
   *     exceptions are logged.
   * @throws IllegalStateException if this actor has already opened a channel of this name, even one
   *     that is now closed, or if these are the ports of a client
   */
  <M> Channel<M> channel(String name, Class<M> messages, Consumer<M> receiver);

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
   * Returns the headers of the message that this actor is handling now. Empty when the message has
   * none, and when the actor is not handling a message.
   */
  Labels currentHeaders();

  /**
   * The position of an actor among the recipients of a cast.
   *
   * @param slice the ranks of the world that the cast was sent to
   * @param rank the rank of this actor within the slice, 0..size-1
   */
  record CastPoint(Slice slice, int rank) {
    /** Returns the rank and coordinates of this actor in the slice. */
    public Point point() {
      return slice.shape().point(rank);
    }

    /** Returns the number of recipients of the cast. */
    public int size() {
      return slice.size();
    }
  }

  /**
   * A named port with which the members of one actor mesh exchange messages outside their
   * mailboxes, so also while they are busy. Intended for libraries, such as collective operations.
   * {@link Ports#channel} opens a channel. Thread-safe; no method blocks.
   *
   * <p>A channel reaches only the members of the same spawn, never those of an earlier or later
   * actor mesh of the same name. For each rank, it stays with the member to which it sent its first
   * message. To reach the successor of a restarted member, open a channel with a new name.
   */
  interface Channel<M> extends AutoCloseable {
    /**
     * Sends a message to the channel of the same name of another member, or of this one. Messages
     * from one thread to one member arrive once and in order. A member on another node gets a copy,
     * which is serialized during this call. A member on this node gets the message object itself.
     *
     * <p>The message waits until the member has opened the channel. If the member's actor is not
     * spawned within {@code mesh.link.delivery-timeout}, the message is returned. Waiting messages
     * count towards the limits of {@code mesh.link}.
     *
     * <p>A returned message is reported only through the future. The future may complete on a
     * thread of the mesh, so its continuations must not block. Acknowledgements between nodes are
     * batched, so it may complete some milliseconds after the message has arrived.
     *
     * @param rank the member's rank in the world
     * @return completes when the member's receiver is called. Fails with {@link
     *     UndeliverableException} if the member has failed, stopped or closed the channel, its proc
     *     is lost or was stopped on request, the link has failed or is full, or this channel is
     *     closed. Fails with IllegalStateException if the ActorSystem terminates first.
     * @throws IllegalArgumentException if the rank is negative, or the message cannot be serialized
     */
    CompletableFuture<Done> deliver(int rank, M message);

    /** Completes when this channel is closed, by {@link #close} or because its actor terminated. */
    CompletableFuture<Done> whenClosed();

    /**
     * Closes this channel. Messages that were already passed to {@link #deliver} are still
     * transferred, and messages to this channel are returned. Does not wait for calls of the
     * receiver that have begun. A repetition has no effect.
     */
    @Override
    void close();
  }
}
