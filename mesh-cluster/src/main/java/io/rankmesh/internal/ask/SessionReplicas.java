package io.rankmesh.internal.ask;

import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.topology.WorldId;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SequencedSet;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * The replicas that the reads of one session use. A shard stays with the replica that has last
 * answered. Before that, and if that replica fails, a key orders the replicas by rendezvous hashing
 * (Thaler and Ravishankar, 1998), so that a further replica takes only its share of the keys.
 * Thread-safe.
 */
public final class SessionReplicas {
  private final int seed;
  private final Map<Shard, Integer> ranks = new HashMap<>();
  private final Map<Shard, SequencedSet<String>> answerers = new HashMap<>();

  private record Shard(WorldId service, int number) {}

  /**
   * Creates the replicas of a session that has not read yet.
   *
   * @param seed stands in for a missing key
   */
  public SessionReplicas(int seed) {
    this.seed = seed;
  }

  public synchronized boolean hasFailedOver() {
    return answerers.values().stream().anyMatch(all -> all.size() > 1);
  }

  /** Returns the names of the replicas that have answered, by shard. */
  public synchronized SortedMap<Integer, String> answerers(WorldId service) {
    SortedMap<Integer, String> names = new TreeMap<>();
    answerers.forEach((shard, all) -> {
      if (shard.service.equals(service)) {
        names.put(shard.number, String.join(" ", all));
      }
    });
    return Collections.unmodifiableSortedMap(names);
  }

  private synchronized OptionalInt rankOf(Shard shard) {
    Integer rank = ranks.get(shard);
    return rank == null ? OptionalInt.empty() : OptionalInt.of(rank);
  }

  private synchronized void pinIfFree(Shard shard, int rank) {
    ranks.putIfAbsent(shard, rank);
  }

  private synchronized void record(Shard shard, int rank, String answerer) {
    ranks.put(shard, rank);
    answerers.computeIfAbsent(shard, _ -> new LinkedHashSet<>()).add(answerer);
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
        pinIfFree(shardOf(rank), rank);
      }

      @Override
      public void onAnswered(int rank, String member) {
        record(shardOf(rank), rank, layout.replicaOf(rank) + "@" + member);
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
