package io.rankmesh.internal.compute.task;

import static java.util.Objects.requireNonNull;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.compute.TaskFunction;
import io.rankmesh.internal.compute.closure.Closure;
import io.rankmesh.internal.compute.closure.RankScope;
import io.rankmesh.internal.compute.collective.Fault;
import io.rankmesh.internal.compute.job.JobMember;
import io.rankmesh.internal.compute.job.JobMember.Outcome;
import io.rankmesh.internal.compute.transport.TransferException;
import io.rankmesh.internal.time.Timers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Runs the tasks of a {@link TaskFarm} on one rank, one at a time. */
public final class TaskWorker {
  public static final ActorType<Command, Params> TYPE =
      ActorType.of("compute-map", Command.class, Params.class, TaskWorker::create).unqualified();

  /** Time after which a worker returns the unstarted items of its batch to the {@link TaskFarm}. */
  static final Duration TIME_SLICE = Duration.ofMillis(100);

  /**
   * The spawn parameters of a worker.
   *
   * @param ranks the world rank of each worker of the {@link TaskFarm}, by index
   */
  @JsonTypeName("task.params")
  record Params(Closure function, int[] ranks) implements MeshSerializable {}

  sealed interface Command extends DeadLetterSuppression {}

  /**
   * Runs a batch of serialized items, and replies when it has ended or {@link #TIME_SLICE} is over.
   * Without items, replies when no task is running. A request that repeats the previous {@code
   * number} runs nothing, and gets the same reply.
   *
   * @param indices the positions of the items in the input of {@code Compute.map}
   */
  @JsonTypeName("task.run")
  record Run(long number, List<byte[]> items, List<Long> indices, ActorRef<Report> replyTo)
      implements Command, MeshSerializable {}

  private record Ended() implements Command {}

  private record TimeSliceExpired() implements Command {}

  /**
   * The reply to {@link Run}, with the outcomes of the items that have finished since the last
   * report.
   *
   * @param isBusy whether an item is still running. The farm requeues those that have not started.
   * @param elapsed time since the start of the batch
   * @param fatal why no task can succeed on this rank. That ends the {@code Compute.map} call,
   *     unless the cause is a failed transfer.
   */
  @JsonTypeName("task.report")
  record Report(List<Outcome> outcomes, boolean isBusy, Duration elapsed, Optional<Fault> fatal)
      implements MeshSerializable {
    Report with(List<Outcome> others) {
      return new Report(others, isBusy, elapsed, fatal);
    }

    /**
     * Returns the fault of a failed network transfer of the function, an item or a result, if this
     * report has one.
     */
    Optional<Fault> loss() {
      for (Outcome outcome : outcomes) {
        if (outcome instanceof JobMember.Failed failed && failed.fault().isLoss()) {
          return Optional.of(failed.fault());
        }
      }
      return fatal.filter(Fault::isLoss);
    }
  }

  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final SpawnContext spawn;
  private final RankScope.Site site;
  private volatile RankScope.@Nullable Received function; // null until the first task
  private TaskBatch batch = new TaskBatch(List.of());
  private Optional<Run> request = Optional.empty();
  private Optional<Report> reply = Optional.empty(); // kept in case the latest Run is repeated

  private TaskWorker(
      ActorContext<Command> context, Timers<Command> timers, SpawnContext spawn, Params params) {
    this.context = context;
    this.timers = timers;
    this.spawn = spawn;
    int index = IntStream.of(params.ranks()).boxed().toList().indexOf(spawn.rank());
    this.site =
        new RankScope.Site(
            context.getSystem(), spawn, params.function(), index, params.ranks().length);
  }

  private static Behavior<Command> create(SpawnContext spawn, Params params) {
    return Behaviors.setup(context ->
        Timers.withTimers(timers -> new TaskWorker(context, timers, spawn, params).behavior()));
  }

  private Behavior<Command> behavior() {
    return Behaviors.receive(Command.class)
        .onMessage(Run.class, this::onRun)
        .onMessage(Ended.class, ended -> replyIfEnded())
        .onMessage(TimeSliceExpired.class, expired -> reply())
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<Command> onRun(Run run) {
    boolean isRepeated = request.filter(last -> last.number() == run.number()).isPresent();
    request = Optional.of(run);
    if (isRepeated) {
      reply.ifPresent(this::send);
      return Behaviors.same();
    }
    reply = Optional.empty();
    return run.items().isEmpty() ? replyIfEnded() : start(run.items(), run.indices());
  }

  private Behavior<Command> start(List<byte[]> items, List<Long> indices) {
    TaskBatch started = new TaskBatch(items);
    ActorRef<Command> self = context.getSelf();
    Runnable tasks =
        () -> {
          run(started);
          self.tell(new Ended());
        };
    batch = started;
    spawn
        .runtime()
        .runBlocking("its task", () -> started.current().map(i -> "item " + indices.get(i)), tasks);
    if (items.size() > 1) {
      timers.startSingleTimer(new TimeSliceExpired(), TIME_SLICE);
    }
    return Behaviors.same();
  }

  /**
   * Fetches the function if necessary, and calls it for each item. Blocks, so it runs outside the
   * actor.
   */
  private void run(TaskBatch tasks) {
    try {
      if (function == null) {
        function = site.function();
      }
      try (RankScope scope = new RankScope(site, function)) {
        tasks.run(item -> call(scope, item));
      }
    } catch (ClassNotFoundException | InterruptedException | RuntimeException | Error e) {
      tasks.fail(Fault.threw(spawn.proc(), e));
    }
  }

  @SuppressWarnings("unchecked") // the items have the function's input type
  private Outcome call(RankScope scope, byte[] item) {
    try {
      var task = (TaskFunction<Object, ?>) requireNonNull(function).code();
      Object result = task.apply(scope, site.codec().deserialize(site.fetch(item), Object.class));
      scope.requireUnchangedInputs();
      requireNonNull(result, "the function has returned null; return an Optional");
      return new JobMember.Returned(site.codec().serialize(result));
    } catch (RankScope.InitializerException e) {
      throw e;
    } catch (Throwable e) {
      Fault fault = Fault.threw(spawn.proc(), e);
      if (fault.isLoss()) { // the item could not be fetched from the driver
        throw (TransferException) e;
      }
      return new JobMember.Failed(fault);
    }
  }

  private Behavior<Command> replyIfEnded() {
    return reply.isEmpty() && batch.hasEnded() ? reply() : Behaviors.same();
  }

  private Behavior<Command> reply() {
    timers.cancelAll();
    reply = Optional.of(batch.cut());
    send(reply.get());
    return Behaviors.same();
  }

  private void send(Report report) {
    List<Outcome> offered =
        report.outcomes().stream()
            .map(outcome -> outcome.offer(context.getSystem(), spawn.proc()))
            .toList();
    request.orElseThrow().replyTo().tell(report.with(offered));
  }

  /**
   * Ends the batch after the running task. Interrupting the thread is not enough, because a task
   * may clear the flag.
   */
  private Behavior<Command> onPostStop() {
    batch.cut();
    return Behaviors.same();
  }
}
