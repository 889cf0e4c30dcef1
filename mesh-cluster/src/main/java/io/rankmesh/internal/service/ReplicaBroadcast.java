package io.rankmesh.internal.service;

import akka.stream.Outlet;
import io.rankmesh.Reply;
import io.rankmesh.internal.ask.Affinity;
import io.rankmesh.internal.ask.Fanout;
import io.rankmesh.internal.ask.ReplySink;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.messaging.ReplicaGroups;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Asks all replicas of some shards, and passes the results of each shard to a sink together.
 *
 * <p>A replica that is {@linkplain Receivers#isDispensable dispensable} gets the request too, but
 * its shard does not wait for it.
 */
public final class ReplicaBroadcast<R, T> implements Fanout, ReplySink<R, T> {
  private final Receivers receivers;
  private final ReplicaGroups groups;
  private final BiConsumer<Integer, List<Result<R>>> onShard;
  private final ReplySink<?, T> sink;

  /** By position; null for a replica that has no result yet. */
  private final List<@Nullable Result<R>> results;

  private final BitSet decided = new BitSet();

  /** Taken from the outlet, which itself would keep the request in memory. */
  private IntFunction<String> members = _ -> "";

  /**
   * The positions that were dispensable at the start. The {@link Backlog} may drop their requests.
   */
  private final BitSet wereDispensable = new BitSet();

  /**
   * @param isDispensable whether the replica was that when its reply arrived
   */
  private record Result<R>(int rank, String member, Reply<R> reply, boolean isDispensable) {
    /** Orders the results of a shard, the one that stands for all of them first. */
    int precedence() {
      boolean isFailure = reply instanceof Reply.Failure;
      return isDispensable ? (isFailure ? 3 : 2) : (isFailure ? 0 : 1);
    }
  }

  private ReplicaBroadcast(
      Receivers receivers, BiConsumer<Integer, List<Result<R>>> onShard, ReplySink<?, T> sink) {
    this.receivers = receivers;
    this.groups = receivers.groups().orElseThrow();
    this.onShard = onShard;
    this.sink = sink;
    this.results = new ArrayList<>(Collections.nCopies(receivers.size(), null));
    IntStream.range(0, receivers.size())
        .filter(receivers::isDispensable)
        .forEach(wereDispensable::set);
  }

  /**
   * Gives the sink one result for each shard: the failure of a replica that is required, or else
   * the value of the one that the affinity prefers, or that has the lowest number.
   */
  public static <R, T> ReplicaBroadcast<R, T> byShard(
      Receivers receivers, Affinity affinity, ReplySink<R, T> sink) {
    return new ReplicaBroadcast<>(
        receivers, (group, all) -> sink.onReply(group, choose(all, affinity).reply), sink);
  }

  private static <R> Result<R> choose(List<Result<R>> all, Affinity affinity) {
    List<Integer> order = affinity.order(all.stream().map(Result::rank).toList());
    Result<R> chosen =
        Collections.min(
            all,
            Comparator.comparingInt(Result<R>::precedence)
                .thenComparingInt(it -> order.indexOf(it.rank)));
    if (!order.isEmpty() && chosen.reply instanceof Reply.Value) {
      affinity.onAnswered(chosen.rank, chosen.member);
    }
    return chosen;
  }

  /** Gives the sink the results of each shard's replicas, by their ranks. */
  public static <R, T> ReplicaBroadcast<R, T> byReplica(
      Receivers receivers, ReplySink<SortedMap<Integer, Reply<R>>, T> sink) {
    return new ReplicaBroadcast<R, T>(
        receivers,
        (group, all) -> {
          SortedMap<Integer, Reply<R>> replies = new TreeMap<>();
          all.stream()
              .filter(it -> it.precedence() < 3)
              .forEach(it -> replies.put(it.rank, it.reply));
          sink.onReply(group, new Reply.Value<>(replies));
        },
        sink);
  }

  @Override
  public void start(Outlet outlet) {
    members = outlet.members();
    outlet.send(outlet.positions());
  }

  @Override
  public boolean advance() {
    return decided.nextClearBit(0) == groups.count();
  }

  @Override
  public void onReply(int position, Reply<R> reply) {
    results.set(
        position,
        new Result<>(
            receivers.ranks()[position], members.apply(position), reply, isDispensable(position)));
    review(groups.groupOf(position));
  }

  /** A replica may load for long, and an open ask would keep its result in memory. */
  @Override
  public boolean awaitsLateReplies() {
    return false;
  }

  @Override
  public void onReplicasChanged() {
    IntStream.range(0, groups.count()).forEach(this::review);
  }

  /**
   * Returns whether this ask can do without a replica. That includes one that has become required
   * since the ask was sent, as long as one that was required then still is.
   */
  private boolean isDispensable(int position) {
    int group = groups.groupOf(position);
    return receivers.isDispensable(position)
        || (wereDispensable.get(position)
            && IntStream.range(groups.start(group), groups.end(group))
                .anyMatch(other -> !wereDispensable.get(other) && !receivers.isDispensable(other)));
  }

  /** Passes on the results of a shard, as soon as it can do without those that are missing. */
  private void review(int group) {
    if (decided.get(group)) {
      return;
    }
    List<Result<R>> all = new ArrayList<>();
    for (int other = groups.start(group); other < groups.end(group); other++) {
      Result<R> result = results.get(other);
      if (result != null) {
        all.add(result);
      } else if (!isDispensable(other)) {
        return;
      }
    }
    if (!all.isEmpty()) { // the replicas may change while this method runs
      decided.set(group);
      onShard.accept(group, all);
    }
  }

  @Override
  public T result() {
    return sink.result();
  }
}
