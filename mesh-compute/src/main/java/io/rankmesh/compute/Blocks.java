package io.rankmesh.compute;

import io.rankmesh.internal.compute.collective.Ranges;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Divides arrays and index ranges into consecutive blocks, one for each rank, and joins them.
 *
 * <pre>{@code
 * double[] whole = Blocks.concat(rank.allGather(part));                  // MPI_Allgatherv
 * int[] mine = Blocks.concat(rank.allToAll(Blocks.split(keys, counts))); // MPI_Alltoallv
 * }</pre>
 */
public final class Blocks {
  private Blocks() {}

  /**
   * Returns where a block starts when {@code length} elements are divided evenly. Block i covers
   * {@code start(length, blocks, i)} up to {@code start(length, blocks, i + 1)}, exclusive. The
   * first {@code length % blocks} blocks have one more element than the others.
   *
   * @param block from 0 to {@code blocks}, inclusive
   * @throws IllegalArgumentException if an argument is out of range
   */
  public static int start(int length, int blocks, int block) {
    if (length < 0 || blocks < 1 || block < 0 || block > blocks) {
      throw new IllegalArgumentException(
          "there is no block %s of %s in an array of length %s".formatted(block, blocks, length));
    }
    return block * (length / blocks) + Math.min(block, length % blocks);
  }

  /** Returns the number of elements in each block, as {@link #start} divides them. */
  public static int[] counts(int length, int blocks) {
    return IntStream.range(0, blocks)
        .map(block -> start(length, blocks, block + 1) - start(length, blocks, block))
        .toArray();
  }

  /**
   * Copies an array into blocks, as {@link #start} divides it.
   *
   * @param <A> an array type, such as {@code double[]}
   */
  public static <A> List<A> split(A array, int blocks) {
    return split(array, counts(Array.getLength(array), blocks));
  }

  /**
   * Copies an array into blocks of the given lengths.
   *
   * @param <A> an array type, such as {@code double[]}
   * @throws IllegalArgumentException if the counts do not add up to the length of the array
   */
  public static <A> List<A> split(A array, int[] counts) {
    int[] bounds = Ranges.bounds(Array.getLength(array), counts);
    List<A> blocks = new ArrayList<>(counts.length);
    for (int block = 0; block < counts.length; block++) {
      blocks.add(Ranges.copy(array, bounds[block], bounds[block + 1]));
    }
    return blocks;
  }

  /**
   * Copies blocks into one array.
   *
   * @param <A> an array type, such as {@code double[]}
   * @throws IllegalArgumentException if there are no blocks
   */
  public static <A> A concat(List<A> blocks) {
    if (blocks.isEmpty()) {
      throw new IllegalArgumentException(
          "there are no blocks to concatenate; only the root of a gather gets any");
    }
    long length = blocks.stream().mapToLong(Array::getLength).sum();
    A whole = Ranges.newLike(blocks.get(0), Math.toIntExact(length));
    int at = 0;
    for (A block : blocks) {
      System.arraycopy(block, 0, whole, at, Array.getLength(block));
      at += Array.getLength(block);
    }
    return whole;
  }
}
