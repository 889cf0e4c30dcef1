package io.rankmesh.compute;

import akka.Done;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.FailurePolicy;
import io.rankmesh.MeshException;
import io.rankmesh.Ownership;
import io.rankmesh.Reply;
import io.rankmesh.WorldSlice;
import io.rankmesh.actor.FailureKind;
import io.rankmesh.compute.TaskWorker.Report;
import io.rankmesh.protocol.time.Timers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drives a map on its caller's node: sends the requests of the {@link TaskScheduler} to the {@link
 * TaskWorker}s. It restarts them itself, as {@link Outages} decides, because an actor mesh starts
 * on all ranks or on none, whereas a map uses whichever ranks are there.
 */
final class TaskFarm<R> {
  private static final Logger LOG = LoggerFactory.getLogger(TaskFarm.class);
  private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(100);

  /** A request is repeated after this time, so a task can take any time. */
  private static final Duration POLL = Duration.ofMinutes(10);

  /**
   * The task of a farm.
   *
   * @param name name of the workers
   * @param results receives the results. The workers stop when it completes or is cancelled.
   */
  record Work<R>(
      WorldSlice ranks,
      String name,
      Closure function,
      TaskScheduler<R> scheduler,
      Consumer<TaskProgress> listener,
      CompletableFuture<List<TaskResult<R>>> results) {}

  sealed interface Command {}

  private record Spawned(List<Integer> workers, Optional<String> failure) implements Command {}

  private record Replied(int worker, long number, Reply<Report> reply) implements Command {}

  private record Unsent(int worker, String cause) implements Command {}

  /** No further request can be sent, because the caller's ActorSystem is terminating. */
  private record Disconnected(String cause) implements Command {}

  /** {@code obstacle} says why the rank of the worker can't return. */
  private record RankAwaited(int worker, Optional<String> obstacle) implements Command {}

  private record BackoffElapsed(int worker, boolean needsSpawn) implements Command {}

  private record ProgressDue() implements Command {}

  private record Cancelled() implements Command {}

  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final Work<R> work;
  private final TaskScheduler<R> scheduler;
  private final ActorMesh<TaskWorker.Command> workers;
  private final Ownership ownership;
  private final Outages outages;
  private Optional<CompletableFuture<Done>> awaitedRank = Optional.empty();
  private long requests;
  private TaskProgress reported;
  private CompletableFuture<Void> listenerCalls = CompletableFuture.completedFuture(null);

  private TaskFarm(ActorContext<Command> context, Timers<Command> timers, Work<R> work) {
    this.context = context;
    this.timers = timers;
    this.work = work;
    this.scheduler = work.scheduler();
    this.workers = work.ranks().actors(work.name(), TaskWorker.Command.class);
    this.ownership = // failed asks report the same failures
        new Ownership(
            FailurePolicy.FAIL_RANK,
            Optional.empty(),
            Optional.of(context.getSystem().ignoreRef()));
    this.outages = new Outages(workers.size(), work.ranks().restartsLostRanks());
    this.reported = scheduler.progress();
  }

  /** Creates the behavior. It serializes the items and results, which may take long. */
  static <R> Behavior<Command> create(Work<R> work) {
    return Behaviors.setup(
        context -> Timers.withTimers(timers -> new TaskFarm<>(context, timers, work).start()));
  }

