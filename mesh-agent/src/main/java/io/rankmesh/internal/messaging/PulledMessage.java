package io.rankmesh.internal.messaging;

import io.rankmesh.actor.CastPoint;
import io.rankmesh.internal.telemetry.Trace;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.topology.Labels;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Delivery} of an envelope.
 *
 * @param content the message as it was sent
 * @param request null unless the envelope has a reply address
 */
record PulledMessage(MessageEnvelope envelope, Object content, @Nullable Request request)
    implements Delivery {

  @Override
  public Object message() {
    return request == null ? content : request.withReplyReference(content);
  }

  @Override
  public Labels headers() {
    return envelope.headers().labels();
  }

  @Override
  public Optional<CastPoint> cast() {
    int rank = envelope.destination().owner().owner().rank().value();
    // The slice of a cast to a service has shards.
    return envelope
        .headers()
        .cast()
        .map(slice -> new CastPoint(slice, slice.rankOf(rank % slice.base().size())));
  }

  @Override
  public Trace trace() {
    return request == null ? Trace.of(headers()) : request.trace();
  }

  @Override
  public int fingerprint() {
    try {
      return content.hashCode();
    } catch (RuntimeException | StackOverflowError e) { // from the application's class
      return 0;
    }
  }

  @Override
  public void onThrown() {
    if (request != null) {
      request.onThrown();
    }
  }
}
