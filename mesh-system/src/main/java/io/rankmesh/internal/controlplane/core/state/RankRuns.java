package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.topology.RankSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** A mutable {@link RankSet}. Its memory grows with the number of runs, not of ranks. */
public final class RankRuns {
  /** The end of each run, exclusive, by its first rank. */
  private final NavigableMap<Integer, Integer> ends = new TreeMap<>();

  private int size;

  static RankRuns of(RankSet ranks) {
    RankRuns runs = new RankRuns();
    for (int i = 0, end = 0; i < ranks.runs().size(); i += 2) {
      int first = end + ranks.runs().get(i);
      end = first + ranks.runs().get(i + 1);
      runs.ends.put(first, end);
    }
    runs.size = ranks.size();
    return runs;
  }

  public int size() {
    return size;
  }

  public boolean isEmpty() {
    return size == 0;
  }

  public boolean contains(int rank) {
    return nextAbsent(rank) != rank;
  }

  /** Returns the lowest rank from {@code rank} on that is not in the set. */
  int nextAbsent(int rank) {
    Map.Entry<Integer, Integer> run = ends.floorEntry(rank);
    return run == null ? rank : Math.max(rank, run.getValue());
  }

  public void add(int rank) {
    Map.Entry<Integer, Integer> before = ends.floorEntry(rank);
    if (before == null || before.getValue() <= rank) {
      Integer after = ends.remove(rank + 1);
      int first = before != null && before.getValue() == rank ? before.getKey() : rank;
      ends.put(first, after == null ? rank + 1 : after);
      size++;
    }
  }

  public void remove(int rank) {
    Map.Entry<Integer, Integer> run = ends.floorEntry(rank);
    if (run != null && rank < run.getValue()) {
      ends.compute(run.getKey(), (first, end) -> first == rank ? null : rank);
      if (rank + 1 < run.getValue()) {
        ends.put(rank + 1, run.getValue());
      }
      size--;
    }
  }

  /** Removes and returns all ranks. */
  public RankSet take() {
    RankSet all = toSet();
    ends.clear();
    size = 0;
    return all;
  }

  /** Returns at most this many of the lowest ranks, in order. */
  public IntStream first(int count) {
    return ends.entrySet().stream()
        .limit(count)
        .flatMapToInt(run -> IntStream.range(run.getKey(), run.getValue()))
        .limit(count);
  }

  public RankSet toSet() {
    List<Integer> runs = new ArrayList<>();
    int end = 0;
    for (Map.Entry<Integer, Integer> run : ends.entrySet()) {
      runs.add(run.getKey() - end);
      runs.add(run.getValue() - run.getKey());
      end = run.getValue();
    }
    return new RankSet(runs);
  }
}
