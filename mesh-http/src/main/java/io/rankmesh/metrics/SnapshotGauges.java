package io.rankmesh.metrics;

import static java.util.Objects.requireNonNull;

import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.view.RankCondition;
import io.rankmesh.internal.view.Words;
import io.rankmesh.metrics.Metric.Series;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Derives gauges from a snapshot of the control plane. */
final class SnapshotGauges {
  /** Limits the cardinality of the tag {@code world}. */
  static final int MAX_WORLDS = 200;

  private static final String OTHERS = "(others)";
  private static final List<String> STATUSES =
      List.of(
          "AWAITING_CREATION", "LIVE", "DEGRADED", "UPDATING", "UNHEALTHY", "COMPLETED", "FAILED");

  private final Map<Series, Double> samples = new HashMap<>();

  private SnapshotGauges() {}

  static Map<Series, Double> of(SystemSnapshot snapshot, Instant now) {
    SnapshotGauges gauges = new SnapshotGauges();
    gauges.add(Metric.CONTROL_PLANE_EPOCH.with(), (double) snapshot.epoch());
    gauges.addHosts(snapshot);
    STATUSES.forEach(status -> gauges.add(Metric.WORLDS.with("status", status), 0));
    Map<WorldId, String> tags = tags(snapshot);
    snapshot
        .worlds()
        .forEach(world -> gauges.addWorld(world, requireNonNull(tags.get(world.world())), now));
    return gauges.samples;
  }

  /** Returns the value of the tag {@code world} for each world. */
  static Map<WorldId, String> tags(SystemSnapshot snapshot) {
    Map<WorldId, String> tags = new HashMap<>();
    for (WorldSnapshot world : snapshot.worlds()) {
      tags.put(world.world(), tags.size() < MAX_WORLDS ? world.world().name() : OTHERS);
    }
    return tags;
  }

  private void addWorld(WorldSnapshot world, String name, Instant now) {
    add(Metric.WORLDS.with("status", world.status().toString()), 1);
    add(ranks(name, "ALIVE"), 0);
    for (ProcInfo proc : world.procs()) {
      boolean isAlive = proc.health() instanceof ProcHealth.Alive;
      add(ranks(name, isAlive ? RankCondition.of(proc).name() : Words.constant(proc.health())), 1);
    }
    for (PendingRanks pending : world.pending()) {
      add(
          ranks(name, pending.end().map(Words::constant).orElse(RankCondition.PENDING.name())),
          pending.count());
    }
    samples.merge(
        Metric.WORLD_UNHEALTHY.with("world", name),
        unhealthySeconds(world.status(), now),
        Math::max);
  }

  private void add(Series series, double value) {
    samples.merge(series, value, Double::sum);
  }

  private static Series ranks(String world, String state) {
    return Metric.WORLD_RANKS.with("world", world, "state", state);
  }

  private void addHosts(SystemSnapshot snapshot) {
    Map<String, String> states = new HashMap<>();
    snapshot
        .worlds()
        .forEach(world -> world.hosts().forEach(host -> states.put(host.node(), "USED")));
    snapshot.idleHosts().forEach(node -> states.put(node, "IDLE"));
    snapshot.drainingHosts().forEach(node -> states.put(node, "DRAINING"));
    List.of("USED", "IDLE", "DRAINING").forEach(state -> add(Metric.HOSTS.with("state", state), 0));
    states.values().forEach(state -> add(Metric.HOSTS.with("state", state), 1));
  }

  private static double unhealthySeconds(WorldStatus status, Instant now) {
    return status instanceof WorldStatus.Unhealthy unhealthy
        ? Math.max(0, Duration.between(unhealthy.since(), now).toMillis() / 1000.0)
        : 0;
  }
}
