package io.rankmesh.internal.service;

import static java.util.Objects.requireNonNull;

import io.rankmesh.Reply;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.ask.Affinity;
import io.rankmesh.internal.ask.Fanout;
import io.rankmesh.internal.ask.ReplySink;
import io.rankmesh.internal.messaging.Receivers;
import io.rankmesh.internal.messaging.ReplicaGroups;
import io.rankmesh.internal.service.core.ReplicaSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Asks one replica of each shard, and passes one result for each shard to a sink. These are the
 * hedged requests of Dean and Barroso, "The Tail at Scale" (2013).
 *
 * <p>A request moves on to another replica at once if its member refuses it or is known to be gone.
 * If the member throws, replies with an error or is late, the shard's {@link ReplicaSet} decides. A
 * request that an overloaded member has skipped goes no further. The first value counts. The other
 * requests are then cancelled, but stay open until their replicas respond, which keeps new reads
 * away from a silent one.
 *
 * <p>Now and then, a replica that counts as failing gets a copy of a read. A member that has
 * stopped answering counts as hung until it answers again, and would otherwise get no chance to.
 * The read never waits for such a <em>probe</em>, and only its value counts.
 *
 * <p>A read with an {@link Affinity} leaves its preferred replica only if that fails, or
 * {@linkplain ReplicaSet#seemsGone seems gone}.
 */
public final class ReplicaRead<R, T> implements Fanout, ReplySink<R, T> {
  /**
   * A read that one replica has answered in this time is no long poll and no part of a batch, so
   * another replica's silence is evidence of a hang.
   */
  private static final Duration QUICK_READ = Duration.ofSeconds(2);

  private final Receivers receivers;
  private final ReplicaGroups groups;
  private final IntFunction<Optional<String>> servingNode;
  private final IntPredicate isFailing;
  private final Affinity affinity;
  private final ReplySink<R, T> sink;
  private final List<Shard> shards;

  /** The shards that the current event has affected. */
  private final Set<Shard> changed = new LinkedHashSet<>();

  private @Nullable Outlet outlet; // set by start
  private int undecided;

  /**
   * Creates a read of the shards in a slice of a service.
   *
   * @param receivers their replicas
   * @param replicasOf returns the replicas to which a rank of the world belongs
   * @param servingNode returns the node of a rank of the world; empty if its member is known not to
   *     serve
   * @param isFailing tests whether the member on a rank of the world counts as failing
   * @param sink gets the results by the positions of the shards in the slice
   */
  public ReplicaRead(
      Receivers receivers,
      IntFunction<ReplicaSet> replicasOf,
      IntFunction<Optional<String>> servingNode,
      IntPredicate isFailing,
      Affinity affinity,
      ReplySink<R, T> sink) {
    this.receivers = receivers;
    this.groups = receivers.groups().orElseThrow();
    this.servingNode = servingNode;
    this.isFailing = isFailing;
    this.affinity = affinity;
    this.sink = sink;
    this.undecided = groups.count();
    this.shards = new ArrayList<>(undecided);
    for (int index = 0; index < undecided; index++) {
      List<Integer> ranks = new ArrayList<>();
      for (int position = groups.start(index); position < groups.end(index); position++) {
        ranks.add(receivers.ranks()[position]);
      }
      shards.add(new Shard(index, ranks, replicasOf.apply(ranks.get(0))));
    }
  }

  private Outlet outlet() {
    return requireNonNull(outlet);
  }

  @Override
  public void start(Outlet requests) {
    outlet = requests;
    changed.addAll(shards);
    advance();
    long delay = Long.MAX_VALUE;
    for (Shard shard : shards) {
      shard.probe();
      delay = Math.min(delay, shard.hedgeDelay());
    }
    reviewAfter(delay, requests.now());
  }

  /** Looks for late replies at growing intervals, while a shard has a replica left to ask. */
  private void reviewAfter(long delay, long startedAt) {
    if (shards.stream().anyMatch(shard -> !shard.isDecided && !shard.untried.isEmpty())) {
      outlet()
          .after(
              delay,
              () -> {
                changed.addAll(shards);
                long shortest = Math.min(delay, ReplicaSet.MIN_HEDGE_DELAY);
                reviewAfter(Math.max(shortest, (outlet().now() - startedAt) / 4), startedAt);
              });
    }
  }

  @Override
  public boolean advance() {
    List<Attempt> next = new ArrayList<>();
    changed.forEach(shard -> shard.review().ifPresent(next::add));
    changed.clear();
    if (!next.isEmpty()) {
      int[] positions = new int[next.size()];
      Arrays.setAll(positions, i -> next.get(i).position);
      outlet().send(positions);
      next.forEach(attempt -> outlet().whenRefused(attempt.position, attempt::onRefused));
    }
    return undecided == 0;
  }

  @Override
  public void onReply(int position, Reply<R> reply) {
    Shard shard = shards.get(groups.groupOf(position));
    for (Attempt attempt : shard.attempts) {
      if (attempt.position == position) {
        attempt.end(reply);
        return;
      }
    }
    if (reply instanceof Reply.Value && !shard.isDecided && !shard.isPinned) { // from a probe
      shard.answer(position, reply);
    }
  }

  @Override
  public T result() {
    return sink.result();
  }

  @Override
  public void abort() {
    for (Shard shard : shards) {
      shard.open().forEach(attempt -> shard.replicas.onNotHandled(attempt.rank));
    }
  }

  /** The requests to the replicas of one shard. */
  private final class Shard {
    final int index;
    final ReplicaSet replicas;
    final List<Integer> untried;
    final List<Attempt> attempts = new ArrayList<>();
    boolean isDecided;

    /** Whether the affinity has chosen the first replica. */
    boolean isPinned;

    /** Whether a second replica has got the request, although the first may have handled it. */
    boolean isRepeated;

    /** Whether the latest choice was between replicas that serve and others that don't. */
    boolean isPartlyServing;

    Shard(int index, List<Integer> ranks, ReplicaSet replicas) {
      this.index = index;
      this.untried = ranks;
      this.replicas = replicas;
    }

    long hedgeDelay() {
      long usual = replicas.hedgeDelay(outlet().timeout());
      return isPinned ? Math.min(usual, ReplicaSet.MIN_HEDGE_DELAY) : usual; // a ping costs little
    }

    List<Attempt> open() {
      List<Attempt> open = new ArrayList<>(attempts);
      open.removeIf(attempt -> attempt.result.isPresent());
      return open;
    }

    /** Returns the request to send now, if any. Fails the shard if no reply can be expected. */
    Optional<Attempt> review() {
      if (isDecided) {
        return Optional.empty();
      }
      if (!untried.isEmpty() && (attempts.isEmpty() || !(outlet().isOver() || isSkipped()))) {
        int rank = choose();
        if (attempts.isEmpty() || mayAsk(rank)) {
          untried.remove(Integer.valueOf(rank));
          Attempt attempt = new Attempt(this, rank);
          attempts.add(attempt);
          affinity.onChosen(rank);
          replicas.onSent(rank, attempt.sentAt);
          return Optional.of(attempt);
        }
      }
      boolean hasReachedMember = attempts.stream().anyMatch(Attempt::hasFailedAtMember);
      if (open().stream().allMatch(attempt -> attempt.isRefused && hasReachedMember)) {
        fail();
      }
      return Optional.empty();
    }

    /**
     * Chooses the next replica to ask. Prefers replicas that are serving, and among them those on
     * nodes that this read has not tried for the shard.
     */
    private int choose() {
      List<Integer> serving = new ArrayList<>(untried);
      serving.removeIf(rank -> !serves(rank));
      isPartlyServing = !serving.isEmpty() && serving.size() < untried.size();
      List<Integer> best = serving.isEmpty() ? untried : serving;
      List<Integer> preferred = attempts.isEmpty() || isPinned ? affinity.order(best) : List.of();
      isPinned = !preferred.isEmpty();
      if (isPinned && attempts.stream().noneMatch(Attempt::hasErred)) {
        return replicas.firstHealthy(preferred, outlet().timeout(), outlet().now());
      } else if (attempts.isEmpty()) {
        return replicas.choose(best, outlet().now());
      }
      List<Integer> elsewhere = serving.stream().filter(this::isOnAnotherNode).toList();
      best = elsewhere.isEmpty() ? best : elsewhere;
      return attempts.stream().anyMatch(Attempt::hasErred)
          ? replicas.chooseForCheck(best)
          : replicas.choose(best, outlet().now());
    }

    /** Sends the read to a failing replica too, if one is due for that. */
    void probe() {
      for (int rank : isPartlyServing ? List.copyOf(untried) : List.<Integer>of()) {
        if (isFailing.test(rank) && replicas.tryProbe(rank, outlet().now())) {
          int position = receivers.position(rank);
          untried.remove(Integer.valueOf(rank));
          outlet().send(position);
          // The first value does not withdraw it, because that could always come before its turn.
          outlet().whenRefused(position, () -> outlet().withdraw(position));
        }
      }
    }

    private boolean isSkipped() {
      return attempts.stream().anyMatch(Attempt::isSkipped);
    }

    private boolean serves(int rank) {
      return servingNode.apply(rank).isPresent();
    }

    private boolean isOnAnotherNode(int rank) {
      return attempts.stream()
          .noneMatch(asked -> servingNode.apply(asked.rank).equals(servingNode.apply(rank)));
    }

    /**
     * Decides whether the replica at this rank may get the request too. If an earlier request is
     * merely late, the new one is charged to the shard's hedge budget.
     */
    private boolean mayAsk(int rank) {
      Optional<Attempt> erred = attempts.stream().filter(Attempt::hasErred).findFirst();
      if (erred.isPresent()) {
        return repeat(serves(rank) && !isRepeated && replicas.tryCheckError(erred.get().rank));
      }
      long now = outlet().now();
      Optional<Attempt> awaited =
          open().stream()
              .filter(attempt -> !attempt.isRefused && (serves(attempt.rank) || !serves(rank)))
              .reduce((earlier, later) -> later);
      if (awaited.isEmpty()) {
        return attempts.stream().noneMatch(Attempt::hasThrown)
            || repeat(serves(rank) && !isRepeated && replicas.mayRepeat(now));
      }
      Attempt late = awaited.get();
      if (now - late.sentAt < hedgeDelay()) {
        return false;
      }
      if (isPinned && !replicas.seemsGone(late.rank, rank, outlet().timeout(), now)) {
        ping(late, now);
        return false;
      } else if (!isPinned && !replicas.seemsDown(late.rank, rank, outlet().timeout(), now)) {
        return repeat(serves(rank) && !isRepeated && replicas.tryHedge(rank, now));
      }
      // The next replica may serve by now, because this node's copy of the world can be stale.
      return outlet().hasBegun(late.position)
          ? repeat(!isRepeated && replicas.tryFailover(late.rank, /* hasBegun= */ true, now))
          : replicas.tryFailover(late.rank, /* hasBegun= */ false, now);
    }

    private void ping(Attempt late, long now) {
      int rank = late.rank; // the action may long outlive the read
      ReplicaSet known = replicas;
      if (known.tryPing(rank, now)) {
        outlet().ping(late.position, () -> known.onPingAnswered(rank));
      }
    }

    private boolean repeat(boolean isAllowed) {
      isRepeated |= isAllowed;
      return isAllowed;
    }

    /**
     * Reports the failures of all attempts as one, beginning with the most telling. That is an
     * error reply of a healthy replica, then an exception, a skip, and the error reply of a faulty
     * replica.
     */
    private void fail() {
      if (isRepeated && attempts.stream().noneMatch(it -> it.hasErred() || it.isSkipped())) {
        replicas.onDoubleFailure(outlet().now());
      }
      boolean hasRequiredFailure =
          attempts.stream()
              .anyMatch(it -> it.result.isPresent() && !receivers.isDispensable(it.position));
      List<Reply.Failure<R>> failures =
          attempts.stream()
              .sorted(
                  Comparator.comparing(
                          (Attempt it) -> !it.hasErred() || replicas.isSuspect(it.rank))
                      .thenComparing(it -> !it.hasThrown())
                      .thenComparing(it -> !it.isSkipped())
                      .thenComparing(it -> !it.hasErred()))
              .filter(it ->
                  it.hasFailedAtMember()
                      || !receivers.isDispensable(it.position)
                      || !hasRequiredFailure)
              .flatMap(attempt -> attempt.result.stream())
              .map(result -> (Reply.Failure<R>) result)
              .toList();
      String message =
          failures.stream().map(Reply.Failure::message).collect(Collectors.joining("\n"));
      decide(new Reply.Failure<>(failures.get(0).rank(), failures.get(0).cause(), message));
    }

    void answer(int position, Reply<R> value) {
      affinity.onAnswered(receivers.ranks()[position], outlet().members().apply(position));
      decide(value);
    }

    private void decide(Reply<R> result) {
      isDecided = true;
      undecided--;
      for (Attempt attempt : open()) {
        boolean isQuick = outlet().now() - attempts.getFirst().sentAt <= QUICK_READ.toNanos();
        if (isQuick && !(result instanceof Reply.Failure)) {
          outlet().withdrawAsOvertaken(attempt.position);
        } else {
          outlet().withdraw(attempt.position);
        }
      }
      sink.onReply(index, result);
    }
  }

  /** The request to one replica. */
  private final class Attempt {
    final Shard shard;
    final int rank;
    final int position;
    final long sentAt = outlet().now();
    Optional<Reply<R>> result = Optional.empty();

    /** Whether the request has had to wait for its member. It may still be answered. */
    boolean isRefused;

    Attempt(Shard shard, int rank) {
      this.shard = shard;
      this.rank = rank;
      this.position = receivers.position(rank);
    }

    void onRefused() {
      isRefused = true;
      changed.add(shard);
    }

    void end(Reply<R> reply) {
      long now = outlet().now();
      result = Optional.of(reply);
      changed.add(shard);
      OptionalLong latency =
          isRefused || hasErred() ? OptionalLong.empty() : OptionalLong.of(now - sentAt);
      if (reply instanceof Reply.Value) {
        shard.replicas.onReply(rank, latency, now);
        if (!shard.isDecided) {
          shard.replicas.onAnswered(rank, latency);
          for (Attempt other : shard.attempts) {
            if (other.hasErred()) {
              shard.replicas.onFault(other.rank, now);
            }
          }
          shard.answer(position, reply);
        }
      } else if (hasErred() || isSkipped()) {
        shard.replicas.onReply(rank, latency, now);
      } else if (hasThrown() || hasTimedOut(now)) {
        shard.replicas.onFailure(rank, outlet().timeout(), now);
      } else {
        shard.replicas.onNotHandled(rank);
      }
    }

    /** A session may have left the replica too little time to blame it. */
    private boolean hasTimedOut(long now) {
      return hasFailedWith(FailureCause.NoReply.class)
          && now - shard.attempts.getFirst().sentAt >= outlet().timeout() / 2;
    }

    boolean hasFailedAtMember() {
      return hasErred() || hasThrown() || isSkipped();
    }

    boolean hasErred() {
      return hasFailedWith(FailureCause.ErrorReply.class);
    }

    boolean isSkipped() {
      return hasFailedWith(FailureCause.Overloaded.class);
    }

    /** Returns whether the member has failed in a way that the request itself may have caused. */
    boolean hasThrown() {
      return hasFailedWith(FailureCause.ActorTerminated.class)
          || hasFailedWith(FailureCause.InvalidReply.class);
    }

    private boolean hasFailedWith(Class<? extends FailureCause> type) {
      return result.orElse(null) instanceof Reply.Failure<R> failure
          && type.isInstance(failure.cause());
    }
  }
}
