package io.rankmesh.examples.nas;

/** The random number generator of the benchmarks: x(k + 1) = 5^13 x(k) mod 2^46. */
final class NasRandom {
  private static final long MULTIPLIER = 1_220_703_125;
  private static final long MODULUS = 1L << 46;

  private long state;

  NasRandom(long seed) {
    this.state = seed;
  }

  /** Returns the next number, which is between 0 and 1, exclusive. */
  double next() {
    state = multiply(state, MULTIPLIER);
    return (double) state / MODULUS;
  }

  /** Skips numbers in logarithmic time, so that each rank can start at its part of the sequence. */
  void skip(long count) {
    long power = MULTIPLIER;
    for (long bits = count; bits > 0; bits /= 2) {
      if (bits % 2 == 1) {
        state = multiply(state, power);
      }
      power = multiply(power, power);
    }
  }

  /** Multiplies modulo 2^46. An overflow does not affect those low bits. */
  private static long multiply(long left, long right) {
    return (left * right) & (MODULUS - 1);
  }
}
