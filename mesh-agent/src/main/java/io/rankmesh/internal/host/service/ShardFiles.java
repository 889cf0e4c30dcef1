package io.rankmesh.internal.host.service;

import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.service.LocalShards;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the {@link LocalShards} of one service on threads of their own, and keeps the latest list.
 * At most one listing and one deletion run at a time. Thread-safe.
 */
final class ShardFiles {
  private static final Logger LOG = LoggerFactory.getLogger(ShardFiles.class);

  private final WorldId service;
  private final int shardCount;
  private final LocalShards disk;
  private final Times times;
  private final Executor threads;
  private final Runnable onChange;
  private Optional<Set<Integer>> listed = Optional.empty();
  private boolean isListing;
  private boolean isListOutdated;
  private Optional<Deletion> deletion = Optional.empty();

  /** The shards whose deletion has been tried too recently to be repeated. */
  private final Set<Integer> tried = new HashSet<>();

  private record Deletion(int shard, CountDownLatch over) {}

  /**
   * @param patience how long the first listing may keep the service from being announced
   * @param retry the delay before the deletion of a shard is repeated
   */
  record Times(Duration patience, Duration retry) {
    static final Times DEFAULT = new Times(Duration.ofSeconds(5), Duration.ofMinutes(1));
  }

  /**
   * @param onChange called on any thread when {@link #shards} or {@link #deletable} may have
   *     changed
   */
  ShardFiles(
      WorldId service,
      int shardCount,
      LocalShards disk,
      Times times,
      Executor threads,
      Runnable onChange) {
    this.service = service;
    this.shardCount = shardCount;
    this.disk = disk;
    this.times = times;
    this.threads = threads;
    this.onChange = onChange;
  }

  /** Begins the first listing. */
  void start() {
    refresh();
    Background.after(times.patience).execute(this::stopWaiting);
  }

  private synchronized void stopWaiting() {
    if (listed.isEmpty()) {
      LOG.warn(
          "service {}: LocalShards.list has not returned within {} s, so this node counts as empty until it does; check the disk",
          service,
          times.patience.toSeconds());
      update(Set.of());
    }
  }

  /** Returns the shards on the disk; empty while the mesh should wait for the first listing. */
  synchronized Optional<Set<Integer>> shards() {
    return listed;
  }

  /** Lists the shards again, because the disk may have changed. */
  synchronized void refresh() {
    isListOutdated = isListing;
    if (!isListing) {
      isListing = true;
      threads.execute(this::list);
    }
  }

  private void list() {
    Set<Integer> found = Set.of();
    try {
      found =
          disk.list().stream()
              .filter(shard -> shard >= 0 && shard < shardCount)
              .collect(Collectors.toUnmodifiableSet());
    } catch (Throwable e) {
      LOG.error(
          "service {}: LocalShards.list has failed, so this node counts as empty and deletes nothing; the call is repeated after the next load",
          service,
          Throwables.readable(e));
    }
    onListed(found);
  }

  private synchronized void onListed(Set<Integer> found) {
    isListing = false;
    update(found);
    if (isListOutdated) {
      refresh();
    }
  }

  private void update(Set<Integer> shards) {
    listed = Optional.of(shards);
    onChange.run();
  }

  /** Returns the shards whose deletion could begin now; none while another deletion is running. */
  synchronized Set<Integer> deletable() {
    return listed.orElse(Set.of()).stream()
        .filter(shard -> deletion.isEmpty() && !tried.contains(shard))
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
    if (shard.isPresent() && isAllowed.getAsBoolean()) {
      Deletion next = new Deletion(shard.get(), new CountDownLatch(1));
      deletion = Optional.of(next);
      threads.execute(() -> delete(next, isAllowed));
    }
  }

  private void delete(Deletion next, BooleanSupplier isAllowed) {
    if (!isAllowed.getAsBoolean()) {
      end(next);
      onChange.run();
      return;
    }
    try {
      LOG.info(
          "service {}: deleting shard {} here, because it serves elsewhere", service, next.shard);
      disk.delete(next.shard);
    } catch (Throwable e) {
      LOG.error(
          "service {}: deleting shard {} has failed", service, next.shard, Throwables.readable(e));
    } finally {
      onDeleted(next);
    }
  }

  private synchronized void end(Deletion running) {
    deletion = Optional.empty();
    running.over.countDown();
  }

  private synchronized void onDeleted(Deletion done) {
    end(done);
    tried.add(done.shard);
    Background.after(times.retry).execute(() -> allowRetry(done.shard));
    refresh();
  }

  private synchronized void allowRetry(int shard) {
    tried.remove(shard);
    onChange.run();
  }

  /** Blocks while a shard is being deleted. */
  void awaitDeletion(int shard) throws InterruptedException {
    Optional<Deletion> running = running().filter(any -> any.shard == shard);
    if (running.isPresent()) {
      running.get().over.await();
    }
  }

  private synchronized Optional<Deletion> running() {
    return deletion;
  }
}
