package io.rankmesh.protocol.cast;

import io.rankmesh.actor.FailureKind;
import io.rankmesh.protocol.routing.Payload;

/** The outcome of an ask for one member. */
public sealed interface MemberReply {
  /** The member has replied. */
  record Value(Payload value) implements MemberReply {}

  /**
   * The member has not replied and never will.
   *
   * @param cause the reason, starting with the name of the actor
   */
  record Failure(FailureKind kind, String cause) implements MemberReply {}
}
