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

  /** Judges the latest state. States in between may be skipped, and one may be repeated. */
  Verdict<T> judge(S state, Instant now);

  /**
   * Returns the error for a read that has failed, usually because the control plane is silent. If
   * it is empty, the wait continues until a deadline has expired.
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
