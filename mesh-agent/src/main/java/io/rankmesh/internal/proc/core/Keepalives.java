package io.rankmesh.internal.proc.core;

import io.rankmesh.actor.FailureCause.OwnerTimedOut;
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
 * The latest keepalive that each actor of one proc has got from its owner. The most recent expiries
 * are kept, as the reason for returned messages. Thread-safe.
 */
public final class Keepalives {
  private final int retention;
  private final Map<ActorId, Optional<Keepalive>> running = new HashMap<>();
  private final Map<ActorId, OwnerTimedOut> expired = new LinkedHashMap<>(); // oldest first

  private record Keepalive(Duration timeout, Instant receivedAt) {
    boolean hasExpired(Instant now) {
      return Duration.between(receivedAt, now).compareTo(timeout) > 0;
    }
  }

  /** Creates a table that keeps {@code retention} expiries, at least one. */
  public Keepalives(int retention) {
    this.retention = Math.max(1, retention);
  }

  /** Records the start of an actor, which needs no keepalives yet. */
  public synchronized void started(ActorId actor) {
    running.put(actor, Optional.empty());
    expired.remove(actor);
  }

  /** Records a keepalive for a running actor. It expires unless another one follows in time. */
  public synchronized void received(ActorId actor, Duration timeout, Instant awakeTime) {
    running.replace(actor, Optional.of(new Keepalive(timeout, awakeTime)));
  }

  /** Forgets the keepalive of an actor that is stopping or has terminated. */
  public synchronized void forget(ActorId actor) {
    running.remove(actor);
  }

  /** Forgets the keepalives that have expired, and returns the timeouts of their owners. */
  public synchronized List<OwnerTimedOut> expire(Instant awakeTime) {
    List<OwnerTimedOut> due = new ArrayList<>();
    running.forEach((actor, keepalive) ->
        keepalive
            .filter(latest -> latest.hasExpired(awakeTime))
            .ifPresent(latest -> due.add(new OwnerTimedOut(actor, latest.timeout()))));
    due.forEach(this::onExpired);
    return due;
  }

  private void onExpired(OwnerTimedOut expiry) {
    running.remove(expiry.actor());
    expired.put(expiry.actor(), expiry);
    if (expired.size() > retention) {
      expired.remove(expired.keySet().iterator().next());
    }
  }

  /**
   * Returns the reason for returned messages, if the owner of a name's latest actor has timed out.
   */
  public synchronized Optional<OwnerTimedOut> expiry(ActorId actor) {
    return Optional.ofNullable(expired.get(actor));
  }
}
