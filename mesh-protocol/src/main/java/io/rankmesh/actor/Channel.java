package io.rankmesh.actor;

import akka.Done;
import java.util.concurrent.CompletableFuture;

/**
 * A named port with which the members of one actor mesh exchange messages outside their mailboxes,
 * so also while they are busy. Intended for libraries, such as collective operations. {@link
 * Ports#channel} opens a channel. Thread-safe; no method blocks.
 *
 * <p>A channel reaches only the members of the same spawn, never those of an earlier or later actor
 * mesh of the same name. For each rank, it stays with the member to which it sent its first
 * message. To reach the successor of a restarted member, open a channel with a new name.
 */
public interface Channel<M> extends AutoCloseable {
  /**
   * Sends a message to the channel of the same name of another member, or of this one. Messages
   * from one thread to one member arrive once and in order. A member on another node gets a copy,
   * which is serialized during this call. A member on this node gets the message object itself.
   *
   * <p>The message waits until the member has opened the channel. If the member's actor is not
   * spawned within {@code mesh.link.delivery-timeout}, the message is returned. Waiting messages
   * count towards the limits of {@code mesh.link}.
   *
   * <p>A returned message is reported only through the future. The future may complete on a thread
   * of the mesh, so its continuations must not block. Acknowledgements between nodes are batched,
   * so it may complete some milliseconds after the message has arrived.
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
   * transferred, and messages to this channel are returned. Does not wait for calls of the receiver
   * that have begun. A repetition has no effect.
   */
  @Override
  void close();
}
