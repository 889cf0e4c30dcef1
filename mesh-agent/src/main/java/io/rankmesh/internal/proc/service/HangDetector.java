package io.rankmesh.internal.proc.service;

import io.rankmesh.internal.messaging.UnansweredAsks.Silence;
import io.rankmesh.internal.proc.lifecycle.ActorThread.Observation;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Decides from regular checks whether a member hangs. Not thread-safe. */
final class HangDetector {
  private final Duration timeout;
  private Optional<Observation> handler = Optional.empty();
  private Instant handlerSeenAt = Instant.MIN;

  HangDetector(Duration timeout) {
    this.timeout = timeout;
  }

  /** Returns whether all checks for the hang timeout have found the same call of a handler. */
  boolean hangsInHandler(Optional<Observation> observed, Instant now) {
    if (!observed.equals(handler)) {
      handler = observed;
      handlerSeenAt = now;
    }
    return observed.filter(Observation::isBusy).isPresent()
        && !now.isBefore(handlerSeenAt.plus(timeout));
  }

  /** Describes a silence that has lasted for the hang timeout. */
  Optional<String> hangsInAsks(Optional<Silence> silence) {
    return silence
        .filter(it -> it.duration().compareTo(timeout) >= 0)
        .map(it ->
            "answering no ask for %d s, while %d that it had begun, such as a %s, have timed out or been answered by another replica"
                .formatted(it.duration().toSeconds(), it.asks(), it.type().getSimpleName()));
  }
}
