package io.rankmesh.internal.compute.task;

import akka.Done;
import akka.actor.Cancellable;
import akka.stream.Attributes;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.stage.AbstractInOutHandler;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.TimerGraphStageLogic;
import io.rankmesh.ActorMesh;
import io.rankmesh.MeshException;
import io.rankmesh.Ownership;
import io.rankmesh.Reply;
import io.rankmesh.WorldSlice;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.compute.TaskProgress;
import io.rankmesh.internal.ask.ProcUnavailableException;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.WorldDiff;
import io.rankmesh.internal.client.UnfinishedWork;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.client.WorldWatch;
import io.rankmesh.internal.compute.closure.Closure;
import io.rankmesh.internal.compute.closure.CodeServer;
import io.rankmesh.internal.compute.closure.SessionRenewer;
import io.rankmesh.internal.compute.collective.Fault;
import io.rankmesh.internal.compute.job.FailedStarts;
import io.rankmesh.internal.compute.job.JobMember.Outcome;
import io.rankmesh.internal.compute.task.TaskWorker.Report;
import io.rankmesh.internal.compute.transport.LargeValues;
import io.rankmesh.internal.concurrent.Lifetime;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stream stage that runs {@code Compute.map} on the caller's node: it sends the {@link
 * TaskScheduler}'s batches to the {@link TaskWorker}s. It respawns failed workers one by one when
 * {@link Outages} says so, because spawning them together fails if any rank is unavailable.
 */
final class TaskFarm extends GraphStage<FlowShape<Task, Task>> {
  private static final Logger LOG = LoggerFactory.getLogger(TaskFarm.class);
  private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(100);

  private final Inlet<Task> in = Inlet.create("TaskFarm.in");
  private final Outlet<Task> out = Outlet.create("TaskFarm.out");
  private final FlowShape<Task, Task> shape = FlowShape.of(in, out);
  private final TaskMap<?, ?> map;
  private final OptionalLong total;
  private final TaskMap.Run run;
  private final CompletableFuture<Done> ended;

  private record BackoffElapsed(int worker) {}

  private record ProgressDue() {}

  TaskFarm(TaskMap<?, ?> map, OptionalLong total, TaskMap.Run run) {
    this.map = map;
    this.total = total;
    this.run = run;
    this.ended = run.ended;
  }

