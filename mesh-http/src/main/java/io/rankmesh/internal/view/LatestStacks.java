package io.rankmesh.internal.view;

import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.diagnostics.WorldStacks;
import io.rankmesh.internal.feed.ReplyCache;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Keeps a {@link StacksReading} for each running world, and renews it when it is due. A failed
 * request leaves the reading unchanged, and is retried by a later read. Thread-safe.
 */
final class LatestStacks {
  private final Function<WorldId, CompletableFuture<WorldStacks>> request;
  private final Duration timeout;
  private final LongSupplier nanoTime;
  private final Map<WorldId, Entry> entries = new HashMap<>(); // guarded by this, with its values

  private final class Entry {
    private final ReplyCache<Optional<StacksReading>> cache =
        new ReplyCache<>(this::next, nanoTime);
    private WorldSnapshot world;

    Entry(WorldSnapshot world) {
      this.world = world;
    }

    Optional<StacksReading> latest() {
      return cache.latest().orElse(Optional.empty());
    }

    /** Sends a request if one is due. Completes when there is a reading to show, or on timeout. */
    CompletableFuture<?> refresh(WorldSnapshot current) {
      world = current;
      long now = nanoTime.getAsLong();
      Optional<StacksReading> usable = latest().filter(reading -> !reading.isStale(current, now));
      if (usable.isEmpty()) {
        return cache.getOrLatest(timeout);
      }
      if (usable.get().isDue(now)) {
        cache.get();
      }
      return CompletableFuture.completedFuture(usable);
    }

    private CompletableFuture<Optional<StacksReading>> next() {
      WorldSnapshot asked = world;
      Optional<StacksReading> before = latest();
      return request
          .apply(asked.world())
          .thenApply(stacks -> {
            long now = nanoTime.getAsLong();
            return before
                .map(reading -> reading.next(asked, stacks, now))
                .or(() -> Optional.of(StacksReading.first(asked, stacks, now)));
          })
          .exceptionally(failure -> before);
    }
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

  /** Reads the stacks for a command, bypassing the cache. */
  CompletableFuture<Map<WorldId, WorldStacks>> readOnce(List<WorldSnapshot> all) {
    List<CompletableFuture<WorldStacks>> replies = running(all).stream().map(this::ask).toList();
    return CompletableFuture.allOf(replies.toArray(CompletableFuture<?>[]::new))
        .thenApply(done ->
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
    return entries.computeIfAbsent(world.world(), id -> new Entry(world)).refresh(world);
  }

  private synchronized Map<WorldId, WorldStacks> shown(List<WorldSnapshot> worlds) {
    long now = nanoTime.getAsLong();
    Map<WorldId, WorldStacks> all = new HashMap<>();
    for (WorldSnapshot world : worlds) {
      Optional.ofNullable(entries.get(world.world()))
          .flatMap(Entry::latest)
          .flatMap(latest -> latest.shown(world, now))
          .ifPresent(stacks -> all.put(world.world(), stacks));
    }
    return all;
  }
}
