package io.rankmesh.internal.cast;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * Combines the values of ranks with a grouping that depends only on the ranks, so that a
 * floating-point result depends neither on the order of arrival nor on the node that computes a
 * part of it. Not thread-safe.
 *
 * <p>The ranks are the leaves of a binary tree: {@code ((0 1) (2 3)) ((4 5) (6 7))} and so on. A
 * block is the range of a subtree; its length is a power of two that divides its start. A block is
 * combined with its sibling as soon as both are complete. Two blocks are either disjoint or nested,
 * so a value that is added twice is recognized.
 */
public final class ReductionTree<T> {
  private final BinaryOperator<T> combine;
  private final NavigableMap<Integer, Block<T>> blocks = new TreeMap<>(); // by start; disjoint

  /** The combined value of the ranks {@code start} to {@code end - 1}. */
  record Block<T>(int start, int end, T value) {
    Block {
      if (Integer.bitCount(end - start) != 1 || start % (end - start) != 0) {
        throw new IllegalArgumentException("[" + start + ", " + end + ") is not a block");
      }
    }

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
  public ReductionTree(BinaryOperator<T> combine) {
    this.combine = combine;
  }

  /**
   * Adds the value of a block, unless it is already included. If {@code combine} throws, the tree
   * keeps both of its arguments.
   *
   * @throws IllegalArgumentException if the range is not a block
   */
  public void add(int start, int end, T value) {
    Block<T> block = new Block<>(start, end, value);
    Map.Entry<Integer, Block<T>> before = blocks.floorEntry(start);
    if (before != null && before.getValue().end() >= end) {
      return;
    }
    while (true) {
      blocks.subMap(block.start(), block.end()).clear();
      blocks.put(block.start(), block);
      Block<T> sibling = blocks.get(block.siblingStart());
      if (sibling == null || !sibling.isAsLongAs(block)) {
        return;
      }
      block = block.start() < sibling.start() ? join(block, sibling) : join(sibling, block);
    }
  }

  private Block<T> join(Block<T> left, Block<T> right) {
    return new Block<>(left.start(), right.end(), combine.apply(left.value(), right.value()));
  }

  /** Returns the blocks that cannot be combined further, in rank order. */
  List<Block<T>> blocks() {
    return List.copyOf(blocks.values());
  }

  /** Combines all values, and skips the ranks that have none. Empty if no rank has one. */
  public Optional<T> result() {
    return blocks.isEmpty() ? Optional.empty() : Optional.of(combined(blocks));
  }

  /** Splits the blocks as their lowest common ancestor does. */
  private T combined(NavigableMap<Integer, Block<T>> some) {
    int first = some.firstKey();
    int last = some.lastKey();
    if (first == last) {
      return some.get(first).value();
    }
    int middle = last & -Integer.highestOneBit(first ^ last);
    return combine.apply(
        combined(some.headMap(middle, false)), combined(some.tailMap(middle, true)));
  }
}
