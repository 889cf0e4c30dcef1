package io.rankmesh.internal.cast;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.internal.link.core.Holds.Running;

/** A cast, ask or message by name, as the {@link CastHolds} see it. */
public interface Held {
  /** Sends the message to the successor on a rank. */
  void resend(int rank, Running proc);

  /** Returns the message for a rank to its sender. */
  void abandon(int rank, UndeliverableReason why);
}
