package io.rankmesh.internal.recorder;

import static java.util.Objects.requireNonNull;

import io.rankmesh.admin.FinishedWorld;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.diagnostics.WorldUsage.Usage;
import io.rankmesh.internal.history.WorldHistory;
import io.rankmesh.internal.protocol.HistoryQuery;
import io.rankmesh.internal.protocol.HistoryReply;
import io.rankmesh.internal.protocol.Notification.LastState;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** The history of all existing and finished worlds, in bounded memory. Not thread-safe. */
final class MeshHistory {
  private final long maxBytes;
  private final Consumer<WorldId> onDiscarded;
  private final Map<WorldId, Recording> existing = new TreeMap<>();
  private final Archive archive;

  /**
   * Creates an empty history.
   *
   * @param onDiscarded called when the history of an existing world is discarded to free memory
   */
  MeshHistory(HistorySettings settings, Consumer<WorldId> onDiscarded) {
    this.maxBytes = settings.maxBytes();
    this.onDiscarded = onDiscarded;
    this.archive = new Archive(settings.maxFinishedWorlds());
  }

  /** Applies a full snapshot. Worlds that are missing from it are recorded as stopped. */
  void observe(Instant at, List<WorldSnapshot> worlds) {
    Set<WorldId> gone = new TreeSet<>(existing.keySet());
    for (WorldSnapshot world : worlds) {
      gone.remove(world.world());
      recording(at, world.world()).observe(at, world);
    }
    gone.forEach(world -> record(at, new WorldEvent.Stopped(world)));
  }

  void record(Instant at, WorldEvent.Change event) {
    Recording recording = recording(at, event.world());
    recording.record(at, event);
    Optional<WorldProblems> evictedFor =
        event instanceof WorldEvent.Evicted evicted
            ? Optional.of(evicted.causes())
            : Optional.empty();
    if (event instanceof WorldEvent.Stopped || evictedFor.isPresent()) {
      existing.remove(event.world());
      archive.add(recording.finish(at, evictedFor), recording.history());
      limitMemory(at);
    }
  }

  /** Notes the shape of a service, which changes with its replicas. */
  void reshape(WorldSnapshot service) {
    Optional.ofNullable(existing.get(service.world()))
        .ifPresent(recorded -> recorded.reshape(service.shape()));
  }

  void recordLastState(Instant at, LastState last) {
    recording(at, last.state().world()).recordLastState(last);
  }

  /** Records the result of a job, unless its world has already finished. */
  void jobEnded(Instant at, WorldId world, WorldProblems failure) {
    Optional.ofNullable(existing.get(world)).ifPresent(recorded -> recorded.jobEnded(at, failure));
  }

  void markFailed(String id, WorldCause cause) {
    archive.markFailed(id, cause);
  }

  private Recording recording(Instant at, WorldId world) {
    return existing.computeIfAbsent(world, first -> new Recording(world, at));
  }

  /** Adds the samples of one round. */
  void sample(Instant at, Map<WorldId, List<Usage>> worlds) {
    existing.forEach((world, recording) -> {
      if (recording.isRunning()) {
        recording.history().sample(at, worlds.getOrDefault(world, List.of()));
      }
    });
    limitMemory(at);
  }

  /**
   * Shrinks the history to its memory limit. Existing worlds have priority, but a quarter is
   * reserved for finished ones.
   */
  private void limitMemory(Instant at) {
    long used = existing.values().stream().mapToLong(world -> world.history().bytes()).sum();
    archive.limitBytes(Math.max(maxBytes - used, maxBytes / 4));
    long excess = used + archive.bytes() - maxBytes;
    if (excess > 0) {
      discard(at, excess);
    }
  }

  private void discard(Instant at, long bytes) {
    List<WorldId> largestFirst = new ArrayList<>(existing.keySet());
    largestFirst.sort(
        Comparator.comparingLong(world -> -requireNonNull(existing.get(world)).history().bytes()));
    long freed = 0;
    for (int i = 0; i < largestFirst.size() && freed < bytes; i++) {
      Recording recording = requireNonNull(existing.get(largestFirst.get(i)));
      freed += recording.history().bytes();
      recording.discardHistory(at);
      freed -= recording.history().bytes();
      onDiscarded.accept(largestFirst.get(i));
    }
  }

  HistoryReply answer(HistoryQuery query) {
    return switch (query) {
      case HistoryQuery.AllFinished _ ->
          new HistoryReply.Finished(
              archive
                  .entries()
                  .map(entry -> entry.world().summary())
                  .sorted(Comparator.comparing(FinishedWorld::finishedAt).reversed())
                  .toList());
      case HistoryQuery.OneFinished one ->
          new HistoryReply.Finished(
              archive.find(one.world(), one.id()).map(Archive.Entry::world).stream().toList());
      case HistoryQuery.AllUsage all ->
          new HistoryReply.Usages(
              existing.keySet().stream()
                  .filter(world -> all.worlds().isEmpty() || all.worlds().contains(world))
                  .map(world -> requireNonNull(existing.get(world)).history().usage())
                  .toList());
      case HistoryQuery.OneUsage one ->
          answer(
              one.world(),
              one.id(),
              (history, shape) -> new HistoryReply.Usages(List.of(history.usage())));
      case HistoryQuery.Timeline timeline ->
          answer(
              timeline.ranks().world(),
              timeline.id(),
              (history, shape) -> timeline(history, shape, timeline.ranks()));
    };
  }

  private HistoryReply answer(
      WorldId world, Optional<String> id, BiFunction<WorldHistory, Shape, HistoryReply> reply) {
    Recording recording = existing.get(world);
    if (recording != null && id.isEmpty()) {
      return reply.apply(recording.history(), recording.shape());
    }
    String which = id.map(text -> " with id " + text).orElse("");
    return archive
        .find(world, id)
        .map(entry -> reply.apply(entry.history(), entry.world().last().shape()))
        .orElseGet(() ->
            new HistoryReply.NotFound(
                "world %s: there is no such world%s; it never existed, or is no longer in the history"
                    .formatted(world, which)));
  }

  private static HistoryReply timeline(WorldHistory history, Shape shape, SliceName where) {
    Optional<RankSet> ranks;
    try {
      ranks =
          where.isAll() || !shape.isKnown()
              ? Optional.empty()
              : Optional.of(RankSet.of(where.of(shape).baseRanks()));
    } catch (IllegalArgumentException e) {
      return new HistoryReply.NotFound("world " + where.world() + ": " + e.getMessage());
    }
    return new HistoryReply.Timeline(history.timeline(ranks));
  }
}
