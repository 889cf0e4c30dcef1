package io.rankmesh.internal.messaging;

import io.rankmesh.actor.CastPoint;
import io.rankmesh.internal.telemetry.Trace;
import io.rankmesh.topology.Labels;
import java.util.Optional;

/** A message that an actor has pulled from its port, and now handles. */
public interface Delivery {
  /** Returns the message. For an ask, this runs the constructor of its record, which may throw. */
  Object message();

  default Labels headers() {
    return Labels.none();
  }

  /** Returns how the message was cast, or empty if it was sent to this actor alone. */
  default Optional<CastPoint> cast() {
    return Optional.empty();
  }

  /** Returns the trace in which the handler runs. */
  default Trace trace() {
    return Trace.of(headers());
  }

  /** Returns a hash code that is equal for a repetition of the message. */
  default int fingerprint() {
    return 0;
  }

  /** Records that the actor has thrown while it was handling this message. */
  default void onThrown() {}
}
