package io.rankmesh.internal.cast;

import io.rankmesh.internal.cast.Caster.Group;
import io.rankmesh.internal.link.core.Holds.Running;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * What has become of the requests of an ask, by rank in the world. Keeps no part of the requests.
 * Thread-safe.
 */
public final class AskStatus {
  private final Group group;
  private final Map<Integer, Resent> resent = new HashMap<>(); // null for a rank on hold
  private volatile boolean isSettled;

  private record Resent(long incarnation, long at) {}

  AskStatus(Group group) {
    this.group = group;
  }

  synchronized void onHeld(int rank) {
    resent.put(rank, null);
  }

  synchronized void onResent(int rank, long incarnation, long now) {
    resent.put(rank, new Resent(incarnation, now));
  }

  /** Records that each request has begun or was returned. */
  void onSettled() {
    isSettled = true;
  }

  /** Returns whether the request waits for the successor of a member. */
  public synchronized boolean isHeld(int rank) {
    return resent.containsKey(rank) && resent.get(rank) == null;
  }

  /** Returns the last time at which the request was held, by {@code AwakeClock.nanos}. */
  public synchronized OptionalLong heldUntil(int rank, long now) {
    if (!resent.containsKey(rank)) {
      return OptionalLong.empty();
    }
    return OptionalLong.of(isHeld(rank) ? now : resent.get(rank).at());
  }

  /** Returns whether the request has reached an incarnation of the proc that has stopped since. */
  public boolean isAbandoned(int rank) {
    if (!isSettled) {
      return false;
    }
    long receiver = receiver(rank);
    return group.tracking().stream()
        .map(tracking -> tracking.locator().locate(rank))
        .noneMatch(now -> now instanceof Running proc && proc.incarnation() == receiver);
  }

  private synchronized long receiver(int rank) {
    Resent last = resent.get(rank);
    return last != null ? last.incarnation() : group.incarnation(rank).orElse(-1L);
  }
}
