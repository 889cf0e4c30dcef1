package io.rankmesh.internal.link.core;

import io.rankmesh.internal.link.core.Destinations.Destination;
import java.util.function.Function;

/**
 * A limit on the total size of some messages of a link. The message that reaches the limit may
 * exceed it, so any size fits. Beyond the limit, each destination can still use a small share, so
 * that a slow or large message to one destination does not stop the others.
 */
final class Quota {
  private static final int SHARES = 64;

  private final Function<Destination, Usage> usageOf;
  private long limit;
  private long used;

  /** The bytes that one destination has in a quota. */
  static final class Usage {
    private long bytes;
  }

  Quota(long limit, Function<Destination, Usage> usageOf) {
    this.limit = limit;
    this.usageOf = usageOf;
  }

  void setLimit(long bytes) {
    limit = bytes;
  }

  boolean admits(Outgoing message) {
    return used < limit || usageOf.apply(message.destination).bytes <= limit / SHARES;
  }

  void charge(Outgoing message) {
    add(message.destination, message.size());
  }

  void release(Outgoing message) {
    add(message.destination, -message.size());
  }

  private void add(Destination destination, long bytes) {
    used += bytes;
    usageOf.apply(destination).bytes += bytes;
  }
}
