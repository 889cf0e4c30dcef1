package io.rankmesh.topology;

import static java.util.stream.Collectors.joining;

import io.rankmesh.topology.ValueMesh.Run;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Operations on lists of runs. A normalized list is sorted and disjoint, and {@link
 * Interchangeable} neighbours are merged.
 */
final class Runs {
  private static final int PRINTED = 100;

  private Runs() {}

  /**
   * Merges interchangeable neighbours.
   *
   * @throws IllegalArgumentException if runs overlap or are not in ascending order
   */
  static <T> List<Run<T>> normalized(List<Run<T>> runs) {
    return merged(runs, Interchangeable::are);
  }

  /** Merges equal neighbours, so that two lists are equal if their ranks have equal values. */
  static <T> List<Run<T>> comparable(List<Run<T>> runs) {
    return merged(runs, Object::equals);
  }

  private static <T> List<Run<T>> merged(List<Run<T>> runs, BiPredicate<T, T> areAlike) {
    List<Run<T>> merged = new ArrayList<>(runs.size());
    runs.forEach(run -> append(run, merged, areAlike));
    return List.copyOf(merged);
  }

  /** Appends a run to a normalized list. */
  static <T> void append(Run<T> next, List<Run<T>> runs) {
    append(next, runs, Interchangeable::are);
  }

  private static <T> void append(Run<T> next, List<Run<T>> runs, BiPredicate<T, T> areAlike) {
    int last = runs.size() - 1;
    int end = runs.isEmpty() ? 0 : runs.get(last).end();
    if (next.start() < end) {
      throw new IllegalArgumentException(
          "runs must ascend without overlap: " + runs.get(last) + ", " + next);
    }
    if (last >= 0 && next.start() == end && areAlike.test(next.value(), runs.get(last).value())) {
      runs.set(last, new Run<>(runs.get(last).start(), next.end(), next.value()));
    } else {
      runs.add(next);
    }
  }

  /** Returns the index of the run that contains {@code rank}, or -1. */
  static <T> int find(List<Run<T>> runs, int rank) {
    int low = 0;
    int high = runs.size() - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      Run<T> run = runs.get(middle);
      if (rank < run.start()) {
        high = middle - 1;
      } else if (rank >= run.end()) {
        low = middle + 1;
      } else {
        return middle;
      }
    }
    return -1;
  }

  /** Returns the runs of both lists; where they overlap, {@code right} wins. */
  static <T> List<Run<T>> overlaid(List<Run<T>> left, List<Run<T>> right) {
    List<Run<T>> all = new ArrayList<>(right);
    int next = 0;
    for (Run<T> run : left) {
      int from = run.start();
      while (next < right.size() && right.get(next).start() < run.end()) {
        Run<T> over = right.get(next);
        addPart(run, from, over.start(), all);
        from = Math.max(from, over.end());
        if (over.end() >= run.end()) {
          break;
        }
        next++;
      }
      addPart(run, from, run.end(), all);
    }
    all.sort(Comparator.comparingInt(Run::start));
    return all;
  }

  /** Returns text such as {@code ranks 0-46 Running, rank 47 Stopped}. Long lists are truncated. */
  static <T> String text(List<Run<T>> all) {
    List<Run<T>> runs = merged(all, (a, b) -> a.equals(b) && a.toString().equals(b.toString()));
    String first = runs.stream().limit(PRINTED).map(Run::toString).collect(joining(", "));
    return runs.size() > PRINTED
        ? first + ", and " + (runs.size() - PRINTED) + " more runs"
        : first;
  }

  private static <T> void addPart(Run<T> run, int from, int end, List<Run<T>> into) {
    if (from < end) {
      into.add(new Run<>(from, end, run.value()));
    }
  }
}
