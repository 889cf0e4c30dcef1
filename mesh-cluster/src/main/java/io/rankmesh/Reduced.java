package io.rankmesh;

import java.util.List;
import java.util.SortedMap;

/**
 * The combined replies to an {@link Ask}. {@link #value} requires the reply of every rank, and
 * {@link #partialValue} accepts that some are missing.
 *
 * @param partialValue combined value, without the ranks in {@code failed}
 * @param failed failures by rank in the mesh or slice
 */
public record Reduced<R>(R partialValue, SortedMap<Integer, Reply.Failure<R>> failed) {
  /**
   * Returns the combined value of all ranks.
   *
   * @throws MeshException if a rank failed, with the reasons as in {@link Gathered#valuesOrThrow}
   */
  public R value() {
    if (!isComplete()) {
      throw Gathered.exception(
          failed.values(),
          "\n  so the reduced value is incomplete; ask again, or accept a part with partialValue()");
    }
    return partialValue;
  }

  /** Returns true if every rank has replied. */
  public boolean isComplete() {
    return failed.isEmpty();
  }

  /** Returns the messages of all failures, in rank order. */
  public List<String> failures() {
    return failed.values().stream().map(Reply.Failure::message).toList();
  }
}
