package io.rankmesh.internal.ask;

import io.rankmesh.internal.messaging.Cast;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Prepares the messages of an ask that may be sent a second time, to other replicas. A message that
 * is a template is created only once, because the caller may have changed its source since.
 */
public final class RepeatableMessages {
  private Optional<AskMessages.Prepared> templates = Optional.empty();

  /**
   * @param onPrepared receives the envelopes, which can be withdrawn
   */
  AskMessages.Prepared prepare(
      AskMessages<?, ?> request, AskMessages.Caller caller, Consumer<Cast> onPrepared) {
    AskMessages.Prepared original = templates.orElseGet(() -> request.prepare(caller));
    AskMessages.Prepared copy =
        new AskMessages.Prepared(
            original.cast().copyFor(caller.receivers()), original.slot(), original.expectsStatus());
    templates = Optional.of(copy).filter(it -> it.slot().isPresent());
    onPrepared.accept(copy.cast());
    return copy;
  }
}
