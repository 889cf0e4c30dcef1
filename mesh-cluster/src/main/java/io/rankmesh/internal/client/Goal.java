package io.rankmesh.internal.client;

import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.client.Verdict.Failed;
import io.rankmesh.internal.client.Verdict.Ignored;
import io.rankmesh.internal.client.Verdict.Outdated;
import io.rankmesh.internal.client.WaitLimits.Timeout;
import java.time.Instant;
import java.util.Optional;

/**
 * What a {@link WorldWaiter} waits for. A goal only judges: it sends no message, has no timer, and
 * is called by one thread at a time.
 *
 * @param <S> the state that the waiter reads from the control plane
 * @param <T> the result of the wait
 */
interface Goal<S, T> {
  WaitLimits limits();

  /** Judges a state that was read after the last change that the goal has found relevant. */
  Verdict<T> onState(S state, Instant now);

  /** Judges a change of the world. By default, only a change of its status is relevant. */
  default Verdict<T> onChange(WorldEvent.Change change, Instant now) {
    boolean isRelevant =
        change instanceof WorldEvent.Live
            || change instanceof WorldEvent.Unhealthy
            || change instanceof WorldEvent.Completed
            || change instanceof WorldEvent.Failed
            || change instanceof WorldEvent.Stopped
            || change instanceof WorldEvent.Evicted;
    return isRelevant ? new Outdated<>() : new Ignored<>();
  }

  /**
   * Judges a read that has failed, usually because the control plane is silent. By default, the
   * wait fails with the cause. It always ends if a deadline has expired.
   *
   * @param expired the deadline that has expired, if any
   */
  default Verdict<T> onReadFailure(String cause, Optional<Timeout> expired, Instant now) {
    return new Failed<>(cause);
  }

  /** Returns the error for a deadline that has expired. Goals without deadlines need none. */
  default String timedOut(Timeout expired, S state) {
    throw new IllegalStateException(this + " has no deadline");
  }
}
