package io.rankmesh.actor;

import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.PortId;
import java.util.OptionalLong;

/**
 * A message that was returned to its sender, with the cause. {@code toString} describes the message
 * and the cause in one line.
 *
 * <p>Thread-safe. It is not serializable, and so stays on the sender's node.
 */
public interface Undeliverable {
  /** Returns the actor or client that sent the message. */
  ActorId sender();

  /** Returns the port that the message was addressed to. */
  PortId destination();

  /** Returns the rank of the receiver in its world. */
  default int rank() {
    return destination().owner().owner().rank().value();
  }

  FailureCause cause();

  /**
   * Returns true if the message was certainly not delivered. Otherwise the cause is {@link
   * FailureCause.Unknown}: it may have been delivered, but is never delivered afterwards.
   */
  default boolean isCertain() {
    return !(cause() instanceof FailureCause.Unknown);
  }

  /**
   * Returns the message. If it was serialized, each call deserializes a copy on the calling thread.
   *
   * @throws IllegalArgumentException if the message cannot be deserialized
   */
  Object message();

  /** Returns the class of the message, without deserializing it. */
  Class<?> messageType();

  /**
   * Returns the size of the serialized message. It is an estimate for a cast that has stayed on the
   * sender's node, and empty for such a message by name.
   */
  OptionalLong sizeBytes();
}
