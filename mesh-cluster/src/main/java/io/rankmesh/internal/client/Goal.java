package io.rankmesh.internal.client;

import io.rankmesh.internal.client.WaitLimits.Timeout;
import java.time.Instant;
import java.util.Optional;

/**
 * What a {@link WorldWaiter} waits for. A goal only judges: it sends no message, has no timer, and
 * is called by one thread at a time.
 *
 * @param <S> the state that it judges
 * @param <T> the result of the wait
 */
interface Goal<S, T> {
  default WaitLimits limits() {
    return WaitLimits.NONE;
  }

  /**
   * Decides from the latest state whether the wait succeeds, fails or continues. The {@link
   * WorldWaiter} may skip states, or pass the same one twice.
   */
  Verdict<T> judge(S state, Instant now);

  /**
   * Called when the {@link WorldWaiter} can't read the state from the control plane. Returns the
   * error that ends the wait, or empty to keep waiting.
   *
   * @param expired the deadline that has expired, if any
   */
  default Optional<String> onReadFailure(String cause, Optional<Timeout> expired) {
    return limits().equals(WaitLimits.NONE) ? Optional.empty() : Optional.of(cause);
  }

  /** Returns the error for a deadline that has expired. Goals without deadlines need none. */
  default String timedOut(Timeout expired, S state) {
    throw new IllegalStateException(this + " has no deadline");
  }
}
