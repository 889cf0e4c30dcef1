package io.rankmesh.compute;

import java.io.Serializable;

/**
 * A function that {@link Compute#map} calls for each item. It is serialized and sent to the ranks
 * like a {@link RankFunction}.
 *
 * @param <T> type of the items
 * @param <R> type of the results
 */
@FunctionalInterface
public interface TaskFunction<T, R> extends Serializable {
  /**
   * Computes the result of one item, which must not be null. May block, and may be called again for
   * the same item if a rank is lost.
   */
  R apply(TaskContext rank, T item) throws Exception;
}
