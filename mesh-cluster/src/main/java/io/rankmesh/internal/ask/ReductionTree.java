package io.rankmesh.internal.ask;

import static java.util.Objects.requireNonNull;

import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * Combines the values of ranks with a grouping that depends only on the ranks, so that a
 * floating-point result does not depend on the order of arrival. Not thread-safe.
 *
 * <p>The ranks are the leaves of a binary tree: {@code ((0 1) (2 3)) ((4 5) (6 7))} and so on. A
 * block is the range of a subtree; its length is a power of two that divides its start. A block is
 * combined with its sibling as soon as both are complete.
 */
final class ReductionTree<T> {
  private final BinaryOperator<T> combine;
  private final NavigableMap<Integer, Block<T>> blocks = new TreeMap<>(); // by start; disjoint

  /** The combined value of the ranks {@code start} to {@code end - 1}. */
  private record Block<T>(int start, int end, T value) {

    private int siblingStart() {
      return start ^ (end - start);
    }

    private boolean isAsLongAs(Block<?> other) {
      return end - start == other.end - other.start;
    }
  }

  /**
   * Creates an empty tree.
   *
   * @param combine associative; its left argument comes from the lower ranks
   */
  ReductionTree(BinaryOperator<T> combine) {
    this.combine = combine;
  }

  /** Adds the value of a rank that has none yet. */
  void add(int rank, T value) {
    Block<T> block = new Block<>(rank, rank + 1, value);
    Block<T> sibling = blocks.get(block.siblingStart());
    while (sibling != null && sibling.isAsLongAs(block)) {
      blocks.remove(sibling.start());
      block = block.start() < sibling.start() ? join(block, sibling) : join(sibling, block);
      sibling = blocks.get(block.siblingStart());
    }
    blocks.put(block.start(), block);
  }

  private Block<T> join(Block<T> left, Block<T> right) {
    return new Block<>(left.start(), right.end(), combine.apply(left.value(), right.value()));
  }

  /** Combines all values, and skips the ranks that have none. Empty if no rank has one. */
  Optional<T> result() {
    return blocks.isEmpty() ? Optional.empty() : Optional.of(combined(blocks));
  }

  /**
   * Combines the values of these blocks in the order of the tree: splits them into the left and the
   * right subtree, and recurses.
   */
  private T combined(NavigableMap<Integer, Block<T>> some) {
    int first = some.firstKey();
    int last = some.lastKey();
    if (first == last) {
      return requireNonNull(some.get(first)).value();
    }
    int middle = last & -Integer.highestOneBit(first ^ last);
    return combine.apply(
        combined(some.headMap(middle, false)), combined(some.tailMap(middle, true)));
  }
}
