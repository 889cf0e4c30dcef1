package io.rankmesh.protocol;

import akka.actor.DeadLetterSuppression;
import io.rankmesh.actor.MeshSerializable;

/**
 * Marks a message that the parts of the mesh send to each other. It has a format that the
 * application's Jackson modules can't change, and no size limit.
 *
 * <p>Akka does not log such a message as a dead letter. Requests are repeated until they are
 * answered, so surplus replies are normal, and the sender reports a request that gets none.
 */
public interface ProtocolMessage extends MeshSerializable, DeadLetterSuppression {

  /** Acknowledges that a message was received and processed. */
  record Ack() implements ProtocolMessage {}

  /**
   * An expected rejection of a request: what was refused, why, and what the caller can do next.
   *
   * @param subject the world, rank or actor in readable form, such as {@code world train}
   * @param reason the reason, in one clause
   * @param next what the caller can do about it, as an imperative clause
   */
  record Refusal(String subject, String reason, String next) {
    /** Returns one line, as shown to users. */
    @Override
    public String toString() {
      return subject + ": " + reason + "; " + next;
    }
  }
}
