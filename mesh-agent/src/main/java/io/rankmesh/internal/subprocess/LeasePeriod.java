package io.rankmesh.internal.subprocess;

import java.io.IOException;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * A span of time in which a host holds its lease without interruption. A leased rank runs only
 * during the period in which it was started. Expiry is final: a host that regains its lease begins
 * a new period. Each period has its own guard, so a late expiry never kills a process of the next
 * period. Thread-safe.
 */
public final class LeasePeriod implements AutoCloseable {
  private final Supplier<Duration> lease;
  private final ChildGuard guard;
  private volatile boolean expired;

  /**
   * @param lease returns the time until the host's lease expires
   */
  public LeasePeriod(Supplier<Duration> lease) {
    this.lease = lease;
    this.guard = new ChildGuard(this::remaining);
  }

  private Duration remaining() {
    Duration remaining = expired ? Duration.ZERO : lease.get();
    if (remaining.compareTo(Duration.ZERO) <= 0) {
      expired = true;
    }
    return remaining;
  }

  /** Returns whether code of this period may run in this JVM. Cheap enough to call per message. */
  public boolean isHeld() {
    return remaining().compareTo(Duration.ZERO) > 0;
  }

  /** Returns whether the lease has expired, or a renewal has not reached the guard in time. */
  public boolean hasExpired() {
    if (guard.hasExpired()) {
      expired = true;
    }
    return !isHeld();
  }

  /** Passes the current deadline to the guard. */
  public void renew() {
    guard.renew();
  }

  /** Fails unless a process of this period may run now. */
  void require() throws IOException {
    if (hasExpired()) {
      throw new IOException("its host's lease expired during the launch");
    }
    if (!guard.isRunning()) {
      throw new IOException(
          "its host has no guard to enforce the lease; check that /bin/sh exists, and the limits"
              + " on processes and open files");
    }
  }

  ChildGuard guard() {
    return guard;
  }

  /** Kills the remaining processes. */
  @Override
  public void close() {
    guard.renew(); // replaces a missing guard
    guard.close();
  }
}
