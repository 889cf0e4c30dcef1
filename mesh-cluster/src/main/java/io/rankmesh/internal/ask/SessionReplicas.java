package io.rankmesh.internal.ask;

import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.topology.WorldId;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * The replicas that the reads of one session use. A shard stays with the replica that has last
 * answered. Before that, and if that replica fails, a key orders the replicas by rendezvous hashing
 * (Thaler and Ravishankar, 1998), so that a further replica takes only its share of the keys.
 * Thread-safe.
 */
public final class SessionReplicas {
  private final int seed;
  private final Map<Shard, Integer> ranks = new HashMap<>();
  private final Map<Shard, Answerer> answerers = new HashMap<>();
  private boolean hasFailedOver;

  private record Shard(WorldId service, int number) {}

  private record Answerer(int replica, long incarnation) {}

  /**
   * @param seed stands in for a missing key
   */
  public SessionReplicas(int seed) {
    this.seed = seed;
  }

  public synchronized boolean hasFailedOver() {
    return hasFailedOver;
  }

  /** Returns a name for the replica that has last answered, by shard. */
  public synchronized SortedMap<Integer, String> answerers(WorldId service) {
    SortedMap<Integer, String> names = new TreeMap<>();
    answerers.forEach((shard, last) -> {
      if (shard.service.equals(service)) {
        names.put(shard.number, last.replica + "@" + last.incarnation);
      }
    });
    return Collections.unmodifiableSortedMap(names);
  }

  private synchronized OptionalInt rankOf(Shard shard) {
    Integer rank = ranks.get(shard);
    return rank == null ? OptionalInt.empty() : OptionalInt.of(rank);
  }

  private synchronized void record(Shard shard, int rank, Optional<Answerer> answerer) {
    if (answerer.isEmpty()) {
      ranks.putIfAbsent(shard, rank);
    } else {
      ranks.put(shard, rank);
      Answerer before = answerers.put(shard, answerer.get());
      hasFailedOver |= before != null && !before.equals(answerer.get());
    }
  }

  /** Returns the affinity of one read. */
  public Affinity of(WorldId service, ServiceLayout layout, OptionalInt key) {
    return new Affinity() {
      @Override
      public List<Integer> order(List<Integer> replicas) {
        OptionalInt last = rankOf(shardOf(replicas.getFirst()));
        if (last.isEmpty() && key.isEmpty()) {
          return List.of();
        }
        return replicas.stream()
            .sorted(
                Comparator.comparing((Integer rank) -> rank != last.orElse(-1))
                    .thenComparingLong(rank -> weight(key.orElse(seed), layout.replicaOf(rank))))
            .toList();
      }

      @Override
      public void onChosen(int rank) {
        record(shardOf(rank), rank, Optional.empty());
      }

      @Override
      public void onAnswered(int rank, LongSupplier incarnation) {
        record(
            shardOf(rank),
            rank,
            Optional.of(new Answerer(layout.replicaOf(rank), incarnation.getAsLong())));
      }

      private Shard shardOf(int rank) {
        return new Shard(service, layout.shardOf(rank));
      }
    };
  }

  /**
   * The weight is the same for all shards. Replicas of one number then get the same queries, and so
   * agree better on which to skip.
   */
  private static long weight(int key, int replica) {
    return new SplittableRandom(((long) key << 32) + replica).nextLong();
  }
}
