package io.rankmesh.internal.compute.job;

import akka.Done;
import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.MeshException;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.compute.RankProcedure;
import io.rankmesh.internal.compute.checkpoint.CheckpointLocation;
import io.rankmesh.internal.compute.checkpoint.Checkpointer;
import io.rankmesh.internal.compute.closure.Closure;
import io.rankmesh.internal.compute.collective.Fault;
import io.rankmesh.internal.compute.collective.Location;
import io.rankmesh.internal.compute.collective.LocationTable;
import io.rankmesh.internal.compute.transport.LargeValues;
import io.rankmesh.internal.compute.transport.TransferException;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/** Runs one {@link Attempt} of a job on one rank, for the {@link Job} on the caller's node. */
public final class JobMember {
  public static final ActorType<Command, Params> TYPE =
      ActorType.of("compute-job", Command.class, Params.class, JobMember::create).unqualified();

  /**
   * How long the function of an aborted attempt may take to end by itself before it is interrupted.
   */
  static final Duration INTERRUPT_AFTER = Duration.ofSeconds(1);

  /**
   * How long a member waits for the job's function to end before it replies to {@link Abort}
   * anyway.
   */
  private static final Duration ANSWER_AFTER = INTERRUPT_AFTER.multipliedBy(3).dividedBy(2);

  /**
   * What all attempts of a job have in common.
   *
   * @param id a result of {@code Claim.newRun}
   * @param function a {@code RankFunction} if it has a result, else a {@link RankProcedure}
   */
  @JsonTypeName("job.spec")
  public record Spec(
      String id, Closure function, boolean hasResult, Optional<CheckpointLocation> checkpoints) {}

  /**
   * The spawn parameters of a member.
   *
   * @param checkpoint the number of the last checkpoint that an earlier attempt has reported
   */
  @JsonTypeName("job.params")
  record Params(Spec job, int attempt, Optional<Long> checkpoint) implements MeshSerializable {}

  sealed interface Command extends DeadLetterSuppression {}

  /**
   * Asks for the {@link Location} at which this member receives data from other ranks. It replies
   * once the job's previous attempt has ended on its rank, or after {@code patience}.
   *
   * @param needsPort whether the job has members on other nodes
   */
  @JsonTypeName("job.prepare")
  record Prepare(boolean needsPort, Duration patience, ActorRef<Readiness> replyTo)
      implements Command, MeshSerializable {}

  /** The reply to {@link Prepare}. */
  @JsonTypeName("job.readiness")
  sealed interface Readiness extends MeshSerializable {
    @JsonTypeName("job.readiness.ready")
    record Ready(Location location) implements Readiness {}

    /**
     * The member is not ready, because its rank still runs the job's function from the previous
     * attempt.
     */
    @JsonTypeName("job.readiness.busy")
    record Busy() implements Readiness {}

    /**
     * The member is not ready, because its node can't open the port for direct connections between
     * ranks.
     */
    @JsonTypeName("job.readiness.no-port")
    record NoPort(String why) implements Readiness {}
  }

  /**
   * Starts the job's function on this rank, and replies when it has ended. A repeated Run only
   * replaces {@code replyTo}.
   */
  @JsonTypeName("job.run")
  record Run(LocationTable table, ActorRef<Outcome> replyTo) implements Command, MeshSerializable {}

  /**
   * Asks the member with index 0 to report its next checkpoint. With it, the {@link Job} also
   * acknowledges the previous report.
   *
   * @param known the last {@link AtCheckpoint} that the job has received
   */
  @JsonTypeName("job.await-checkpoint")
  record AwaitCheckpoint(Optional<Long> known, ActorRef<AtCheckpoint> replyTo)
      implements Command, MeshSerializable {}

  /**
   * Tells the {@link Job} the number of the checkpoint that was found or committed, or 0 for none.
   * The job's function waits for the acknowledgement, so the number survives the loss of all ranks.
   */
  @JsonTypeName("job.at-checkpoint")
  record AtCheckpoint(long number) implements MeshSerializable {}

  /** Asks what the job's function is doing, to diagnose a {@link Hang}. Answered at once. */
  @JsonTypeName("job.get-status")
  record GetStatus(ActorRef<Status> replyTo) implements Command, MeshSerializable {}

  /**
   * The reply to {@link GetStatus}.
   *
   * @param isRunning false once the function has ended
   * @param awaited the ranks of the world that it waits for in a collective, send or receive
   * @param frames the lines of its stack, innermost first
   */
  @JsonTypeName("job.status")
  record Status(boolean isRunning, RankSet awaited, List<String> frames)
      implements MeshSerializable {
    static final Status ENDED = new Status(false, RankSet.none(), List.of());

    /** Stands for a rank that has not answered, although its host has. */
    static final Status SILENT =
        new Status(true, RankSet.none(), List.of("does not answer; is its heap nearly full?"));
  }

