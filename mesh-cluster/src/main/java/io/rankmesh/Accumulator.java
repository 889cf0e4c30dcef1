package io.rankmesh;

/**
 * Folds replies into a running value.
 *
 * @param <A> type of the running value
 * @param <R> type of the replies
 */
@FunctionalInterface
public interface Accumulator<A, R> {
  /** Returns the new running value after the reply of a rank. */
  A apply(A value, int rank, R reply);
}
