package com.example.search;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.pattern.StatusReply;
import io.rankmesh.Session;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.service.Preparation;
import io.rankmesh.service.ServiceSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * One replica of a shard. It searches that shard, and follows the changes to it in the database. It
 * never waits for the database, so searches go on while that is down.
 */
final class Replica {
  private static final int CORES = Runtime.getRuntime().availableProcessors();

  /** Runs the searches of all replicas on this node. */
  private static final Executor SEARCHES = Executors.newWorkStealingPool(CORES);

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  sealed interface Command extends MeshSerializable {}

  /** Finds the best documents that contain all the words. */
  record Query(String words, int limit, ActorRef<StatusReply<Hits>> replyTo) implements Command {}

  /** Explains the scores that some documents of the shard have for the words. */
  record Explain(String words, List<String> ids, ActorRef<StatusReply<Explanations>> replyTo) implements Command {}

  /** Is answered when the replica has indexed all that was stored before this message. */
  record Refresh(ActorRef<StatusReply<Done>> replyTo) implements Command {}

  private record Poll() implements Command {}

  private record Polled(Throwable failure) implements Command {}

  /** The best hits of a shard, and the number of all its hits. */
  record Hits(int total, List<Hit> best) implements MeshSerializable {}

  record Hit(String id, float score) {}

  record Explanations(Map<String, String> byId) implements MeshSerializable {}

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final ShardIndex index;
  private final Executor blocking;

  private Replica(ActorContext<Command> context, TimerScheduler<Command> timers, ShardIndex index) {
    this.context = context;
    this.timers = timers;
    this.index = index;
    this.blocking = context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
  }

  /**
   * Declares an index. A replica whose node restarts waits for it, and opens its index again. One
   * that moves builds a new index while the old one serves.
   */
  static ServiceSpec<Command> service(Documents documents, IndexSettings settings) {
    ShardDirectories directories = new ShardDirectories(settings.directory(), settings.shards());
    Preparation<ShardIndex> load =
        Preparation.of(
            shard -> ShardIndex.load(documents, shard, directories.of(shard.rank())),
            Duration.ofMinutes(1));
    String shape = "shard=" + settings.shards();
    return ServiceSpec.of(settings.name(), shape, Command.class, load, Replica::create)
        .withReplicas(settings.replicas())
        .withMaxOngoingAsks(2 * CORES) // leaves room for refreshes beside the searches
        .withMemoryPerRank(settings.shardSize())
        .withLocalShards(directories)
        .withReturnTimeout(settings.returnTimeout());
  }

  private static Behavior<Command> create(SpawnContext spawn, ShardIndex index) {
    index.checkOpen(); // a replica that keeps failing to start gets a new index
    index.catchUp(); // with what was stored since the preparation
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new Replica(context, timers, index).start()));
  }

  private Behavior<Command> start() {
    timers.startSingleTimer(new Poll(), POLL_INTERVAL);
    return Behaviors.receive(Command.class)
        .onMessage(Query.class, this::onQuery)
        .onMessage(Explain.class, this::onExplain)
        .onMessage(Refresh.class, this::onRefresh)
        .onMessage(Poll.class, poll -> onPoll())
        .onMessage(Polled.class, this::onPolled)
        .build();
  }

  /** The search ends as soon as its caller no longer waits for it. */
  private Behavior<Command> onQuery(Query query) {
    Session session = Session.of(query.replyTo());
    return inPool(
        query.replyTo(), () -> index.search(query.words(), query.limit(), () -> session.timeLeft().isZero()));
  }

  private Behavior<Command> onExplain(Explain explain) {
    return inPool(explain.replyTo(), () -> new Explanations(index.explain(explain.words(), explain.ids())));
  }

  private static <R> Behavior<Command> inPool(ActorRef<StatusReply<R>> replyTo, Callable<R> work) {
    SEARCHES.execute(() -> {
      try {
        replyTo.tell(StatusReply.success(work.call()));
      } catch (Exception e) {
        replyTo.tell(StatusReply.error(e));
      }
    });
    return Behaviors.same();
  }

  private Behavior<Command> onRefresh(Refresh refresh) {
    catchUp()
        .handle((done, failure) -> failure == null ? StatusReply.ack() : error(failure))
        .thenAccept(refresh.replyTo()::tell);
    return Behaviors.same();
  }

  private static StatusReply<Done> error(Throwable failure) {
    return StatusReply.error(failure.getMessage());
  }

  private Behavior<Command> onPoll() {
    context.pipeToSelf(catchUp(), (done, failure) -> new Polled(failure));
    return Behaviors.same();
  }

  private Behavior<Command> onPolled(Polled polled) {
    index.checkOpen();
    if (polled.failure() != null) {
      context.getLog().warn("Results may be out of date: {}", polled.failure().getMessage());
    }
    timers.startSingleTimer(new Poll(), POLL_INTERVAL);
    return Behaviors.same();
  }

  private CompletableFuture<Void> catchUp() {
    return CompletableFuture.runAsync(index::catchUp, blocking);
  }
}
