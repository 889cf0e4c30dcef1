package io.rankmesh.internal.protocol;

import akka.Done;
import akka.actor.typed.ActorRef;
import java.util.concurrent.CompletionStage;

/**
 * Sends control messages of any size, such as the snapshot of a large world.
 *
 * <p>Messages to one recipient arrive in the order of the calls, but are not ordered with {@link
 * ActorRef#tell}. They must be immutable, because they are serialized later, on another thread.
 * Thread-safe; no method blocks.
 */
public interface ControlTransport {
  /**
   * Sends a message at most once, like {@link ActorRef#tell}.
   *
   * @return completes when this node no longer needs to run for the message to arrive. Fails with
   *     the reason, which is also logged, if the message is known not to have been delivered.
   */
  <T> CompletionStage<Done> send(ActorRef<T> recipient, T message);

  /**
   * Sends a message whose loss must be noticed.
   *
   * @return completes when the message was delivered, and otherwise fails with the reason. That is
   *     an IllegalArgumentException if the message itself is the cause.
   */
  <T> CompletionStage<Done> deliver(ActorRef<T> recipient, T message);

  /**
   * Returns whether a message to this recipient is in transit. A transfer that makes no progress
   * ends after {@code mesh.link.delivery-timeout}.
   */
  boolean isSendingTo(ActorRef<?> recipient);
}
