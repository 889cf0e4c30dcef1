package io.rankmesh.internal.time;

import java.time.Instant;

/**
 * The time of day, for timestamps that people read or that are stored. It may jump by hours in
 * either direction, so it never measures a timeout.
 */
public final class WallClock {
  private WallClock() {}

  public static Instant now() {
    return Instant.now();
  }
}
