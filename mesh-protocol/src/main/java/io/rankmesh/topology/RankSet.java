package io.rankmesh.topology;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A set of ranks of a world in a compact form. In a message, any set of ranks below n takes less
 * than n bytes, and consecutive ranks take a few bytes.
 *
 * @param runs alternating run lengths from rank 0 on: the number of ranks that are not in the set,
 *     then the number that are, and so on. The list has an even length. All lengths except the
 *     first are at least 1.
 */
@JsonTypeName("rank-set")
public record RankSet(@JsonValue List<Integer> runs) {
  private static final RankSet NONE = new RankSet(List.of());

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  public RankSet {
    runs = List.copyOf(runs);
    long end = 0;
    for (int i = 0; i < runs.size(); i++) {
      if (runs.get(i) < (i == 0 ? 0 : 1)) {
        throw new IllegalArgumentException("run " + i + " of ranks is too short: " + runs);
      }
      end += runs.get(i);
    }
    if (runs.size() % 2 != 0 || end > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(
          "rank runs must have an even length and fit an int: " + runs);
    }
  }

  public static RankSet none() {
    return NONE;
  }

  /** Returns the ranks {@code from}..{@code to - 1}; empty when {@code from >= to}. */
  public static RankSet range(int from, int to) {
    return from < to ? new RankSet(List.of(from, to - from)) : NONE;
  }

  /** Returns the set of the given ranks. They may be unsorted and contain duplicates. */
  public static RankSet of(IntStream ranks) {
    List<Integer> runs = new ArrayList<>();
    int end = 0;
    for (int rank : ranks.sorted().distinct().toArray()) {
      int last = runs.size() - 1;
      if (rank == end && last >= 0) {
        runs.set(last, runs.get(last) + 1);
      } else {
        runs.add(rank - end);
        runs.add(1);
      }
      end = rank + 1;
    }
    return new RankSet(runs);
  }

  /** Returns the set of the given ranks. */
  public static RankSet of(Collection<Integer> ranks) {
    return of(ranks.stream().mapToInt(Integer::intValue));
  }

  public boolean isEmpty() {
    return runs.isEmpty();
  }

  public int size() {
    return IntStream.range(0, runs.size() / 2).map(i -> runs.get(2 * i + 1)).sum();
  }

  /** Returns the highest rank plus 1, or 0 for an empty set. */
  public int end() {
    return runs.stream().mapToInt(Integer::intValue).sum();
  }

  public boolean contains(int rank) {
    int end = 0;
    for (int i = 0; i < runs.size(); i++) {
      end += runs.get(i);
      if (rank < end) {
        return i % 2 != 0;
      }
    }
    return false;
  }

  /** Returns the ranks in ascending order. */
  public IntStream stream() {
    return ranges().stream().flatMapToInt(range -> IntStream.range(range[0], range[1]));
  }

  /** Returns text such as {@code 0-24999, 25001}. */
  @Override
  public String toString() {
    return ranges().stream()
        .map(range -> range[0] + (range[1] - range[0] == 1 ? "" : "-" + (range[1] - 1)))
        .collect(Collectors.joining(", "));
  }

  private List<int[]> ranges() {
    List<int[]> ranges = new ArrayList<>(runs.size() / 2);
    int end = 0;
    for (int i = 0; i < runs.size(); i += 2) {
      int from = end + runs.get(i);
      end = from + runs.get(i + 1);
      ranges.add(new int[] {from, end});
    }
    return ranges;
  }
}
