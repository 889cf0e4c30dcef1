package io.rankmesh.benchmarks;

import java.io.PrintStream;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** Repeats operations, and prints a row with the median and the maximum of their durations. */
final class Results {
  private static final MathContext DIGITS = new MathContext(3);

  private final PrintStream out;
  private final int maxRuns;

  /** Prints the header of the table. */
  Results(PrintStream out, int maxRuns) {
    this.out = out;
    this.maxRuns = maxRuns;
    out.println("| operation | median | maximum |\n|---|---:|---:|");
  }

  static Duration time(Runnable operation) {
    long start = System.nanoTime();
    operation.run();
    return Duration.ofNanos(System.nanoTime() - start);
  }

  /** Fails the benchmark if an operation has not had its effect. */
  static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalStateException(otherwise);
    }
  }

  /** Returns how often to run an operation instead of {@code wanted} times. */
  int runs(int wanted) {
    return Math.min(wanted, maxRuns);
  }

  /** Measures an operation that returns its own duration, and prints its row. */
  void measure(String title, int warmUps, int runs, Callable<Duration> operation) throws Exception {
    for (int run = 0; run < runs(warmUps); run++) {
      operation.call();
    }
    List<Duration> durations = new ArrayList<>();
    for (int run = 0; run < runs(runs); run++) {
      durations.add(operation.call());
    }
    print(title, durations);
  }

  void print(String title, List<Duration> durations) {
    List<Duration> sorted = durations.stream().sorted().toList();
    out.printf(
        "| %s | %s | %s |%n", title, text(sorted.get(sorted.size() / 2)), text(sorted.getLast()));
  }

  /** Prints a row with a single value. */
  void print(String title, String value) {
    out.printf("| %s | %s | |%n", title, value);
  }

  private static String text(Duration duration) {
    BigDecimal millis = BigDecimal.valueOf(duration.toNanos(), 6).round(DIGITS);
    return duration.toSeconds() == 0
        ? millis.toPlainString() + " ms"
        : millis.movePointLeft(3).toPlainString() + " s";
  }
}
