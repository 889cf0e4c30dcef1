package io.rankmesh.internal.os;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Reserves file descriptors for processes, which open them only after their start. A JVM that
 * reaches its limit can't even accept connections. Thread-safe.
 */
public final class OpenFiles {
  /** The instance that all hosts in this JVM share, because the limit is per process. */
  public static final OpenFiles OF_THIS_JVM =
      ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
          ? new OpenFiles(unix::getMaxFileDescriptorCount, () -> count(unix))
          : new OpenFiles(() -> Long.MAX_VALUE, () -> 0);

  /** The number of descriptors kept free for launches in progress. */
  private static final int FOR_LAUNCHES = 40;

  /**
   * The number of descriptors kept free for guards, shipped code and the connections of clients.
   */
  private static final int SPARE = 24;

  private final LongSupplier limit;
  private final LongSupplier open;
  private long openWhenIdle;
  private long reserved;

  OpenFiles(LongSupplier limit, LongSupplier open) {
    this.limit = limit;
    this.open = open;
  }

  private static long count(UnixOperatingSystemMXBean unix) {
    try {
      return unix.getOpenFileDescriptorCount();
    } catch (InternalError noneLeftForCounting) {
      return unix.getMaxFileDescriptorCount();
    }
  }

  /** Reserves descriptors, or returns why they don't fit, with the remedy. */
  public synchronized Optional<String> reserve(int processes, long files) {
    long now = open.getAsLong();
    openWhenIdle = reserved == 0 ? now : Math.min(now, openWhenIdle);
    long max = limit.getAsLong();
    long left = max - SPARE - Math.max(now, openWhenIdle + reserved + FOR_LAUNCHES);
    if (files > left) {
      return Optional.of(
          ("Too many open files: %s %d, but the host has %d left of its limit of %d; use more hosts, or raise"
                  + " the limit (ulimit -n, or LimitNOFILE under systemd)")
              .formatted(
                  processes == 1 ? "1 process needs" : processes + " processes need",
                  files,
                  Math.max(0, left),
                  max));
    }
    reserved += files;
    return Optional.empty();
  }

  /** Releases descriptors that {@link #reserve} has granted. */
  public synchronized void release(long files) {
    reserved -= files;
  }
}
