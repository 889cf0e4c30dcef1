package io.rankmesh.internal.compute.collective;

import java.lang.reflect.Array;
import java.util.Arrays;
import java.util.stream.IntStream;

/** Helpers that divide and copy arrays of any element type. */
public final class Ranges {
  private Ranges() {}

  /**
   * Returns the start offsets of consecutive blocks with these element counts, followed by {@code
   * length}.
   */
  public static int[] bounds(int length, int[] counts) {
    if (IntStream.of(counts).anyMatch(count -> count < 0)
        || IntStream.of(counts).asLongStream().sum() != length) {
      throw new IllegalArgumentException(
          "the counts %s do not divide an array of length %s"
              .formatted(Arrays.toString(counts), length));
    }
    int[] bounds = new int[counts.length + 1];
    for (int block = 0; block < counts.length; block++) {
      bounds[block + 1] = bounds[block] + counts[block];
    }
    return bounds;
  }

  public static <A> A copy(A array, int from, int to) {
    A copy = newLike(array, to - from);
    System.arraycopy(array, from, copy, 0, to - from);
    return copy;
  }

  @SuppressWarnings("unchecked") // the new array has the class of the given one
  public static <A> A newLike(A array, int length) {
    return (A) Array.newInstance(array.getClass().getComponentType(), length);
  }
}
