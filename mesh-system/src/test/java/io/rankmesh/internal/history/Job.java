package io.rankmesh.internal.history;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.diagnostics.WorldTimeline.Series;
import io.rankmesh.internal.diagnostics.WorldTimeline.TimelineEntry;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.internal.diagnostics.WorldUsage.UsageOutlier;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Feeds a history with the events and samples of a simulated world. */
final class Job {
  static final WorldId WORLD = new WorldId("train");
  static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
  static final ProcAddress ADDRESS = new ProcAddress("akka://mesh@127.0.0.1:1/user/proc");
  static final double MB = 1e6;

  final WorldHistory history = new WorldHistory(WORLD);
  final Random random;
  final int size;

  /** The ranks and kinds of all outliers so far. */
  final Set<String> alarms = new LinkedHashSet<>();

  long seconds;
  int interval = 5;
  private long starts;

  Job(int size, long seed) {
    this.size = size;
    this.random = new Random(seed);
    record(new WorldEvent.Created(WORLD, new WorldUid("1"), Shape.of(size)));
    IntStream.range(0, size).forEach(rank -> join(rank, "a"));
    record(new WorldEvent.Live(WORLD));
  }

  Instant now() {
    return START.plusSeconds(seconds);
  }

  void record(WorldEvent.Change event) {
    history.record(now(), event);
  }

  void join(int rank, String node) {
    record(
        new WorldEvent.ProcJoined(
            WORLD.proc(rank),
            new Incarnation(++starts, 1),
            "jvm" + starts,
            1,
            ADDRESS,
            Optional.of(node)));
  }

  void lose(int rank, ProcHealth health) {
    record(new WorldEvent.ProcLost(WORLD.proc(rank), health));
  }

  static ProcHealth exit(int code, String... stderr) {
    return new ProcHealth.Exited(new ProcExit(ProcExit.Outcome.of(code), List.of(stderr)));
  }

  /** Samples each rank for some seconds. A rank without values is not sampled. */
  Job run(long duration, IntFunction<Map<Measure, Double>> values) {
    return sample(
        duration,
        () ->
            IntStream.range(0, size)
                .mapToObj(
                    rank -> new Usage(RankSet.range(rank, rank + 1), false, values.apply(rank)))
                .filter(usage -> !usage.values().isEmpty())
                .toList());
  }

  Job sample(long duration, Supplier<List<Usage>> samples) {
    for (long end = seconds + duration; seconds < end; ) {
      seconds += interval;
      history.sample(now(), samples.get());
      outliers().forEach(outlier -> alarms.add(outlier.ranks() + " " + outlier.kind()));
    }
    return this;
  }

  /** Returns a value that is off by up to {@code noise}, and not negative. */
  double about(double value, double noise) {
    return Math.max(0, value + noise * (2 * random.nextDouble() - 1));
  }

  List<UsageOutlier> outliers() {
    return history.usage().outliers();
  }

  List<TimelineEntry> entries() {
    return history.timeline(Optional.empty()).entries();
  }

  List<String> lines() {
    return entries().stream().map(e -> e.kind() + " [" + e.ranks() + "] " + e.text()).toList();
  }

  List<Series.Point> points(Measure measure, Optional<RankSet> ranks) {
    return history.timeline(ranks).series().stream()
        .filter(series -> series.measure() == measure)
        .flatMap(series -> series.points().stream())
        .toList();
  }
}
