package io.rankmesh.internal.host.service;

import akka.Done;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.host.service.Watchdog.Call;
import io.rankmesh.service.LocalShards;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the {@link LocalShards} of one service on other threads, and keeps the latest list. One
 * listing and one deletion run at a time, apart from those that are overdue. Thread-safe.
 *
 * <p>While the latest listing is overdue, the list follows the node's own loads and deletions.
 */
final class ShardFiles {
  private static final Logger LOG = LoggerFactory.getLogger(ShardFiles.class);

  /** How long the first listing may keep the service from being announced. */
  static final Duration FIRST_LISTING = Duration.ofSeconds(5);

  /** The delay before the deletion of a shard, or an overdue listing, is repeated. */
  static final Duration RETRY = Duration.ofMinutes(1);

  /** Limits the threads that a disk can take on which each listing hangs. */
  static final int MAX_LISTINGS = 4;

  private final WorldId service;
  private final int shardCount;
  private final LocalShards disk;
  private final Locks locks;
  private final Executor threads;
  private final Alarms alarms;
  private final Runnable onChange;
  private Optional<View> view = Optional.empty();

  /** The listings that have not returned, by their numbers. */
  private final Map<Long, Watchdog> listings = new HashMap<>();

  private long lastBegun;
  private long lastApplied;
  private boolean isListOutdated;

  /** The latest load or deletion of each shard, until a listing has seen its result. */
  private final Map<Integer, Change> changes = new HashMap<>();

  /** The shards that are being deleted, and whether that is overdue. */
  private final Map<Integer, Boolean> deletions = new HashMap<>();

  /** The shards whose deletion has been tried too recently to be repeated. */
  private final Set<Integer> tried = new HashSet<>();

  /**
   * @param shards those on the disk. A shard stays among them until its deletion has returned,
   *     because only then is its space free.
   * @param freed how often a deletion has made a shard leave them
   */
  record View(Set<Integer> shards, long freed) {
    static final View EMPTY = new View(Set.of(), 0);
  }

  /**
   * @param after the number of the last listing that began before the change
   */
  private record Change(boolean hasFiles, long after) {}

  /** Keeps a shard from loading while it is deleted. */
  interface Locks {
    /** Returns false if the shard is loading, or has an open value. */
    boolean tryLock(int shard);

    void unlock(int shard);
  }

  /**
   * @param onChange called on any thread when {@link #view}, {@link #deletable} or {@link #blocked}
   *     may have changed
   */
  ShardFiles(
      WorldId service,
      int shardCount,
      LocalShards disk,
      Locks locks,
      Executor threads,
      Alarms alarms,
      Runnable onChange) {
    this.service = service;
    this.shardCount = shardCount;
    this.disk = disk;
    this.locks = locks;
    this.threads = threads;
    this.alarms = alarms;
    this.onChange = onChange;
  }

  /** Returns what is on the disk; empty while the mesh should wait for the first listing. */
  synchronized Optional<View> view() {
    return view;
  }

  /** Lists the shards, for the first time or because the disk may have changed. */
  synchronized void refresh() {
    isListOutdated = true;
    if (!listings.containsKey(lastBegun)) {
      beginListing();
    }
  }

  /** Notes that a preparation has succeeded. */
  synchronized void onLoaded(int shard) {
    tried.remove(shard);
    note(shard, /* hasFiles= */ true);
  }

  private void note(int shard, boolean hasFiles) {
    changes.put(shard, new Change(hasFiles, lastBegun));
    if (listings.values().stream().anyMatch(Watchdog::isOverdue)
        && listings.containsKey(lastBegun)) {
      update(withChanges(shards()));
    }
  }

  private void beginListing() {
    long number = ++lastBegun;
    Watchdog watchdog =
        new Watchdog(alarms, "service " + service, Call.LIST, () -> onListingOverdue(number));
    isListOutdated = false;
    listings.put(number, watchdog);
    watchdog.limit(view.isEmpty() ? FIRST_LISTING : Watchdog.SHORT_CALL);
    threads.execute(() -> onListed(number, list(watchdog)));
  }

  private Set<Integer> list(Watchdog watchdog) {
    try {
      return watchdog.run(disk::list).stream()
          .filter(shard -> shard >= 0 && shard < shardCount)
          .collect(Collectors.toSet());
    } catch (Throwable e) {
      LOG.error(
          "service {}: LocalShards.list has failed, so this node counts as empty and deletes nothing; the call is repeated after the next load",
          service,
          Throwables.readable(e));
      return Set.of();
    }
  }

