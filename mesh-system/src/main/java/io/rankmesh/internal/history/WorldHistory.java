package io.rankmesh.internal.history;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.diagnostics.WorldTimeline;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.internal.diagnostics.WorldUsage.UsageOutlier;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The history of one world, from its creation to its removal. Its size does not grow with the
 * world's age. Not thread-safe.
 *
 * <p>Times are wall-clock times. If the clock is set back, all recorded times shift with it, which
 * preserves their order and age.
 */
public final class WorldHistory {
  /** A smaller step back in time is treated as jitter, not as a clock change. */
  private static final long JITTER_MILLIS = 10_000;

  private final WorldId world;
  private final Timeline timeline = new Timeline();
  private final UsageSeries series = new UsageSeries();
  private final LatestUsage latest = new LatestUsage();
  private final StragglerDetector stragglers = new StragglerDetector();
  private Optional<StragglerDetector.Period> longestStraggler = Optional.empty();
  private Optional<WorldUsage> usage = Optional.empty();
  private boolean isKnown;
  private boolean isOver;
  private long now;
  private long setBackMillis;
  private long firstSampledAt;
  private long sampledAt;

  public WorldHistory(WorldId world) {
    this.world = world;
  }

  /** Returns a history whose only entry says that the earlier one was discarded. */
  public static WorldHistory discarded(WorldId world, Instant at) {
    WorldHistory history = new WorldHistory(world);
    history.advance(at);
    history.timeline.world(
        history.now, "discarded", "earlier history was discarded; raise mesh.history.max-memory");
    return history;
  }

  /** Records an event of this world. */
  public void record(Instant at, WorldEvent.Change event) {
    advance(at);
    isKnown = true;
    timeline.record(now, at, event);
    switch (event) {
      case WorldEvent.ProcJoined joined -> {
        int rank = joined.proc().rank().value();
        if (timeline.joined(now, rank, joined.incarnation(), joined.host().orElse(joined.node()))) {
          reset(rank);
        }
      }
      case WorldEvent.ProcLost lost -> changed(lost.proc().rank().value(), lost.health());
      case WorldEvent.ProcCompleted completed -> completed(completed.proc().rank().value());
      case WorldEvent.ProcRemoved removed -> reset(removed.proc().rank().value());
      case WorldEvent.Live _ -> {
        isOver = false; // its name may have been reused during a gap in the events
      }
      default -> {}
    }
    isOver |=
        event instanceof WorldEvent.Completed
            || event instanceof WorldEvent.Failed
            || event instanceof WorldEvent.Stopped
            || event instanceof WorldEvent.Evicted;
  }

  /** Records a failure that has no event, because the world stays up. */
  public void failed(Instant at, RankFailure failure) {
    advance(at);
    timeline.failed(now, failure);
  }

  /** Catches up from a snapshot: the first one, or one after a gap in the events. Idempotent. */
  public void observe(Instant at, WorldSnapshot state) {
    advance(at);
    if (!isKnown) {
      timeline.world(now, "found", "recording began; earlier events may be missing");
    }
    timeline.failures(now, at, state.problems());
    Map<Integer, String> hosts = new HashMap<>();
    state
        .hosts()
        .forEach(host -> host.ranks().stream().forEach(rank -> hosts.put(rank, host.node())));
    for (ProcInfo proc : state.procs()) {
      int rank = proc.proc().rank().value();
      String host = hosts.getOrDefault(rank, proc.node());
      if (!isKnown) {
        timeline.running(rank, proc.incarnation(), host);
      } else if (timeline.joined(now, rank, proc.incarnation(), host)) {
        reset(rank);
      }
      changed(rank, proc.health());
    }
    isKnown = true;
    switch (state.status()) {
      case WorldStatus.Live _ -> record(at, new WorldEvent.Live(world));
      case WorldStatus.Completed _ when !isOver -> record(at, new WorldEvent.Completed(world));
      case WorldStatus.Failed _ when !isOver ->
          record(at, new WorldEvent.Failed(world, state.causes()));
      default -> {}
    }
  }

