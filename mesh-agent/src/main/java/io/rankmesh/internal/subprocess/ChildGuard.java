package io.rankmesh.internal.subprocess;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.os.Processes;
import io.rankmesh.internal.time.AwakeClock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that no child outlives this JVM or its lease (docs/adr/guard-process.md). A small shell
 * process, {@code guard.sh}, is notified of each child. It detects the exit of this JVM by EOF on
 * its input. It then kills the children and their descendants. It does the same when their lease
 * expires, even if this JVM is paused.
 *
 * <p>Daemons, and children that are forked but not registered yet, are found by their {@link
 * OrphanReaper#MARK}, which requires {@code /proc}.
 *
 * <p>The guard runs from the first launch until no child is left, and is replaced if it exits
 * before. Thread-safe.
 */
final class ChildGuard implements AutoCloseable {
  /**
   * How long a guard process must have run to be restarted immediately. One that exits sooner would
   * probably exit again.
   */
  private static final Duration MIN_LIFE = Duration.ofSeconds(1);

  private static final Logger LOG = LoggerFactory.getLogger(ChildGuard.class);

  private final String marks = UUID.randomUUID() + ".";
  private final Supplier<Duration> lease;
  private final Duration minLife;
  private final OrphanReaper orphans = new OrphanReaper();

  /** The children by their {@link OrphanReaper#MARK}; empty while a child is being forked. */
  private final Map<String, Optional<ProcessHandle>> children = new HashMap<>();

  private final List<GuardProcess> replaced = new ArrayList<>();
  private Optional<GuardProcess> guard = Optional.empty();
  private boolean hasWarned;
  private long launches;
  private boolean expired;
  private boolean closed;

  ChildGuard(Supplier<Duration> lease) {
    this(lease, MIN_LIFE);
  }

  /**
   * @param lease returns how long the children may still run
   * @param minLife a guard that exits sooner than this is replaced only with the next child or
   *     renewal
   */
  ChildGuard(Supplier<Duration> lease, Duration minLife) {
    this.lease = lease;
    this.minLife = minLife;
  }

  /**
   * Returns a new {@link OrphanReaper#MARK} for a child that is about to be forked. The guard
   * process runs until the mark is passed to {@link #forget}.
   */
  synchronized String prepare() {
    String mark = marks + launches++;
    children.put(mark, Optional.empty());
    renew();
    return mark;
  }

  synchronized boolean isRunning() {
    return !closed && guard.filter(current -> current.process().isAlive()).isPresent();
  }

  /**
   * Registers a child.
   *
   * @throws IOException if the launcher is closed, or no guard is running and none can be started
   */
  synchronized void watch(String mark, ProcessHandle child) throws IOException {
    children.put(mark, Optional.of(child));
    if (closed) {
      throw new IOException("the launcher is closed");
    }
    if (isRunning()) {
      guard.orElseThrow().add(child.pid());
    } else {
      start();
    }
  }

  /** Removes a child that could not be forked, or has exited with all its descendants. */
  synchronized void forget(String mark) {
    requireNonNull(children.remove(mark))
        .ifPresent(child -> guard.ifPresent(current -> current.remove(child.pid())));
    if (children.isEmpty()) {
      guard.ifPresent(GuardProcess::dismiss);
      replaceBy(Optional.empty());
    }
  }

  /** Passes the current deadline of the lease to the guard. Starts a guard if one is missing. */
  synchronized void renew() {
    try {
      if (isRunning()) {
        guard.orElseThrow().renew();
      } else if (!closed && !children.isEmpty()) {
        start();
      }
    } catch (IOException e) {
      if (!hasWarned) {
        hasWarned = true;
        LOG.warn(
            "this host can't start the guard of its processes ({}); if that lasts, ranks with a lease are killed at its last deadline",
            e.getMessage());
      }
    }
  }

  /** Returns whether a guard has started killing the children because its deadline had passed. */
  synchronized boolean hasExpired() {
    return expired || guard.filter(GuardProcess::hasExpired).isPresent();
  }

  /** Ends the guard and kills the remaining children, as if this JVM had exited. */
  @Override
  public synchronized void close() {
    closed = true;
    guard.ifPresent(GuardProcess::closeInput);
  }

  /** Returns the guard's process, if one is running. */
  synchronized Optional<ProcessHandle> process() {
    return guard.map(current -> current.process().toHandle());
  }

  private void start() throws IOException {
    GuardProcess next = new GuardProcess(marks, lease);
    long began = System.nanoTime();
    children.values().forEach(child -> child.ifPresent(forked -> next.add(forked.pid())));
    replaceBy(Optional.of(next));
    Processes.exitOf(next.process())
        .thenRun(() -> onExit(Duration.ofNanos(System.nanoTime() - began)));
  }

  /**
   * Replaces the current guard process. If the old guard has died, its watchdog process still
   * enforces the lease's deadline. That watchdog is killed only after the new guard has run for a
   * while, because a guard that can't start its own watchdog exits early.
   */
  private void replaceBy(Optional<GuardProcess> next) {
    expired = hasExpired();
    guard.ifPresent(replaced::add);
    guard = next;
    if (next.isEmpty()) {
      endWatchdogs();
    } else if (!replaced.isEmpty()) {
      AwakeClock.after(MIN_LIFE).thenRun(() -> onLasted(next));
    }
  }

  private synchronized void onLasted(Optional<GuardProcess> started) {
    if (guard.equals(started) && (closed || isRunning())) {
      endWatchdogs();
    }
  }

  private void endWatchdogs() {
    for (GuardProcess old : replaced) {
      Processes.exitOf(old.process())
          .thenAccept(code -> {
            if (code != 0) {
              orphans.end(old.mark());
            }
          });
    }
    replaced.clear();
  }

  private void onExit(Duration life) {
    if (life.compareTo(minLife) >= 0) {
      renew();
    }
  }
}
