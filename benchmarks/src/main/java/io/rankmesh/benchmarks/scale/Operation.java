package io.rankmesh.benchmarks.scale;

import java.util.List;
import java.util.stream.Collectors;
import org.openjdk.jmh.runner.RunnerException;

/** An operation to measure. It has a row in the result table. */
record Operation(String name, String unit, Measurement measurement) {
  /** Measures the operation in a world with a number of procs. */
  interface Measurement {
    Figure result(int procs, boolean quick) throws RunnerException;
  }

  static List<Operation> all() {
    return List.of(
        new Operation(
            "create and join all, hosts first",
            "s",
            new JmhMeasurement(CreationBenchmark.class, "hostsFirst")),
        new Operation(
            "create and join all, world first",
            "s",
            new JmhMeasurement(CreationBenchmark.class, "worldFirst")),
        new Operation(
            "health change", "µs", new JmhMeasurement(HealthBenchmark.class, "healthChange")),
        new Operation("host loss", "µs", new JmhMeasurement(HostLossBenchmark.class, "hostLoss")),
        new Operation(
            "snapshot of all", "ms", new JmhMeasurement(SnapshotBenchmark.class, "snapshotAll")),
        new Operation(
            "snapshot of 1 % by label",
            "ms", new JmhMeasurement(SnapshotBenchmark.class, "snapshotFiltered")),
        new Operation("eviction", "s", new JmhMeasurement(EvictionBenchmark.class, "evictWorld")),
        new Operation(
            "memory per proc", "B", (procs, quick) -> Figure.of(MemoryPerProc.bytes(procs))));
  }

  /** Returns, for example, {@code | health change, µs | 0.3 | 0.7 | 0.9 |}. */
  String row(List<Figure> figures) {
    return figures.stream()
        .map(Figure::toString)
        .collect(Collectors.joining(" | ", "| " + name + ", " + unit + " | ", " |"));
  }
}
