package io.rankmesh.internal.client;

import java.util.List;

/**
 * What a {@link Goal} concludes from a state or a change.
 *
 * @param <T> the result of the wait
 */
sealed interface Verdict<T> {
  /** The wait ends with this result. */
  record Reached<T>(T result) implements Verdict<T> {}

  /** The wait ends with this error. */
  record Failed<T>(String error) implements Verdict<T> {}

  /**
   * The goal can't be reached, but a better explanation may be in transit. The wait ends with the
   * latest such error after {@code late-report-timeout}, unless another verdict ends it first.
   */
  record Failing<T>(String error) implements Verdict<T> {}

  /**
   * The wait continues.
   *
   * @param remaining what it waits for. A list that differs from the previous one is progress.
   */
  record Pending<T>(List<String> remaining) implements Verdict<T> {}

  /** The change may have reached the goal, so the waiter reads the state again. */
  record Outdated<T>() implements Verdict<T> {}

  /** The input says nothing about the goal. */
  record Ignored<T>() implements Verdict<T> {}
}
