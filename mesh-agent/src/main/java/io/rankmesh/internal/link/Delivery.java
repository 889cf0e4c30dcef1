package io.rankmesh.internal.link;

import io.rankmesh.actor.CastPoint;
import io.rankmesh.internal.telemetry.Trace;
import io.rankmesh.topology.Labels;
import java.util.Optional;

/**
 * A message in the mailbox of an actor. The actor handles the message only if {@link #begin} allows
 * it at that moment.
 */
public abstract class Delivery { // a class: instanceof is faster than for an interface

  /** Returns the headers of the message. */
  public Labels headers() {
    return Labels.none();
  }

  /** Returns true if the message may be handled now. Called once. */
  public abstract boolean begin();

  /**
   * Returns true if the message is an ask whose timeout has passed. The actor must then skip it,
   * and owes no reply. Called after {@link #begin}.
   */
  public boolean dropIfExpired() {
    return false;
  }

  /** Returns the message. Called after {@link #begin}, by the actor that handles the message. */
  public abstract Object message();

  /** Returns the trace in which the handler runs. Called after {@link #begin}. */
  public Trace trace() {
    return Trace.of(headers());
  }

  /** Returns how the message was cast, or empty if it was sent to this actor alone. */
  public Optional<CastPoint> cast() {
    return Optional.empty();
  }
}
