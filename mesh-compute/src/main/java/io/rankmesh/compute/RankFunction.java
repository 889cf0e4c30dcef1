package io.rankmesh.compute;

import java.io.Serializable;

/**
 * A function that {@link Compute#run} calls on every rank. The values that it captures must be
 * records, or {@link Serializable}.
 *
 * @param <R> type of the result
 */
@FunctionalInterface
public interface RankFunction<R> extends Serializable {
  /** Computes the result of one rank, which must not be null. May block. */
  R apply(RankContext rank) throws Exception;
}
