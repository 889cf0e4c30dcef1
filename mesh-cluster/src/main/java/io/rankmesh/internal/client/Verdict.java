package io.rankmesh.internal.client;

/**
 * What a {@link Goal} concludes from a state.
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
   * @param progress any value that changes when there is progress, which restarts the idle deadline
   */
  record Pending<T>(Object progress) implements Verdict<T> {}
}
