package io.rankmesh.internal.proc.core;

import io.rankmesh.actor.FailureCause.LeaseExpired;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The leases of the actors of one proc. The most recent expiries are kept, as the reason for
 * returned messages. Thread-safe.
 */
public final class ActorLeases {
  private final int retention;
  private final Map<ActorId, Optional<Lease>> running = new HashMap<>();
  private final Map<ActorId, LeaseExpired> expired = new LinkedHashMap<>(); // oldest first

  private record Lease(Duration length, Instant renewedAt) {
    boolean hasExpired(Instant now) {
      return Duration.between(renewedAt, now).compareTo(length) > 0;
    }
  }

  /** Creates a table that keeps {@code retention} expiries, at least one. */
  public ActorLeases(int retention) {
    this.retention = Math.max(1, retention);
  }

  /** Records the start of an actor, which has no lease yet. */
  public synchronized void started(ActorId actor) {
    running.put(actor, Optional.empty());
    expired.remove(actor);
  }

  /** Sets the lease of a running actor, which expires unless it is renewed. */
  public synchronized void lease(ActorId actor, Duration length, Instant awakeTime) {
    running.replace(actor, Optional.of(new Lease(length, awakeTime)));
  }

  /** Ends the lease of an actor that is stopping or has terminated. */
  public synchronized void release(ActorId actor) {
    running.remove(actor);
  }

  /** Ends the leases that have expired, and returns them. */
  public synchronized List<LeaseExpired> expire(Instant awakeTime) {
    List<LeaseExpired> due = new ArrayList<>();
    running.forEach(
        (actor, lease) ->
            lease
                .filter(held -> held.hasExpired(awakeTime))
                .ifPresent(held -> due.add(new LeaseExpired(actor, held.length()))));
    due.forEach(this::onExpired);
    return due;
  }

  private void onExpired(LeaseExpired expiry) {
    running.remove(expiry.actor());
    expired.put(expiry.actor(), expiry);
    if (expired.size() > retention) {
      expired.remove(expired.keySet().iterator().next());
    }
  }

  /** Returns the reason for returned messages, if the latest actor of a name has lost its lease. */
  public synchronized Optional<LeaseExpired> expiry(ActorId actor) {
    return Optional.ofNullable(expired.get(actor));
  }
}
