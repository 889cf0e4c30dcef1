package io.rankmesh.internal.cast;

import io.rankmesh.topology.ActorId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Counts this node's messages by name that have no outcome yet, for each actor. Thread-safe. */
public final class NamedFlights {
  private final Map<ActorId, Count> counts = new ConcurrentHashMap<>();

  private record Count(long incarnation, int messages) {
    Count plus(int more) {
      return new Count(incarnation, messages + more);
    }
  }

  /** Counts a message, unless it could overtake some that are in flight to another incarnation. */
  public boolean tryAdd(ActorId actor, long incarnation) {
    Count count =
        counts.merge(
            actor,
            new Count(incarnation, 1),
            (old, one) -> old.incarnation == one.incarnation ? old.plus(1) : old);
    return count.incarnation == incarnation;
  }

  /** Counts a message that a hold releases. */
  public void add(ActorId actor, long incarnation) {
    counts.merge(actor, new Count(incarnation, 1), (old, one) -> one.plus(old.messages));
  }

  /** Counts the outcome of a message. */
  public void remove(ActorId actor) {
    counts.computeIfPresent(actor, (its, count) -> count.messages == 1 ? null : count.plus(-1));
  }

  boolean contains(ActorId actor) {
    return counts.containsKey(actor);
  }
}
