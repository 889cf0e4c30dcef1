package io.rankmesh.internal.protocol.service;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.stream.IntStream;

/**
 * The replicas that a service has, and how many it should have. The control plane stores and
 * publishes it. A service whose nodes declare no replicas has none, and one rank for each shard.
 *
 * @param ranks all its ranks. A shard can give up any of its replicas, so there may be gaps.
 * @param optional the ranks for which no request waits, as long as their shard has another one:
 *     they are new, or have had no place, and are not prepared yet; or they are being given up
 * @param declared the number of replicas that follows from the declarations of the nodes
 * @param requested the number that an operator has set instead; 0 where there is none
 */
@JsonTypeName("replica-table")
public record ReplicaTable(RankSet ranks, RankSet optional, PerShard declared, PerShard requested) {
  public static final PerShard NO_REQUESTS = PerShard.all(0);

  /** By how much a sender's copy of the table may lag without a new replica missing a message. */
  public static final Duration SENDER_LAG = Duration.ofSeconds(2);

  /** Returns the table of a service that has just the replicas that its nodes declare. */
  public static ReplicaTable of(ServiceLayout layout, PerShard declared) {
    IntStream ranks =
        IntStream.range(0, layout.shards())
            .flatMap(shard ->
                IntStream.range(0, (int) declared.get(shard))
                    .map(replica -> layout.rankOf(shard, replica)));
    return new ReplicaTable(RankSet.of(ranks), RankSet.none(), declared, NO_REQUESTS);
  }

  /** Returns how many replicas a shard should have. */
  public int wanted(int shard) {
    return (int) (requested.get(shard) > 0 ? requested : declared).get(shard);
  }

  public ReplicaTable withRanks(RankSet otherRanks, RankSet otherOptional) {
    return new ReplicaTable(otherRanks, otherOptional, declared, requested);
  }

  public ReplicaTable withNumbers(PerShard otherDeclared, PerShard otherRequested) {
    return new ReplicaTable(ranks, optional, otherDeclared, otherRequested);
  }
}
