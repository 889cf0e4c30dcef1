package io.rankmesh.examples.nas;

import io.rankmesh.examples.nas.Cg.Problem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A block of rows of the matrix of {@link Cg}. The matrix is a sum of outer products of random
 * sparse vectors with themselves, whose weights fall geometrically from 1 to 0.1. Its diagonal is
 * then increased by 0.1 and reduced by the problem's shift.
 */
final class CgMatrix {
  private static final long SEED = 314_159_265;
  private static final double RECIPROCAL_CONDITION = 0.1;

  private final List<SparseVector> rows;

  private record SparseVector(int[] indices, double[] values) {
    static SparseVector of(SortedMap<Integer, Double> elements) {
      return new SparseVector(
          elements.keySet().stream().mapToInt(Integer::intValue).toArray(),
          elements.values().stream().mapToDouble(Double::doubleValue).toArray());
    }

    double dot(double[] dense) {
      double sum = 0;
      for (int i = 0; i < indices.length; i++) {
        sum += values[i] * dense[indices[i]];
      }
      return sum;
    }
  }

  /** What one outer product adds to a row: a multiple of its vector. */
  private record Term(double factor, Map<Integer, Double> vector) {}

  private CgMatrix(List<SparseVector> rows) {
    this.rows = rows;
  }

  /** Generates the rows {@code from} (inclusive) to {@code to} (exclusive). */
  static CgMatrix generate(Problem problem, int from, int to) {
    NasRandom random = new NasRandom(SEED);
    random.skip(1); // the published results assume that the first number is skipped
    List<List<Term>> terms = Stream.<List<Term>>generate(ArrayList::new).limit(to - from).toList();
    for (int i = 0; i < problem.order(); i++) {
      double weight = Math.pow(RECIPROCAL_CONDITION, (double) i / problem.order());
      Map<Integer, Double> vector = randomVector(problem, random);
      vector.put(i, 0.5);
      vector.forEach((row, value) -> {
        if (from <= row && row < to) {
          terms.get(row - from).add(new Term(weight * value, vector));
        }
      });
    }
    return new CgMatrix(
        IntStream.range(from, to).mapToObj(i -> row(problem, i, terms.get(i - from))).toList());
  }

  /**
   * Returns a random sparse vector. Draws indices up to the next power of two, and discards invalid
   * and repeated ones.
   */
  private static Map<Integer, Double> randomVector(Problem problem, NasRandom random) {
    int range = 2 * Integer.highestOneBit(problem.order() - 1);
    Map<Integer, Double> vector = new HashMap<>();
    while (vector.size() < problem.nonzeros()) {
      double value = random.next();
      int index = (int) (range * random.next());
      if (index < problem.order()) {
        vector.putIfAbsent(index, value);
      }
    }
    return vector;
  }

  private static SparseVector row(Problem problem, int index, List<Term> terms) {
    SortedMap<Integer, Double> row = new TreeMap<>();
    for (Term term : terms) {
      term.vector.forEach((column, value) -> row.merge(column, term.factor * value, Double::sum));
    }
    row.merge(index, RECIPROCAL_CONDITION - problem.shift(), Double::sum);
    return SparseVector.of(row);
  }

  /** Multiplies these rows by a whole vector. */
  double[] times(double[] vector) {
    return rows.stream().mapToDouble(row -> row.dot(vector)).toArray();
  }
}
