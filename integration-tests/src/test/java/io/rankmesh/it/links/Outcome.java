package io.rankmesh.it.links;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.Overflow;

/** The outcomes of a message in a trial. */
enum Outcome {
  /** The receiver has begun to handle the message. */
  BEGUN,
  /** The message has arrived with other content than was sent. */
  DAMAGED,
  /** The message has arrived after a later one. */
  REORDERED,
  /** The message was returned because too many messages were waiting. */
  OVERFLOW,
  /** The message was returned as certainly not delivered. */
  NOT_DELIVERED,
  /** The message was returned and may have been delivered. */
  UNKNOWN;

  static Outcome of(FailureCause reason) {
    if (reason instanceof Overflow) {
      return OVERFLOW;
    }
    return reason instanceof FailureCause.Unknown ? UNKNOWN : NOT_DELIVERED;
  }
}