  private Behavior<Command> start() {
    if (scheduler.isFinished()) {
      return finish();
    }
    context.pipeToSelf(work.results(), (results, cancellation) -> new Cancelled());
    timers.startTimerWithFixedDelay(new ProgressDue(), PROGRESS_INTERVAL);
    awaitSpawn(spawn(work.ranks()), IntStream.range(0, workers.size()).boxed().toList());
    return Behaviors.receive(Command.class)
        .onMessage(Spawned.class, this::onSpawned)
        .onMessage(Replied.class, this::onReplied)
        .onMessage(Disconnected.class, disconnected -> abort(disconnected.cause()))
        .onMessage(Unsent.class, this::onUnsent)
        .onMessage(RankAwaited.class, this::onRankAwaited)
        .onMessage(BackoffElapsed.class, this::onBackoffElapsed)
        .onMessage(ProgressDue.class, due -> onProgressDue())
        .onMessage(Cancelled.class, cancelled -> Behaviors.stopped())
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private CompletableFuture<Void> spawn(WorldSlice ranks) {
    return ranks
        .spawn(work.name(), TaskWorker.TYPE, new TaskWorker.Params(work.function()), ownership)
        .thenAccept(
            spawned -> {
              spawned.onFailure(failure -> LOG.debug("{}", failure));
              work.results().whenComplete((results, cancellation) -> spawned.stop());
            });
  }

  private void awaitSpawn(CompletableFuture<Void> spawn, List<Integer> on) {
    context.pipeToSelf(
        spawn,
        (done, failure) -> new Spawned(on, Optional.ofNullable(failure).map(TaskFarm::describe)));
  }

  private static String describe(Throwable failure) {
    return failure instanceof MeshException ? failure.getMessage() : failure.toString();
  }

  /** After a failure the workers are asked too, because that shows whether their rank is lost. */
  private Behavior<Command> onSpawned(Spawned spawned) {
    spawned.failure().ifPresent(cause -> onSpawnFailed(spawned.workers(), cause));
    spawned.workers().forEach(scheduler::onStarted);
    return advance();
  }

  private void onSpawnFailed(List<Integer> on, String cause) {
    if (!outages.isDown(on.get(0))) {
      LOG.warn("{}\nThe map will use the ranks on which it can start", cause);
    }
    on.forEach(worker -> outages.onSpawnFailed(worker, cause));
  }

  private Behavior<Command> advance() {
    scheduler.dispatch().forEach(request -> ask(request, ++requests));
    return scheduler.isFinished() ? finish() : Behaviors.same();
  }

  private void ask(TaskScheduler.Request request, long number) {
    int worker = request.worker();
    CompletableFuture<Reply<Report>> reply =
        workers
            .at(worker)
            .ask(
                Report.class,
                replyTo -> new TaskWorker.Run(number, request.items(), request.indices(), replyTo))
            .within(POLL)
            .gather()
            .thenApply(gathered -> gathered.replies().get(0));
    context.pipeToSelf(
        reply,
        (result, unsent) ->
            unsent == null ? new Replied(worker, number, result) : ofFailedAsk(worker, unsent));
  }

  private static Command ofFailedAsk(int worker, Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof MeshException
        ? new Disconnected(cause.getMessage())
        : new Unsent(worker, describe(cause));
  }

  private Behavior<Command> onUnsent(Unsent unsent) {
    if (!scheduler.hasItems(unsent.worker())) {
      return onLost(unsent.worker(), false, unsent.cause());
    }
    scheduler.onUnsent(unsent.worker(), unsent.cause());
    return advance();
  }

  private Behavior<Command> onReplied(Replied replied) {
    int worker = replied.worker();
    if (replied.reply() instanceof Reply.Value<Report> report) {
      outages.onReply(worker);
      scheduler.onReport(worker, report.value());
      return advance();
    }
    Reply.Failure<Report> failure = (Reply.Failure<Report>) replied.reply();
    return switch (failure.kind()) {
      case NO_REPLY -> {
        ask(new TaskScheduler.Request(worker, List.of(), List.of()), replied.number());
        yield Behaviors.same();
      }
      case WORLD_TERMINATED -> abort(failure.cause());
      case STOPPED_ON_REQUEST -> onStoppedOnRequest(worker, failure.cause());
      case INVALID_REPLY -> onInvalidReply(worker, failure.cause());
      case PROC_LOST, ACTOR_TERMINATED, UNDELIVERABLE, REPLY_LOST ->
          onLost(worker, failure.kind() == FailureKind.PROC_LOST, failure.cause());
    };
  }

  private Behavior<Command> onInvalidReply(int worker, String cause) {
    if (!scheduler.hasItems(worker)) {
      return onLost(worker, false, cause);
    }
    scheduler.onInvalidReply(worker, cause);
    return advance();
  }

  private Behavior<Command> onLost(int worker, boolean isProcLost, String cause) {
    if (!outages.isDown(worker)) {
      LOG.warn("{}: retrying the tasks of a lost worker: {}", workers, cause);
    }
    scheduler.onLost(worker, cause);
    Duration backoff =
        isProcLost ? outages.onProcLost(worker, cause) : outages.onWorkerLost(worker, cause);
    return tryAgain(new BackoffElapsed(worker, !isProcLost), backoff);
  }

  /** Spawns right away, because the new proc reports the planned stop until it has a worker. */
  private Behavior<Command> onStoppedOnRequest(int worker, String cause) {
    scheduler.onStoppedOnRequest(worker);
    return tryAgain(new BackoffElapsed(worker, true), outages.onStoppedOnRequest(worker, cause));
  }

  private Behavior<Command> tryAgain(BackoffElapsed elapsed, Duration backoff) {
    int worker = elapsed.worker();
    timers.startSingleTimer(elapsed, backoff);
    return outages.isNoRankLeft() ? abort("no rank is left: " + outages.cause(worker)) : advance();
  }

  /** Stops what is left of a worker before it spawns the next one. */
  private Behavior<Command> onBackoffElapsed(BackoffElapsed elapsed) {
    int worker = elapsed.worker();
    if (awaitedRank.isEmpty() && outages.dependsOn(worker)) {
      awaitRank(worker);
    }
    if (elapsed.needsSpawn()) {
      awaitSpawn(
          workers.at(worker).stop().thenCompose(stopped -> spawn(work.ranks().at(worker))),
          List.of(worker));
      return Behaviors.same();
    }
    scheduler.onStarted(worker);
    return advance();
  }

  /** One rank at a time is enough, because the map goes on while any rank can return. */
  private void awaitRank(int worker) {
    awaitedRank = Optional.of(work.ranks().at(worker).whenRunning());
    context.pipeToSelf(
        awaitedRank.get(),
        (done, failure) ->
            new RankAwaited(worker, Optional.ofNullable(failure).map(TaskFarm::describe)));
  }

  private Behavior<Command> onRankAwaited(RankAwaited awaited) {
    awaitedRank = Optional.empty();
    awaited.obstacle().ifPresent(why -> outages.onAbandoned(awaited.worker(), why));
    return Behaviors.same();
  }

  private Behavior<Command> onProgressDue() {
    if (listenerCalls.isDone() && !scheduler.progress().equals(reported)) {
      reportProgress();
    }
    return Behaviors.same();
  }

  private void reportProgress() {
    TaskProgress progress = scheduler.progress();
    reported = progress;
    listenerCalls =
        listenerCalls
            .thenRunAsync(() -> work.listener().accept(progress))
            .exceptionally(
                failure -> {
                  LOG.error("{}: the listener threw an exception", workers, failure.getCause());
                  return null;
                });
  }

  private Behavior<Command> abort(String cause) {
    scheduler.abort(new MeshException(workers + ": the map can't continue: " + cause));
    return finish();
  }

  private Behavior<Command> finish() {
    List<TaskResult<R>> results = scheduler.results();
    reportProgress();
    listenerCalls.thenRun(() -> work.results().complete(results));
    return Behaviors.stopped();
  }

  private Behavior<Command> onPostStop() {
    awaitedRank.ifPresent(awaited -> awaited.cancel(false));
    return scheduler.isFinished() || work.results().isDone()
        ? Behaviors.same()
        : abort("the ActorSystem of its caller was terminated");
  }
}