  private void changed(int rank, ProcHealth health) {
    if (health.isStoppedOnRequest() || health instanceof ProcHealth.Superseded) {
      reset(rank);
    } else if (health instanceof ProcHealth.Completed) {
      completed(rank);
    } else if (health.hasEnded()) {
      latest.failed(rank);
    }
  }

  private void reset(int rank) {
    latest.reset(rank);
    stragglers.forget(rank);
  }

  private void completed(int rank) {
    latest.completed(rank);
    stragglers.forget(rank);
  }

  /** Records one round of samples from all hosts. Ignored once the world has finished. */
  public void sample(Instant at, List<Usage> ranks) {
    if (isOver) {
      return;
    }
    advance(at);
    now = Math.max(now, sampledAt + 1);
    firstSampledAt = sampledAt == 0 ? now : firstSampledAt;
    sampledAt = now;
    List<Usage> samples = new ArrayList<>(ranks.size());
    ranks.stream()
        .filter(WorldHistory::isValid)
        .forEach(usage -> split(withoutZeroMemory(usage), samples));
    series.add(now, samples);
    latest.add(now, samples);
    stragglers.add(now, samples).ifPresent(this::straggler);
  }

  private static boolean isValid(Usage usage) {
    return !usage.ranks().isEmpty() && usage.values().values().stream().allMatch(Double::isFinite);
  }

  /** Drops a memory value of zero, which an exiting process reports. */
  private static Usage withoutZeroMemory(Usage usage) {
    if (usage.values().getOrDefault(Measure.MEMORY, 1.0) > 0) {
      return usage;
    }
    Map<Measure, Double> values = new HashMap<>(usage.values());
    values.remove(Measure.MEMORY);
    return new Usage(usage.ranks(), usage.isShared(), values);
  }

  /**
   * Splits a sample of several ranks into one per rank, and adds them to the list. The sample of a
   * shared JVM stays whole.
   */
  private static void split(Usage usage, List<Usage> samples) {
    if (usage.isShared() || RankSets.end(usage.ranks()) - RankSets.first(usage.ranks()) == 1) {
      samples.add(usage);
    } else {
      usage.ranks().stream()
          .forEach(
              rank -> samples.add(new Usage(RankSet.range(rank, rank + 1), false, usage.values())));
    }
  }

  private void straggler(StragglerDetector.Period period) {
    timeline.straggler(period);
    if (longestStraggler.filter(longest -> longest.millis() > period.millis()).isEmpty()) {
      longestStraggler = Optional.of(period);
    }
  }

  /**
   * Returns the latest usage. Before the first sample, it has no ranks and its time is the epoch.
   */
  public WorldUsage usage() {
    if (usage.isEmpty()) {
      List<UsageOutlier> outliers = new ArrayList<>();
      longestStraggler
          .filter(longest -> isOver && isSignificant(longest))
          .or(stragglers::current)
          .ifPresent(period -> outliers.add(period.outlier()));
      latest.leak(isOver).ifPresent(outliers::add);
      Instant at = sampledAt == 0 ? Instant.EPOCH : instant(sampledAt);
      usage = Optional.of(new WorldUsage(world, at, latest.usage(isOver), outliers));
    }
    return usage.get();
  }

  private boolean isSignificant(StragglerDetector.Period period) {
    return period.millis() >= (sampledAt - firstSampledAt) / 10;
  }

  /**
   * Returns the timeline.
   *
   * @param ranks empty for all ranks, at the full resolution; else the series of these ranks, and
   *     the entries about them or the whole world
   */
  public WorldTimeline timeline(Optional<RankSet> ranks) {
    return new WorldTimeline(
        world,
        timeline.entries(ranks, this::instant),
        timeline.omitted(),
        series.of(ranks, this::instant));
  }

  /** Returns an estimate of the memory that this history retains. */
  public long bytes() {
    return timeline.bytes() + series.bytes() + latest.bytes();
  }

  private void advance(Instant at) {
    long behind = now - (at.toEpochMilli() + setBackMillis);
    setBackMillis += behind > JITTER_MILLIS ? behind : 0;
    now -= Math.min(0, behind);
    usage = Optional.empty();
  }

  private Instant instant(long time) {
    return Instant.ofEpochMilli(time - setBackMillis);
  }
}
