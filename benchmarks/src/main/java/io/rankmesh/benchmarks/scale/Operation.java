package io.rankmesh.benchmarks.scale;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.openjdk.jmh.runner.RunnerException;

/** An operation to measure. It has a row in the result table. */
record Operation(String name, String unit, Measurement measurement) {
  /** Measures the operation in a world with a number of procs. */
  interface Measurement {
    Figure result(int procs, boolean quick) throws RunnerException;
  }

  /** Returns the cost of each event, first of the decision alone and then with its records. */
  static List<Operation> events() {
    return Stream.of(false, true)
        .flatMap(
            records ->
                Stream.of(
                    event("join", JoinBenchmark.class, "join", records),
                    event("exit, respawn and join", ChangeBenchmark.class, "respawn", records),
                    event("move of a rank", ChangeBenchmark.class, "move", records),
                    event("drain of a host", ChangeBenchmark.class, "drain", records),
                    event(
                        "exit or join in a restart of all",
                        RestartBenchmark.class,
                        "exitOrJoin",
                        records),
                    event(
                        "progress of a restart of all",
                        RestartBenchmark.class,
                        "progress",
                        records)))
        .toList();
  }

  private static Operation event(String name, Class<?> benchmark, String method, boolean records) {
    return new Operation(
        records ? name + " with records" : name,
        "µs",
        new JmhMeasurement(benchmark, method, Map.of("records", Boolean.toString(records))));
  }

  static List<Operation> ofWorlds() {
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

  /** Returns, for example, {@code | health change, µs | 0.3 | 0.9 | 3.0 |}, with the ratio last. */
  String row(List<Figure> figures) {
    double ratio = figures.get(figures.size() - 1).value() / figures.get(0).value();
    return figures.stream()
        .map(Figure::toString)
        .collect(
            Collectors.joining(
                " | ",
                "| " + name + ", " + unit + " | ",
                String.format(Locale.ROOT, " | %.1f |", ratio)));
  }
}