  @Override
  public FlowShape<Task, Task> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return new Logic();
  }

  private final class Logic extends TimerGraphStageLogic {
    private final WorldSlice ranks = map.ranks();
    private final String name = "map-" + UUID.randomUUID().toString().substring(0, 8);
    private final ActorMesh<TaskWorker.Command> workers =
        ranks.actors(name, TaskWorker.Command.class);
    private final Closure closure = map.function().closure().offer(ranks.system());
    private final WorldWatch world = ranks.unwrap(WorldClient.class).watch();
    private final List<ProcId> procs =
        ranks.slice().baseRanks().mapToObj(ranks.id()::proc).toList();
    private final Outages outages = new Outages(procs, FailedStarts.patience(ranks));
    private final TaskScheduler scheduler = new TaskScheduler(procs, map.isOrdered(), run::store);
    private final AsyncCallback<Runnable> onStage = createAsyncCallback(this::continueWith);
    private final WorldWatch.Listener listener = diff -> onStage.invoke(() -> onChanged(diff));

    /**
     * The failure of the whole {@code Compute.map} call, which is emitted after the remaining
     * results.
     */
    private Optional<Task> last = Optional.empty();

    private TaskProgress reported = scheduler.progress(total);
    private boolean hasSpawned;
    private long requests;

    Logic() {
      super(shape);
      setHandlers(
          in,
          out,
          new AbstractInOutHandler() {
            @Override
            public void onPush() {
              onItem(grab(in));
            }

            @Override
            public void onPull() {
              advance();
            }

            @Override
            public void onUpstreamFinish() {
              advance();
            }
          });
    }

    @Override
    public void preStart() {
      if (map.directory().isPresent()) {
        CodeServer.get(ranks.system()).requireUnedited(map.function());
      }
      CodeServer.get(ranks.system()).begin(map.function(), ended);
      Cancellable atExit = SessionRenewer.atExit(ranks.system(), this::stopAtExit);
      ended.thenRun(atExit::cancel);
      UnfinishedWork.get(ranks.system())
          .add(
              ended,
              ranks
                  + ": the mesh is closing before a map has finished; consume or close its stream");
      world.add(listener);
      scheduleWithFixedDelay(new ProgressDue(), PROGRESS_INTERVAL, PROGRESS_INTERVAL);
      pull(in);
    }

    private CompletableFuture<?> stopAtExit() {
      onStage.invoke(() -> fail(Lifetime.get(ranks.system()).failure()));
      return ended.thenCompose(done -> ranks.stopActors(name));
    }

    /**
     * Passes an input item to the scheduler. Spawns the workers at the first item that needs
     * computing, so none start if an earlier run has saved all results.
     */
    private void onItem(Task task) {
      if (task.isFatal) {
        last = Optional.of(task);
        cancel(in);
      } else {
        if (task.result == null && !hasSpawned) {
          hasSpawned = true;
          spawnAll();
        }
        scheduler.add(task);
      }
      advance();
    }

    private void advance() {
      if (isAvailable(out)) {
        scheduler.poll().ifPresent(task -> push(out, task));
      }
      if (scheduler.mayDispatch()) {
        dispatch();
      }
      if (!isClosed(in) && !hasBeenPulled(in) && scheduler.hasRoom()) {
        pull(in);
      } else if (isClosed(in) && scheduler.isEmpty() && (last.isEmpty() || isAvailable(out))) {
        last.ifPresent(fatal -> push(out, fatal));
        reportProgress(
            last.isEmpty() ? OptionalLong.of(scheduler.progress(total).completed()) : total);
        ended.complete(Done.getInstance());
        completeStage();
      }
    }

    /**
     * Passes the future's outcome to {@code next} through an asynchronous callback of the stream,
     * unless the {@code Compute.map} call has ended.
     */
    private <T> void then(CompletionStage<T> future, BiConsumer<T, Optional<Throwable>> next) {
      future.whenComplete((value, failure) -> {
        Throwable cause = Throwables.unwrap(failure);
        onStage.invoke(() -> next.accept(value, Optional.ofNullable(cause)));
      });
    }

    private void continueWith(Runnable step) {
      if (!ended.isDone()) {
        step.run();
        dispatch();
        advance();
      }
    }

    @Override
    public void onTimer(Object timer) {
      if (timer instanceof BackoffElapsed elapsed) {
        continueWith(() -> onDue(elapsed.worker()));
      } else {
        reportProgress(total);
      }
    }

    private CompletableFuture<Void> spawn(WorldSlice on) {
      var params = new TaskWorker.Params(closure, ranks.slice().baseRanks().toArray());
      // Only log a worker's failure here. This stage handles it when its request to that worker
      // fails.
      Ownership ownership =
          Ownership.continueOnFailure().withFailureListener(failure -> LOG.debug("{}", failure));
      return on.spawn(name, TaskWorker.TYPE, params, ownership)
          .thenAccept(spawned -> ended.thenRun(spawned::stop));
    }

    /**
     * Spawns all workers with a single call, which is cheapest. If a rank is missing, {@link
     * #replaceWorkers} spawns them one by one.
     */
    private void spawnAll() {
      List<Integer> all = IntStream.range(0, workers.size()).boxed().toList();
      CachedWorld copy = world.state();
      List<ProcId> missing =
          procs.stream().filter(proc -> !copy.rank(proc.rank().value()).isHealthy()).toList();
      awaitSpawn(
          missing.isEmpty()
              ? spawn(ranks)
              : CompletableFuture.failedFuture(
                  new MeshException(
                      missing.get(0) + " is not running", new ProcUnavailableException(false))),
          all);
    }

    private void awaitSpawn(CompletableFuture<Void> spawn, List<Integer> on) {
      then(
          spawn,
          (done, failure) ->
              failure.ifPresentOrElse(
                  cause -> onSpawnFailed(on, cause), () -> on.forEach(scheduler::onStarted)));
    }

    private void onSpawnFailed(List<Integer> on, Throwable cause) {
      if (!outages.isDown(on.get(0))) {
        LOG.warn("{}\nThe map will use the ranks on which it can start", describe(cause));
      }
      boolean isUnavailable = cause.getCause() instanceof ProcUnavailableException;
      on.forEach(worker -> onDown(worker, describe(cause), isUnavailable));
    }

    private void dispatch() {
      if (!ended.isDone()) {
        scheduler.dispatch().forEach(request -> ask(request, ++requests));
      }
    }

    private void ask(TaskScheduler.Request request, long number) {
      ask(request, number, report -> fetch(request.worker(), number, report));
    }

    private void ask(TaskScheduler.Request request, long number, Consumer<Report> onReport) {
      int worker = request.worker();
      List<byte[]> items =
          request.items().stream().map(item -> LargeValues.offer(ranks.system(), item)).toList();
      then(
          workers
              .at(worker)
              .ask(
                  Report.class,
                  replyTo -> new TaskWorker.Run(number, items, request.indices(), replyTo))
              .withTimeout(ranks.unwrap(WorldClient.class).settings().pollTimeout())
              .gather(),
          (gathered, unsent) -> {
            if (unsent.isPresent()) {
              onUnsent(worker, unsent.get());
            } else if (gathered.replies().get(0) instanceof Reply.Failure<Report> failure) {
              onFailure(request, number, failure);
            } else {
              onReport.accept(gathered.valuesOrThrow().get(0));
            }
          });
    }

    private void fetch(int worker, long number, Report report) {
      if (report.outcomes().stream().noneMatch(Outcome::isOffered)) {
        onFetched(worker, number, report);
        return;
      }
      ProcId rank = procs.get(worker);
      List<CompletableFuture<Outcome>> all =
          report.outcomes().stream().map(outcome -> outcome.fetch(ranks.system(), rank)).toList();
      then(
          CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new)),
          (done, never) ->
              onFetched(
                  worker, number, report.with(all.stream().map(CompletableFuture::join).toList())));
    }

    /**
     * Handles a worker's reply after its large results have been fetched. If a transfer has failed,
     * asks the worker again first, to tell a lost rank from a broken connection.
     */
    private void onFetched(int worker, long number, Report report) {
      report
          .loss()
          .ifPresentOrElse(
              loss ->
                  ask(
                      new TaskScheduler.Request(worker, List.of(), List.of()),
                      number,
                      same -> onUntransferred(worker, loss)),
              () -> onReport(worker, report));
    }

    private void onUntransferred(int worker, Fault loss) {
      if (scheduler.onUntransferred(worker)) {
        LOG.warn("{}: retrying tasks: {}", workers, loss.text());
      } else {
        abort(loss.text());
      }
    }

    private void onReport(int worker, Report report) {
      outages.onReply(worker);
      scheduler.onReport(worker, report);
      run.flush();
      report.fatal().ifPresent(fault -> fail(fault.toException()));
    }

    private void onUnsent(int worker, Throwable cause) {
      if (cause instanceof MeshException) { // the caller's ActorSystem is terminating
        abort(Throwables.message(cause));
      } else if (scheduler.hasItems(worker)) {
        scheduler.onUnsent(worker, describe(cause));
      } else {
        onLost(worker, describe(cause), false);
      }
    }

    private void onFailure(
        TaskScheduler.Request request, long number, Reply.Failure<Report> failure) {
      int worker = request.worker();
      FailureCause cause = failure.cause();
      if (cause instanceof FailureCause.NoReply) {
        // Repeat the request with its items, because the first one may have expired before it
        // reached the worker.
        ask(request, number);
      } else if (cause instanceof FailureCause.WorldTerminated) {
        abort(failure.message());
      } else if (cause instanceof FailureCause.InvalidReply && scheduler.hasItems(worker)) {
        scheduler.onInvalidReply(worker, failure.message());
      } else if (cause.isPlanned()) {
        scheduler.onStoppedOnRequest(worker);
        onDown(worker, failure.message(), true);
      } else {
        onLost(worker, failure.message(), ProcUnavailableException.explains(cause));
      }
    }

    private void onLost(int worker, String cause, boolean isUnavailable) {
      if (!outages.isDown(worker)) {
        LOG.warn("{}: retrying the tasks of a lost worker: {}", workers, cause);
      }
      scheduler.onLost(worker, cause);
      onDown(worker, cause, isUnavailable);
    }

    private void onDown(int worker, String cause, boolean isUnavailable) {
      scheduleOnce(
          new BackoffElapsed(worker),
          outages.onFailure(worker, cause, isUnavailable, AwakeClock.nanos()));
    }

    private void onDue(int worker) {
      outages.onDue(worker);
      replaceWorkers();
    }

    private void onChanged(WorldDiff diff) {
      outages.observe(diff);
      replaceWorkers();
    }

    /**
     * Stops and respawns the failed workers whose backoff has elapsed. Calls {@link #abort} if no
     * rank can run a worker any more.
     */
    private void replaceWorkers() {
      CachedWorld copy = world.state();
      for (int worker : outages.takeDue(copy)) {
        awaitSpawn(
            ranks.at(worker).stopActors(name).thenCompose(stopped -> spawn(ranks.at(worker))),
            List.of(worker));
      }
      outages.deadEnd(copy).ifPresent(this::abort);
    }

    private void reportProgress(OptionalLong items) {
      TaskProgress progress = scheduler.progress(items);
      if (!progress.equals(reported)) {
        reported = progress;
        try {
          map.listener().accept(progress);
        } catch (Throwable e) {
          LOG.error(
              "{}: the progress listener threw an exception", workers, Throwables.readable(e));
        }
      }
    }

    /** Ends the whole map with an error, and discards its unfinished items. */
    private void fail(RuntimeException error) {
      last = Optional.of(Task.fatal(error));
      scheduler.discardUnfinished();
      end();
    }

    /**
     * Ends the {@code Compute.map} call, and fails each unfinished item. If the input has not
     * ended, the stream fails after those items. If the caller is terminating, fails the whole map
     * instead.
     */
    private void abort(String cause) {
      Lifetime lifetime = Lifetime.get(ranks.system());
      if (lifetime.isEnding()) {
        fail(lifetime.failure());
        return;
      }
      MeshException failure = new MeshException(workers + ": the map can't continue: " + cause);
      scheduler.abort(failure);
      if (!isClosed(in)) {
        last = Optional.of(Task.fatal(failure));
      }
      end();
    }

    private void end() {
      cancel(in);
      ended.complete(Done.getInstance());
    }

    @Override
    public void postStop() {
      world.remove(listener);
      ended.complete(Done.getInstance());
    }
  }

  private static String describe(Throwable failure) {
    return failure instanceof MeshException ? Throwables.message(failure) : failure.toString();
  }
}
