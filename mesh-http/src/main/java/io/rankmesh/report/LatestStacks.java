package io.rankmesh.report;

import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStacks;
import io.rankmesh.topology.WorldId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Keeps the latest {@link StacksReading} of each running world. It never fails. Thread-safe. */
final class LatestStacks {
  /** How long a view waits for a world without stacks. A later reply is used by a later refresh. */
  private static final long WAIT_MS = 3000;

  private final Function<WorldId, CompletableFuture<WorldStacks>> request;
  private final LongSupplier nanoTime;
  private final Map<WorldId, Entry> entries = new HashMap<>(); // guarded by this, with its values

  private static final class Entry {
    Optional<StacksReading> latest = Optional.empty();
    CompletableFuture<?> reading = CompletableFuture.completedFuture(null);
    CompletableFuture<?> awaited = reading;
  }

  LatestStacks(Function<WorldId, CompletableFuture<WorldStacks>> request, LongSupplier nanoTime) {
    this.request = request;
    this.nanoTime = nanoTime;
  }

  /** Starts the reads that are due, and returns what is known after a short wait for first ones. */
  synchronized CompletableFuture<Map<WorldId, WorldStacks>> read(List<WorldSnapshot> all) {
    List<WorldSnapshot> worlds = running(all);
    entries
        .keySet()
        .retainAll(worlds.stream().map(WorldSnapshot::world).collect(Collectors.toSet()));
    return CompletableFuture.allOf(
            worlds.stream().map(this::refresh).toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> shown(worlds));
  }

  /** Reads the stacks for a single report, which has no second read to confirm them. */
  CompletableFuture<Map<WorldId, WorldStacks>> readOnce(List<WorldSnapshot> all) {
    List<CompletableFuture<WorldStacks>> replies = running(all).stream().map(this::ask).toList();
    return CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            done ->
                replies.stream()
                    .map(CompletableFuture::join)
                    .collect(Collectors.toMap(WorldStacks::world, stacks -> stacks)));
  }

  private static List<WorldSnapshot> running(List<WorldSnapshot> worlds) {
    return worlds.stream().filter(one -> !one.status().isOver() && !one.procs().isEmpty()).toList();
  }

  private CompletableFuture<WorldStacks> ask(WorldSnapshot world) {
    return request
        .apply(world.world())
        .exceptionally(failure -> new WorldStacks(world.world(), List.of(), List.of()));
  }

  private CompletableFuture<?> refresh(WorldSnapshot world) {
    long now = nanoTime.getAsLong();
    Entry entry = entries.computeIfAbsent(world.world(), id -> new Entry());
    boolean hasNone = entry.latest.filter(latest -> !latest.isStale(world, now)).isEmpty();
    if (entry.reading.isDone() && (hasNone || entry.latest.get().isDue(now))) {
      entry.reading = ask(world).thenAccept(stacks -> store(entry, world, stacks));
      if (hasNone) {
        entry.awaited =
            entry.reading.copy().completeOnTimeout(null, WAIT_MS, TimeUnit.MILLISECONDS);
      }
    }
    return entry.awaited;
  }

  private synchronized void store(Entry entry, WorldSnapshot world, WorldStacks stacks) {
    long now = nanoTime.getAsLong();
    entry.latest =
        entry
            .latest
            .map(latest -> latest.next(world, stacks, now))
            .or(() -> Optional.of(StacksReading.first(world, stacks, now)));
  }

  private synchronized Map<WorldId, WorldStacks> shown(List<WorldSnapshot> worlds) {
    long now = nanoTime.getAsLong();
    Map<WorldId, WorldStacks> all = new HashMap<>();
    for (WorldSnapshot world : worlds) {
      Optional.ofNullable(entries.get(world.world()))
          .flatMap(entry -> entry.latest)
          .flatMap(latest -> latest.shown(world, now))
          .ifPresent(stacks -> all.put(world.world(), stacks));
    }
    return all;
  }
}
