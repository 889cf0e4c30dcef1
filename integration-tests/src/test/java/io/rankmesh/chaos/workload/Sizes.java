package io.rankmesh.chaos.workload;

import java.util.Random;

/**
 * Chooses the sizes in one series of messages. Most are empty, some exceed a frame, and the first
 * in each {@link Phase#SURGE} takes long enough for a fault to interrupt it. Not thread-safe.
 */
final class Sizes {
  private static final int LARGE_EVERY = 40;
  private static final int MB = 1_000_000;

  private final Random random = new Random();
  private long count;
  private Phase previous = Phase.RUN;

  /** Returns the size of the next message, in bytes. */
  int next(Phase phase) {
    boolean startsSurge = phase == Phase.SURGE && previous != Phase.SURGE;
    previous = phase;
    if (startsSurge) {
      return random.nextInt(3 * MB, 30 * MB);
    }
    return count++ % LARGE_EVERY == 0 ? random.nextInt(300_000, 3 * MB) : 0;
  }
}
