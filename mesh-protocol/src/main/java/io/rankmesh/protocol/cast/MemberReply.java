package io.rankmesh.protocol.cast;

import io.rankmesh.actor.FailureKind;
import io.rankmesh.protocol.routing.Payload;

/** The outcome of a question for one member. */
public sealed interface MemberReply {
  /** The member has answered. */
  record Value(Payload value) implements MemberReply {}

  /**
   * The member has not answered and will not answer.
   *
   * @param cause the reason, starting with the name of the actor
   */
  record Failure(FailureKind kind, String cause) implements MemberReply {}
}