  /**
   * Aborts the job's function on this rank: makes its communication with other ranks fail, and
   * later interrupts it. Replies when the function has ended, or soon after the interrupt.
   */
  @JsonTypeName("job.abort")
  record Abort(Fault fault, ActorRef<Aborted> replyTo) implements Command, MeshSerializable {}

  /** The reply to {@link Abort}, with {@link Attempt#faults}. */
  @JsonTypeName("job.aborted")
  record Aborted(List<Fault> faults) implements MeshSerializable {}

  private record Prepared(Prepare request, boolean isBusy) implements Command {}

  /**
   * Reports a checkpoint from the thread of the job's function. This actor counts down {@code
   * confirmed} once the {@link Job} has acknowledged the number.
   */
  private record Confirm(long checkpoint, CountDownLatch confirmed) implements Command {}

  private record Ended(Outcome outcome) implements Command {}

  private record Interrupt() implements Command {}

  private record AnswerAbort() implements Command {}

  /** How an attempt has ended on one rank. */
  @JsonTypeName("job.outcome")
  public sealed interface Outcome extends MeshSerializable {
    /**
     * Returns the outcome to send to the driver, with a large result replaced by a reference. The
     * driver can fetch the result until this outcome is garbage collected.
     */
    default Outcome offer(ActorSystem<?> system, ProcId rank) {
      try {
        return this instanceof Returned own
            ? new Returned(LargeValues.offer(system, own.result()))
            : this;
      } catch (MeshException e) {
        return new Failed(Fault.of(rank, "could not return its result: " + e.getMessage()));
      }
    }

    /**
     * Returns whether the result was too large for a message, and must still be downloaded with
     * {@link #fetch}.
     */
    default boolean isOffered() {
      return this instanceof Returned own && LargeValues.isReference(own.result());
    }

    /**
     * Fetches the result that {@link #offer} has replaced by a reference. A failed transfer becomes
     * a fault of the rank.
     */
    default CompletableFuture<Outcome> fetch(ActorSystem<?> system, ProcId rank) {
      if (!(this instanceof Returned offered)) {
        return CompletableFuture.completedFuture(this);
      }
      return LargeValues.fetch(system, offered.result())
          .handle((result, failure) ->
              failure == null
                  ? new Returned(result)
                  : new Failed(
                      Fault.untransferred(
                          rank, "could not return its result", (TransferException) failure)));
    }
  }

  /** The function has returned. {@code result} is serialized, and empty for a procedure. */
  @JsonTypeName("job.returned")
  public record Returned(byte[] result) implements Outcome {}

  /**
   * The function has failed. {@code fault} is the first fault that this rank has seen, and may
   * blame another rank.
   */
  @JsonTypeName("job.failed")
  public record Failed(Fault fault) implements Outcome {}

  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final SpawnContext spawn;
  private final Params params;
  private final Attempt attempt;
  private boolean isPrepared;
  private Optional<Run> run = Optional.empty();
  private Optional<Outcome> outcome = Optional.empty();

  /** The job's request for the next checkpoint, until this member replies. */
  private Optional<AwaitCheckpoint> checkpointRequest = Optional.empty();

  private Optional<Confirm> unconfirmed = Optional.empty();
  private Optional<Abort> abort = Optional.empty(); // the request that awaits a reply

  private JobMember(
      ActorContext<Command> context, Timers<Command> timers, SpawnContext spawn, Params params) {
    this.context = context;
    this.timers = timers;
    this.spawn = spawn;
    this.params = params;
    this.attempt = new Attempt(context.getSystem(), spawn, params);
  }

  private static Behavior<Command> create(SpawnContext spawn, Params params) {
    return Behaviors.setup(context ->
        Timers.withTimers(timers -> new JobMember(context, timers, spawn, params).behavior()));
  }

