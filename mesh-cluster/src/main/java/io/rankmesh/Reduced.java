package io.rankmesh;

import java.util.List;
import java.util.SortedMap;

/**
 * The combined replies of all members that replied to an {@link Ask}.
 *
 * @param value combined value, without the ranks in {@code failed}
 * @param failed failures by rank in the mesh or slice
 */
public record Reduced<R>(R value, SortedMap<Integer, Reply.Failure<R>> failed) {
  /** Returns true if the value includes the reply of every rank. */
  public boolean isComplete() {
    return failed.isEmpty();
  }

  /** Returns the messages of all failures, in rank order. */
  public List<String> failures() {
    return failed.values().stream().map(Reply.Failure::message).toList();
  }

  /**
   * Returns the value if it includes the reply of every rank.
   *
   * @throws MeshException if a rank failed; the message lists the failed ranks and the reasons
   */
  public R valueOrThrow() {
    if (!isComplete()) {
      throw new MeshException(
          String.join("\n", failures()),
          failed.values().stream().map(Reply.Failure::cause).toList());
    }
    return value;
  }
}
