package io.rankmesh.actor;

/** Commonly used reducers. */
public final class Reducers {
  private Reducers() {}

  /** Returns a reducer that adds longs. Overflow wraps around, as with {@code +}. */
  public static Reducer<Long> longSum() {
    return new LongSum();
  }

  /** Returns a reducer that adds doubles. */
  public static Reducer<Double> doubleSum() {
    return new DoubleSum();
  }

  /**
   * Returns a reducer that adds arrays element by element. Empty arrays are skipped. If the others
   * differ in length, the ask fails with an IllegalArgumentException.
   */
  public static Reducer<double[]> doubleArraySum() {
    return new DoubleArraySum();
  }

  /** Returns a reducer like {@link #doubleArraySum()} for arrays of floats. */
  public static Reducer<float[]> floatArraySum() {
    return new FloatArraySum();
  }

  /**
   * Returns a reducer like {@link #doubleArraySum()} for arrays of longs. Overflow wraps around.
   */
  public static Reducer<long[]> longArraySum() {
    return new LongArraySum();
  }

  /** Returns a reducer that concatenates strings in rank order. */
  public static Reducer<String> concat() {
    return new Concat();
  }

  /** The serializable form of {@link #longSum()}. */
  public record LongSum() implements Reducer<Long> {
    @Override
    public Long identity() {
      return 0L;
    }

    @Override
    public Long combine(Long left, Long right) {
      return left + right;
    }
  }

  /** The serializable form of {@link #doubleSum()}. */
  public record DoubleSum() implements Reducer<Double> {
    @Override
    public Double identity() {
      return 0.0;
    }

    @Override
    public Double combine(Double left, Double right) {
      return left + right;
    }
  }

  /** The serializable form of {@link #doubleArraySum()}. */
  public record DoubleArraySum() implements Reducer<double[]> {
    @Override
    public double[] identity() {
      return new double[0];
    }

    @Override
    public double[] combine(double[] left, double[] right) {
      if (left.length == 0 || right.length == 0) {
        return left.length == 0 ? right : left;
      }
      double[] sum = new double[commonLength(left.length, right.length)];
      for (int i = 0; i < sum.length; i++) {
        sum[i] = left[i] + right[i];
      }
      return sum;
    }
  }

  /** The serializable form of {@link #floatArraySum()}. */
  public record FloatArraySum() implements Reducer<float[]> {
    @Override
    public float[] identity() {
      return new float[0];
    }

    @Override
    public float[] combine(float[] left, float[] right) {
      if (left.length == 0 || right.length == 0) {
        return left.length == 0 ? right : left;
      }
      float[] sum = new float[commonLength(left.length, right.length)];
      for (int i = 0; i < sum.length; i++) {
        sum[i] = left[i] + right[i];
      }
      return sum;
    }
  }

  /** The serializable form of {@link #longArraySum()}. */
  public record LongArraySum() implements Reducer<long[]> {
    @Override
    public long[] identity() {
      return new long[0];
    }

    @Override
    public long[] combine(long[] left, long[] right) {
      if (left.length == 0 || right.length == 0) {
        return left.length == 0 ? right : left;
      }
      long[] sum = new long[commonLength(left.length, right.length)];
      for (int i = 0; i < sum.length; i++) {
        sum[i] = left[i] + right[i];
      }
      return sum;
    }
  }

  private static int commonLength(int left, int right) {
    if (left != right) {
      throw new IllegalArgumentException(
          "cannot add arrays of %s and %s elements; all ranks must reply with the same length"
              .formatted(left, right));
    }
    return left;
  }

  /** The serializable form of {@link #concat()}. */
  public record Concat() implements Reducer<String> {
    @Override
    public String identity() {
      return "";
    }

    @Override
    public String combine(String left, String right) {
      return left + right;
    }
  }
}