  private Behavior<Command> behavior() {
    return Behaviors.receive(Command.class)
        .onMessage(Prepare.class, this::onPrepare)
        .onMessage(Prepared.class, this::onPrepared)
        .onMessage(Run.class, this::onRun)
        .onMessage(AwaitCheckpoint.class, this::onAwaitCheckpoint)
        .onMessage(GetStatus.class, this::onGetStatus)
        .onMessage(Confirm.class, this::onConfirm)
        .onMessage(Ended.class, ended -> onEnded(ended.outcome()))
        .onMessage(Abort.class, this::onAbort)
        .onMessage(Interrupt.class, interrupt -> onInterrupt())
        .onMessage(AnswerAbort.class, due -> answerAbort())
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private Behavior<Command> onPrepare(Prepare request) {
    CompletableFuture<Done> predecessor = attempt.endPredecessor();
    if (predecessor.isDone()) {
      return onPrepared(new Prepared(request, false));
    }
    context
        .getLog()
        .info(
            "{}: waiting up to {} s for the function of the previous attempt to end",
            spawn.proc(),
            request.patience().toSeconds());
    ActorRef<Command> self = context.getSelf();
    predecessor.thenRun(() -> self.tell(new Prepared(request, false)));
    timers.startSingleTimer(Prepared.class, new Prepared(request, true), request.patience());
    return Behaviors.same();
  }

  private Behavior<Command> onPrepared(Prepared prepared) {
    if (!isPrepared) {
      isPrepared = true;
      Prepare request = prepared.request();
      request.replyTo().tell(prepared.isBusy() ? new Readiness.Busy() : ready(request));
    }
    return Behaviors.same();
  }

  private Readiness ready(Prepare request) {
    try {
      return new Readiness.Ready(attempt.endpoint().location(request.needsPort()));
    } catch (MeshException e) {
      return new Readiness.NoPort(spawn.proc() + ": " + Throwables.message(e));
    }
  }

  private Behavior<Command> onRun(Run request) {
    if (run.isEmpty()) {
      ActorRef<Command> self = context.getSelf();
      attempt.endpoint().use(request.table());
      attempt.start(
          new Checkpointer.Driver(
              params.checkpoint(),
              number -> confirm(self, number),
              path -> spawn.runtime().reportCheckpoint(path.toString())),
          ended -> self.tell(new Ended(ended)));
    }
    run = Optional.of(request);
    outcome.ifPresent(this::reply);
    return Behaviors.same();
  }

  private void reply(Outcome ended) {
    run.orElseThrow().replyTo().tell(ended.offer(context.getSystem(), spawn.proc()));
  }

  /**
   * Reports a checkpoint from the function's thread. The latch opens when the {@link Job} has
   * confirmed it, or aborts the attempt.
   */
  private static CountDownLatch confirm(ActorRef<Command> member, long checkpoint) {
    CountDownLatch confirmed = new CountDownLatch(1);
    member.tell(new Confirm(checkpoint, confirmed));
    return confirmed;
  }

  private Behavior<Command> onAwaitCheckpoint(AwaitCheckpoint request) {
    checkpointRequest = Optional.of(request);
    return reportCheckpoint();
  }

  private Behavior<Command> onGetStatus(GetStatus request) {
    request.replyTo().tell(outcome.isPresent() ? Status.ENDED : attempt.status());
    return Behaviors.same();
  }

  private Behavior<Command> onConfirm(Confirm confirm) {
    unconfirmed = Optional.of(confirm);
    return reportCheckpoint();
  }

  /**
   * Sends the pending checkpoint number to the {@link Job}, or unblocks the function if the Job has
   * confirmed it.
   */
  private Behavior<Command> reportCheckpoint() {
    if (unconfirmed.isEmpty() || checkpointRequest.isEmpty()) {
      return Behaviors.same();
    }
    long number = unconfirmed.get().checkpoint();
    if (checkpointRequest.get().known().equals(Optional.of(number))) {
      unconfirmed.get().confirmed().countDown();
      unconfirmed = Optional.empty();
    } else {
      checkpointRequest.get().replyTo().tell(new AtCheckpoint(number));
      checkpointRequest = Optional.empty();
    }
    return Behaviors.same();
  }

  /**
   * Sends the function's outcome to the {@link Job}. This rank's {@code Endpoint} stays open, to
   * tell ranks that wait for its data that it has ended.
   */
  private Behavior<Command> onEnded(Outcome ended) {
    outcome = Optional.of(ended);
    reply(ended);
    return answerAbort();
  }

  private Behavior<Command> onAbort(Abort request) {
    abort = Optional.of(request);
    if (outcome.isPresent() || run.isEmpty()) {
      return answerAbort();
    }
    attempt.endpoint().fail(request.fault());
    unconfirmed.ifPresent(waiting -> waiting.confirmed().countDown());
    timers.startSingleTimer(new Interrupt(), INTERRUPT_AFTER);
    timers.startSingleTimer(new AnswerAbort(), ANSWER_AFTER);
    return Behaviors.same();
  }

  private Behavior<Command> onInterrupt() {
    attempt.interrupt();
    return Behaviors.same();
  }

  private Behavior<Command> answerAbort() {
    timers.cancelAll();
    abort.ifPresent(request -> request.replyTo().tell(new Aborted(attempt.faults())));
    abort = Optional.empty();
    return Behaviors.same();
  }

  /**
   * Interrupts the job's function if it still runs. First fails this rank's communication, so that
   * other ranks report a lost rank instead of an InterruptedException.
   */
  private Behavior<Command> onPostStop() {
    if (outcome.isEmpty()) {
      attempt.endpoint().fail(Fault.lost(spawn.proc(), "it was stopped"));
      attempt.interrupt();
    }
    return Behaviors.same();
  }
}
