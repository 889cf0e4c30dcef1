package io.rankmesh.internal.cast;

import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.topology.WorldId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The nodes whose casts a restarting member has rejected. It rejects their later casts as well,
 * until they probe it. Otherwise a cast that arrives just after a successor has opened would
 * overtake those that are on their way back. Thread-safe.
 */
final class RejectedSenders {
  private final long forgetAfter;
  private final Map<Key, Long> rejectedAt = new ConcurrentHashMap<>();

  private record Key(long origin, WorldId world, String actor, int rank, long incarnation) {
    static Key of(CastEnvelope cast, int rank) {
      long incarnation = cast.members().get(rank).orElseThrow();
      return new Key(cast.id().origin(), cast.world(), cast.actor(), rank, incarnation);
    }
  }

  /**
   * Creates an empty set.
   *
   * @param forgetAfter nanoseconds after which a sender has learned of a rejection, or given up
   */
  RejectedSenders(long forgetAfter) {
    this.forgetAfter = forgetAfter;
  }

  void add(CastEnvelope cast, int rank, long now) {
    rejectedAt.put(Key.of(cast, rank), now);
  }

  boolean contains(CastEnvelope cast, int rank) {
    return !rejectedAt.isEmpty() && rejectedAt.containsKey(Key.of(cast, rank));
  }

  void remove(CastEnvelope probe, int rank) {
    rejectedAt.remove(Key.of(probe, rank));
  }

  void tick(long now) {
    rejectedAt.values().removeIf(at -> now - at > forgetAfter);
  }
}
