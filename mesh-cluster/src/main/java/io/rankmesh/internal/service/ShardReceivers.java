package io.rankmesh.internal.service;

import io.rankmesh.ReplicaReply;
import io.rankmesh.Reply;
import io.rankmesh.actor.Status;
import io.rankmesh.actor.StatusMesh;
import io.rankmesh.internal.ask.ActorCalls;
import io.rankmesh.internal.ask.ReplySink;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.messaging.ReplicaGroups;
import io.rankmesh.internal.protocol.service.ShardMap;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.ValueMesh;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The receivers of one handle of a service, which change with the replicas. Thread-safe. */
public final class ShardReceivers {
  private final ServiceClient service;
  private final Slice shards;
  private final OptionalInt replica;
  private volatile @Nullable Resolved last;

  private record Resolved(ShardMap map, Receivers receivers) {}

  /**
   * @param replica the only one of each shard that gets the messages; empty for all
   */
  public ShardReceivers(ServiceClient service, Slice shards, OptionalInt replica) {
    this.service = service;
    this.shards = shards;
    this.replica = replica;
  }

  public ServiceClient service() {
    return service;
  }

  public Receivers get() {
    ShardMap map = service.addressees();
    Resolved resolved = last;
    if (resolved == null || !resolved.map.equals(map)) {
      ReplicaGroups groups =
          new ReplicaGroups(shards.size(), index -> ranksOf(map, shards.baseRank(index)));
      resolved = new Resolved(map, Receivers.of(service, service.id(), shards, groups));
      last = resolved;
    }
    return resolved.receivers;
  }

  private IntStream ranksOf(ShardMap map, int shard) {
    return replica.isPresent()
        ? IntStream.of(map.layout().rankOf(shard, replica.getAsInt()))
        : map.ranksOf(shard);
  }

  /** Returns the rank of the first replica at a position that serves, or else of the first one. */
  public int anyRankAt(int index) {
    return IntStream.concat(
            ranksAt(index).filter(rank -> service.servingNode(rank).isPresent()), ranksAt(index))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the ranks in the world that the shard at a position is known or expected to have. */
  private IntStream ranksAt(int index) {
    return ranksOf(service.current(), shards.baseRank(index));
  }

  /** Returns a sink that gets each failure with its shard, instead of the rank of a replica. */
  public <R, T> ReplySink<R, T> namingShards(ReplySink<R, T> sink) {
    return ReplySink.intercepting(
        sink, (position, reply) -> sink.onReply(position, ofShard(position, reply)));
  }

  /** Lists the results of all replicas, given those of each shard by their ranks. */
  public <R> List<ReplicaReply<R>> byReplica(ValueMesh<SortedMap<Integer, Reply<R>>> results) {
    List<ReplicaReply<R>> all = new ArrayList<>();
    for (int index = 0; index < results.size(); index++) {
      for (Map.Entry<Integer, Reply<R>> result : results.get(index).entrySet()) {
        all.add(
            new ReplicaReply<>(
                index,
                service.layout().replicaOf(result.getKey()),
                ofShard(index, result.getValue())));
      }
    }
    return List.copyOf(all);
  }

  private <R> Reply<R> ofShard(int position, Reply<R> reply) {
    return reply instanceof Reply.Failure<R> failure
        ? new Reply.Failure<>(shards.baseRank(position), failure.cause(), failure.message())
        : reply;
  }

  /** Returns the worst status among the replicas of each shard that a message would wait for. */
  public CompletableFuture<ValueMesh<Status>> status() {
    List<int[]> groups = IntStream.range(0, shards.size()).mapToObj(this::requiredAt).toList();
    int[] ranks = groups.stream().flatMapToInt(IntStream::of).sorted().toArray();
    Slice all =
        Slice.all(Shape.of(ranks[ranks.length - 1] + 1)).select("d0", Selection.list(ranks));
    return new ActorCalls(service.world(), service.id().name())
        .status(all)
        .thenApply(statuses ->
            ValueMesh.of(
                groups.size(),
                index -> {
                  int[] own = groups.get(index);
                  return new StatusMesh(
                          ValueMesh.of(
                              own.length, i -> statuses.get(Arrays.binarySearch(ranks, own[i]))))
                      .worst();
                }));
  }

  private int[] requiredAt(int index) {
    int[] required = ranksAt(index).filter(service::isRequired).toArray();
    return required.length > 0 ? required : ranksAt(index).toArray();
  }
}
