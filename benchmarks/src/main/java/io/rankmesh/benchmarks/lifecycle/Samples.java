package io.rankmesh.benchmarks.lifecycle;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The measured durations of one operation, and their row in the result table. */
final class Samples {
  static final String HEADER = "| operation | median, s | maximum, s |\n|---|---:|---:|";

  private final String operation;
  private final List<Duration> durations = new ArrayList<>();

  Samples(String operation) {
    this.operation = operation;
  }

  void add(Duration duration) {
    durations.add(duration);
  }

  String row() {
    double[] seconds =
        durations.stream().mapToDouble(duration -> duration.toNanos() / 1e9).sorted().toArray();
    double median = (seconds[(seconds.length - 1) / 2] + seconds[seconds.length / 2]) / 2;
    return String.format(
        Locale.ROOT, "| %s | %.2f | %.2f |", operation, median, seconds[seconds.length - 1]);
  }
}
