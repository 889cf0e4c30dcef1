package io.rankmesh.internal.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/**
 * A time series of bounded length that covers all points ever added. The newest points, up to a
 * third of the capacity, are kept as they are. Older points are merged into buckets of equal width,
 * and that width doubles whenever there are too many buckets.
 */
final class Downsampler<T extends Downsampler.Point<T>> {
  static final int MIN_CAPACITY = 3;

  interface Point<T> {
    /**
     * Merges this point with the next one.
     *
     * @param share the weight of {@code next}: its fraction of the samples of both points
     */
    T merge(T next, double share);
  }

  private record Bucket<T extends Point<T>>(T point, long samples) {
    Bucket<T> merge(Bucket<T> next) {
      long both = samples + next.samples;
      return new Bucket<>(point.merge(next.point, (double) next.samples / both), both);
    }
  }

  private final Deque<T> recent = new ArrayDeque<>();
  private List<Bucket<T>> older = new ArrayList<>();
  private long width = 1;

  /** Adds a point, and merges until at most {@code capacity} are left. */
  void add(T point, int capacity) {
    recent.add(point);
    while (recent.size() > capacity / 3) {
      append(new Bucket<>(recent.remove(), 1));
    }
    while (older.size() > capacity - capacity / 3) {
      List<Bucket<T>> narrow = older;
      older = new ArrayList<>();
      width *= 2;
      narrow.forEach(this::append);
    }
  }

  private void append(Bucket<T> bucket) {
    int last = older.size() - 1;
    if (last >= 0 && older.get(last).samples + bucket.samples <= width) {
      older.set(last, older.get(last).merge(bucket));
    } else {
      older.add(bucket);
    }
  }

  /** Returns the points, oldest first. */
  Stream<T> points() {
    return Stream.concat(older.stream().map(Bucket::point), recent.stream());
  }
}
