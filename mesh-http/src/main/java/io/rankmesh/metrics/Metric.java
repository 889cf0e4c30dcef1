package io.rankmesh.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.function.DoubleSupplier;

/** The metrics of a mesh. openapi.json lists them under their Prometheus names. */
enum Metric {
  AGE("mesh.refresh.age", "Time since these metrics were last refreshed."),
  CONTROL_PLANE_UP("mesh.control.plane.up", "1 if the control plane replies to this node, else 0."),
  CONTROL_PLANE_EPOCH("mesh.control.plane.epoch", "Increases at each start and takeover."),
  HOSTS("mesh.hosts", "Hosts by state."),
  WORLDS("mesh.worlds", "Worlds by status."),
  WORLD_RANKS("mesh.world.ranks", "Ranks of each world by state."),
  WORLD_UNHEALTHY("mesh.world.unhealthy", "How long a world has been unhealthy, or 0."),
  WORLD_CPU("mesh.world.cpu", "CPU time per second of all ranks of a world."),
  WORLD_CPU_MAX("mesh.world.cpu.max", "CPU time per second of the busiest rank."),
  WORLD_MEMORY("mesh.world.memory", "Resident memory of all ranks of a world."),
  WORLD_MEMORY_MAX("mesh.world.memory.max", "Resident memory of the largest rank."),
  WORLD_HEAP("mesh.world.heap", "Heap in use after garbage collection, in all JVMs of a world."),
  WORLD_HEAP_MAX(
      "mesh.world.heap.max", "Heap in use after garbage collection, in the largest JVM."),
  WORLD_GC_MAX("mesh.world.gc.max", "Highest fraction of the time that a JVM pauses for GC."),
  WORLD_TRAFFIC("mesh.world.traffic", "Rate at which the ranks of a world send to other nodes."),
  WORLD_WAIT(
      "mesh.world.collective.wait", "Fraction of the time that the median rank waits for peers."),
  RANK_EXITS("mesh.rank.exits", "Rank exits by cause."),
  RANK_RESTARTS("mesh.rank.restarts", "Ranks that rejoined after an exit."),
  ENVELOPES("mesh.envelopes", "Messages between nodes, one for each receiver, by result."),
  ENVELOPES_WAITING("mesh.envelopes.waiting", "Messages between nodes that are not yet handled."),
  NODES_UNRESPONSIVE("mesh.nodes.unresponsive", "Hosts and procs that did not reply in time.");

  /** One time series of a metric. */
  record Series(Metric metric, Tags tags) {}

  private final String meterName;
  private final String description;

  Metric(String meterName, String description) {
    this.meterName = meterName;
    this.description = description;
  }

  /** Returns the series with these tags, given as alternating keys and values. */
  Series with(String... tags) {
    return new Series(this, Tags.of(tags));
  }

  /**
   * Registers the meter of one series.
   *
   * @param value the registry references it only weakly
   */
  Meter register(MeterRegistry registry, Tags tags, DoubleSupplier value) {
    return switch (this) {
      case RANK_EXITS, RANK_RESTARTS, ENVELOPES ->
          FunctionCounter.builder(meterName, value, DoubleSupplier::getAsDouble)
              .description(description)
              .tags(tags)
              .register(registry);
      case AGE, WORLD_UNHEALTHY -> gauge(tags, value).baseUnit("seconds").register(registry);
      case WORLD_CPU, WORLD_CPU_MAX -> gauge(tags, value).baseUnit("cores").register(registry);
      case WORLD_MEMORY, WORLD_MEMORY_MAX, WORLD_HEAP, WORLD_HEAP_MAX ->
          gauge(tags, value).baseUnit("bytes").register(registry);
      case WORLD_TRAFFIC -> gauge(tags, value).baseUnit("bytes_per_second").register(registry);
      case WORLD_GC_MAX, WORLD_WAIT -> gauge(tags, value).baseUnit("ratio").register(registry);
      default -> gauge(tags, value).register(registry);
    };
  }

  private Gauge.Builder<DoubleSupplier> gauge(Tags tags, DoubleSupplier value) {
    return Gauge.builder(meterName, value, DoubleSupplier::getAsDouble)
        .description(description)
        .tags(tags);
  }
}