  private synchronized void onListingOverdue(long number) {
    if (listings.containsKey(number)) {
      update(withChanges(shards()));
      alarms.after(RETRY, () -> repeatListing(number));
    }
  }

  private synchronized void repeatListing(long number) {
    if (number == lastBegun && listings.containsKey(number)) {
      if (listings.size() < MAX_LISTINGS) {
        beginListing();
      } else {
        alarms.after(RETRY, () -> repeatListing(number));
      }
    }
  }

  private synchronized void onListed(long number, Set<Integer> found) {
    boolean isLate = Optional.ofNullable(listings.remove(number)).orElseThrow().isOverdue();
    if (number > lastApplied) {
      lastApplied = number;
      changes.values().removeIf(change -> change.after < number);
      update(isLate ? withChanges(found) : found);
    }
    if (isListOutdated) {
      refresh();
    }
  }

  private Set<Integer> shards() {
    return view.orElse(View.EMPTY).shards;
  }

  private Set<Integer> withChanges(Set<Integer> listed) {
    return Stream.concat(listed.stream(), changes.keySet().stream())
        .filter(shard -> Optional.ofNullable(changes.get(shard)).map(Change::hasFiles).orElse(true))
        .collect(Collectors.toSet());
  }

  private void update(Set<Integer> found) {
    View before = view.orElse(View.EMPTY);
    Set<Integer> shards = new HashSet<>(found);
    shards.addAll(deletions.keySet());
    // Shards also vanish when a listing fails, or a failed load cleans up. Neither gains any space.
    boolean hasFreed =
        tried.stream().anyMatch(shard -> before.shards.contains(shard) && !shards.contains(shard));
    view = Optional.of(new View(Set.copyOf(shards), before.freed + (hasFreed ? 1 : 0)));
    onChange.run();
  }

  /** Returns the shards whose deletion could begin now; none while another is within its time. */
  synchronized Set<Integer> deletable() {
    if (deletions.containsValue(false)) {
      return Set.of();
    }
    return shards().stream()
        .filter(shard -> !deletions.containsKey(shard) && !tried.contains(shard))
        .collect(Collectors.toSet());
  }

  /** Returns the shards whose deletions are overdue. */
  synchronized Set<Integer> blocked() {
    return deletions.entrySet().stream()
        .filter(Map.Entry::getValue)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /**
   * Begins to delete one of these shards, if any is {@link #deletable}.
   *
   * @param isAllowed tests whether the instruction is still fresh. The deleting thread asks again,
   *     because it may start much later.
   */
  synchronized void deleteAny(Stream<Integer> obsolete, BooleanSupplier isAllowed) {
    Optional<Integer> shard = obsolete.filter(deletable()::contains).findFirst();
    if (shard.isPresent() && isAllowed.getAsBoolean() && locks.tryLock(shard.get())) {
      deletions.put(shard.get(), false);
      threads.execute(() -> delete(shard.get(), isAllowed));
    }
  }

  private void delete(int shard, BooleanSupplier isAllowed) {
    if (!isAllowed.getAsBoolean()) {
      endDeletion(shard);
      return;
    }
    String subject = "service %s, shard %s".formatted(service, shard);
    LOG.info(
        "{}: deleting its files here, because it serves elsewhere, and this node does not need them or may need their space",
        subject);
    Watchdog watchdog = new Watchdog(alarms, subject, Call.DELETE, () -> onDeletionOverdue(shard));
    watchdog.limit(Watchdog.SHORT_CALL);
    boolean isDeleted = false;
    try {
      watchdog.run(() -> {
        disk.delete(shard);
        return Done.getInstance();
      });
      isDeleted = true;
    } catch (Throwable e) {
      LOG.error("{}: deleting its files has failed", subject, Throwables.readable(e));
    } finally {
      onDeletionReturned(shard, isDeleted);
    }
  }

  private synchronized void onDeletionOverdue(int shard) {
    deletions.replace(shard, true);
    onChange.run();
  }

  private synchronized void endDeletion(int shard) {
    deletions.remove(shard);
    locks.unlock(shard);
    onChange.run();
  }

  private synchronized void onDeletionReturned(int shard, boolean isDeleted) {
    tried.add(shard);
    alarms.after(RETRY, () -> allowRetry(shard));
    endDeletion(shard);
    if (isDeleted) {
      note(shard, /* hasFiles= */ false);
    }
    refresh();
  }

  private synchronized void allowRetry(int shard) {
    tried.remove(shard);
    onChange.run();
  }
}
