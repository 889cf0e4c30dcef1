package io.rankmesh.report;

import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldStacks;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Caches a {@link StacksReading} for each running world, with at most one request in flight per
 * world. A failed request leaves the cache unchanged and is retried by the next read. Thread-safe.
 */
final class LatestStacks {
  private final Function<WorldId, CompletableFuture<WorldStacks>> request;
  private final Duration timeout;
  private final LongSupplier nanoTime;
  private final Map<WorldId, Entry> entries = new HashMap<>(); // guarded by this, with its values

  private static final class Entry {
    Optional<StacksReading> latest = Optional.empty();
    CompletableFuture<?> request = CompletableFuture.completedFuture(null);
    CompletableFuture<?> ready = request; // completes with a reply or the timeout
  }

  /**
   * @param timeout how long {@link #read} waits on a cache miss; a later reply is still cached
   */
  LatestStacks(
      Function<WorldId, CompletableFuture<WorldStacks>> request,
      Duration timeout,
      LongSupplier nanoTime) {
    this.request = request;
    this.timeout = timeout;
    this.nanoTime = nanoTime;
  }

  /** Sends the requests that are due, and returns the cached stacks. Waits only on a cache miss. */
  synchronized CompletableFuture<Map<WorldId, WorldStacks>> read(List<WorldSnapshot> all) {
    List<WorldSnapshot> worlds = running(all);
    entries
        .keySet()
        .retainAll(worlds.stream().map(WorldSnapshot::world).collect(Collectors.toSet()));
    return CompletableFuture.allOf(
            worlds.stream().map(this::refresh).toArray(CompletableFuture<?>[]::new))
        .thenApply(done -> shown(worlds));
  }

  /** Reads the stacks for a one-off report, bypassing the cache. */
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
    boolean isMiss = entry.latest.filter(latest -> !latest.isStale(world, now)).isEmpty();
    if (entry.request.isDone() && (isMiss || entry.latest.get().isDue(now))) {
      entry.request =
          request.apply(world.world()).thenAccept(stacks -> store(entry, world, stacks));
      if (isMiss) {
        entry.ready =
            entry
                .request
                .exceptionally(failure -> null)
                .completeOnTimeout(null, timeout.toMillis(), TimeUnit.MILLISECONDS);
      }
    }
    return entry.ready;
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
