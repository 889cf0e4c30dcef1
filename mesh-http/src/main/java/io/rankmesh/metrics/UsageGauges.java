package io.rankmesh.metrics;

import static java.util.Objects.requireNonNull;

import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.view.Aggregate;
import io.rankmesh.internal.view.UsageView;
import io.rankmesh.metrics.Metric.Series;
import io.rankmesh.topology.WorldId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.ToDoubleFunction;

/** Derives gauges from the resource usage of worlds. */
final class UsageGauges {
  private static final List<Gauge> GAUGES =
      List.of(
          total(Metric.WORLD_CPU, Measure.CPU),
          max(Metric.WORLD_CPU_MAX, Measure.CPU),
          total(Metric.WORLD_MEMORY, Measure.MEMORY),
          max(Metric.WORLD_MEMORY_MAX, Measure.MEMORY),
          total(Metric.WORLD_HEAP, Measure.HEAP),
          max(Metric.WORLD_HEAP_MAX, Measure.HEAP),
          max(Metric.WORLD_GC_MAX, Measure.GC),
          total(Metric.WORLD_TRAFFIC, Measure.TRAFFIC),
          new Gauge(Metric.WORLD_WAIT, Measure.WAIT, Aggregate::median, Math::max));

  /**
   * @param combine merges the values of worlds that share a tag
   */
  private record Gauge(
      Metric metric,
      Measure measure,
      ToDoubleFunction<Aggregate> value,
      BinaryOperator<Double> combine) {}

  private UsageGauges() {}

  private static Gauge total(Metric metric, Measure measure) {
    return new Gauge(metric, measure, Aggregate::total, Double::sum);
  }

  private static Gauge max(Metric metric, Measure measure) {
    return new Gauge(metric, measure, Aggregate::max, Math::max);
  }

  /**
   * Returns the gauges of the worlds that are in the snapshot and have samples of running ranks.
   */
  static Map<Series, Double> of(SystemSnapshot snapshot, List<WorldUsage> worlds) {
    Map<WorldId, String> tags = SnapshotGauges.tags(snapshot);
    Map<Series, Double> samples = new HashMap<>();
    Map<WorldId, WorldUsage> byName = new HashMap<>();
    worlds.forEach(usage -> byName.put(usage.world(), usage));
    for (WorldSnapshot world : snapshot.worlds()) {
      String tag = requireNonNull(tags.get(world.world()));
      if (!byName.containsKey(world.world())) {
        continue;
      }
      WorldUsage usage = UsageView.running(byName.get(world.world()), world);
      if (!usage.ranks().isEmpty()) {
        // A world without collectives has no samples of this gauge.
        samples.putIfAbsent(Metric.WORLD_WAIT.with("world", tag), 0.0);
        add(samples, tag, Aggregate.of(usage));
      }
    }
    return samples;
  }

  private static void add(Map<Series, Double> samples, String tag, Map<Measure, Aggregate> world) {
    for (Gauge gauge : GAUGES) {
      if (world.containsKey(gauge.measure())) {
        double value = gauge.value().applyAsDouble(world.get(gauge.measure()));
        samples.merge(gauge.metric().with("world", tag), value, gauge.combine());
      }
    }
  }
}
