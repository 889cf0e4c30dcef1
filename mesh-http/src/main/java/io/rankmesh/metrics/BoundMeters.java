package io.rankmesh.metrics;

import static java.util.Objects.requireNonNull;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.rankmesh.metrics.Metric.Series;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;

/**
 * The meters in one registry. Like Micrometer's {@code MultiGauge}, it registers and removes meters
 * as series come and go, but it also handles counters. Not thread-safe.
 */
final class BoundMeters {
  private final MeterRegistry registry;
  private final Map<Series, Cell> cells = new HashMap<>();

  /** The latest value of a series, which the registry reads from its own threads. */
  private final class Cell implements DoubleSupplier {
    private final Meter meter;
    private volatile double value;

    Cell(Series series, double value) {
      this.value = value;
      this.meter = series.metric().register(registry, series.tags(), this);
    }

    @Override
    public double getAsDouble() {
      return value;
    }
  }

  private final DoubleSupplier ageSeconds;
  private final Meter age;

  BoundMeters(MeterRegistry registry, DoubleSupplier ageSeconds) {
    this.registry = registry;
    this.ageSeconds = ageSeconds;
    this.age = Metric.AGE.register(registry, Metric.AGE.with().tags(), this.ageSeconds);
  }

  /** Makes the registry contain exactly these series. */
  void update(Map<Series, Double> samples) {
    for (Series series : List.copyOf(cells.keySet())) {
      if (!samples.containsKey(series)) {
        registry.remove(requireNonNull(cells.remove(series)).meter);
      }
    }
    samples.forEach((series, value) ->
        cells.computeIfAbsent(series, added -> new Cell(added, value)).value = value);
  }

  void removeAll() {
    update(Map.of());
    registry.remove(age);
  }
}
