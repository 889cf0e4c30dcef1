package io.rankmesh.internal.compute.job;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.rankmesh.MeshException;
import io.rankmesh.actor.ActorType;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.compute.Compute.RankProcedure;
import io.rankmesh.internal.compute.checkpoint.CheckpointLocation;
import io.rankmesh.internal.compute.checkpoint.Checkpoints;
import io.rankmesh.internal.compute.code.Closure;
import io.rankmesh.internal.compute.code.RankScope;
import io.rankmesh.internal.compute.collective.Fault;
import io.rankmesh.internal.compute.transport.LargeValues;
import io.rankmesh.internal.compute.transport.TransferException;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;

/** Runs the function of a job on one rank, one attempt at a time, each with its own endpoint. */
public final class JobMember {
  public static final ActorType<Command, Params> TYPE =
      ActorType.of("compute-job", Command.class, Params.class, JobMember::create);

  /** Time in which the function of an aborted attempt may notice that before it is interrupted. */
  static final Duration INTERRUPT_AFTER = Duration.ofSeconds(1);

  private static final Duration REMINDER = Duration.ofSeconds(30);

  /**
   * {@code function} is a {@link RankFunction} if it has a result, else a {@link RankProcedure}.
   */
  public record Params(
      Closure function, boolean hasResult, Optional<CheckpointLocation> checkpoints)
      implements MeshSerializable {}

  sealed interface Command extends MeshSerializable, DeadLetterSuppression {}

  /**
   * Starts an attempt once the previous one has ended, and replies with its next report. If the
   * {@link Job} repeats it, only the last one gets the reply.
   *
   * @param checkpoint the last {@link AtCheckpoint} that the job has received
   */
  record Run(int attempt, Optional<Long> checkpoint, ActorRef<Report> replyTo) implements Command {}

  /** Fails the communication of an attempt, and then interrupts its function. Replies at once. */
  record Abort(int attempt, Fault fault, ActorRef<Acknowledged> replyTo) implements Command {}

  record Acknowledged() implements MeshSerializable {}

  private record Interrupt() implements Command {}

  private record Remind() implements Command {}

  private record Ended(Outcome outcome) implements Command {}

  /** The function waits for {@code confirmed} until the job knows of its checkpoint. */
  private record Confirm(long checkpoint, CountDownLatch confirmed) implements Command {}

  sealed interface Report extends MeshSerializable {}

  /**
   * The first rank has found or committed this checkpoint, or 0 for none. The attempt continues
   * when a {@link Run} confirms the number, so the job knows it even if all ranks are then lost.
   */
  record AtCheckpoint(long number) implements Report {}

  /** How an attempt has ended on one rank. */
  public sealed interface Outcome extends Report {
    /** Returns the form for a message, which is valid for as long as this one is reachable. */
    default Outcome offer(ActorSystem<?> system, ProcId rank) {
      try {
        return this instanceof Returned own
            ? new Returned(LargeValues.offer(system, own.result()))
            : this;
      } catch (MeshException e) {
        return new Failed(Fault.of(rank, "could not return its result: " + e.getMessage()));
      }
    }

    /** Returns whether the result is a reference of {@link LargeValues}. */
    default boolean isOffered() {
      return this instanceof Returned own && LargeValues.isReference(own.result());
    }

    /** Undoes {@link #offer}. A failed transfer becomes a fault of the rank. */
    default CompletableFuture<Outcome> fetch(ActorSystem<?> system, ProcId rank) {
      if (!(this instanceof Returned offered)) {
        return CompletableFuture.completedFuture(this);
      }
      return LargeValues.fetch(system, offered.result())
          .handle(
              (result, failure) ->
                  failure == null
                      ? new Returned(result)
                      : new Failed(
                          Fault.untransferred(
                              rank, "could not return its result", (TransferException) failure)));
    }
  }

  /** {@code result} is serialized, and empty for a procedure. */
  public record Returned(byte[] result) implements Outcome {}

  /** {@code fault} is the first one that the rank has learned of, which may be another rank's. */
  public record Failed(Fault fault) implements Outcome {}

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final SpawnContext spawn;
  private final Params params;
  private final RankScope.Site site;
  private Optional<Confirm> unconfirmed = Optional.empty();

  private JobMember(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      SpawnContext spawn,
      Params params) {
    context.setLoggerName(JobMember.class);
    this.context = context;
    this.timers = timers;
    this.spawn = spawn;
    this.params = params;
    Slice members = spawn.members();
    this.site =
        new RankScope.Site(
            context.getSystem(),
            spawn,
            params.function(),
            members.rankOf(spawn.rank()),
            members.size());
  }

  private static Behavior<Command> create(SpawnContext spawn, Params params) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(timers -> new JobMember(context, timers, spawn, params).idle()));
  }

  private Behavior<Command> idle() {
    return Behaviors.receive(Command.class)
        .onMessage(Run.class, this::start)
        .onMessage(Abort.class, JobMember::acknowledge)
        .onAnyMessage(stale -> Behaviors.same())
        .build();
  }

  private Behavior<Command> start(Run run) {
    ActorRef<Command> self = context.getSelf();
    Checkpoints.Driver driver =
        new Checkpoints.Driver(
            run.checkpoint(),
            number -> confirm(self, number),
            path -> spawn.runtime().reportCheckpoint(path.toString()));
    Attempt attempt = new Attempt(context.getSystem(), spawn, params, site, run.attempt(), driver);
    Future<?> thread =
        spawn.runtime().runBlocking("its function", () -> self.tell(new Ended(attempt.run())));
    return running(attempt, thread, run);
  }

  /** Runs on the thread of the function. */
  private static CountDownLatch confirm(ActorRef<Command> member, long checkpoint) {
    CountDownLatch confirmed = new CountDownLatch(1);
    member.tell(new Confirm(checkpoint, confirmed));
    return confirmed;
  }

  /** {@code latest} is the last request, which may be for a later attempt. */
  private Behavior<Command> running(Attempt attempt, Future<?> thread, Run latest) {
    return Behaviors.receive(Command.class)
        .onMessage(Run.class, run -> onRunDuring(attempt, thread, latest, run))
        .onMessage(Abort.class, abort -> onAbort(attempt, abort))
        .onMessage(Confirm.class, confirm -> onConfirm(attempt, latest, confirm))
        .onMessage(Interrupt.class, interrupt -> onInterrupt(attempt, thread))
        .onMessage(Remind.class, remind -> onRemind())
        .onMessage(Ended.class, ended -> onEnded(attempt, ended.outcome(), latest))
        .onSignal(PostStop.class, signal -> onPostStop(attempt))
        .build();
  }

  /** A later attempt aborts this one, whose {@link Abort} may have come before it started. */
  private Behavior<Command> onRunDuring(Attempt attempt, Future<?> thread, Run latest, Run run) {
    if (run.attempt() > attempt.number()) {
      abort(attempt, Fault.of(spawn.proc(), "is resuming from the last checkpoint"));
    }
    reportCheckpoint(attempt, run);
    return running(attempt, thread, run.attempt() < latest.attempt() ? latest : run);
  }

  private Behavior<Command> onConfirm(Attempt attempt, Run latest, Confirm confirm) {
    unconfirmed = Optional.of(confirm);
    reportCheckpoint(attempt, latest);
    return Behaviors.same();
  }

  /** Lets the function continue if the request has its checkpoint, and otherwise reports that. */
  private void reportCheckpoint(Attempt attempt, Run run) {
    if (unconfirmed.isEmpty() || run.attempt() != attempt.number()) {
      return;
    }
    Confirm confirm = unconfirmed.get();
    if (run.checkpoint().equals(Optional.of(confirm.checkpoint()))) {
      confirm.confirmed().countDown();
      unconfirmed = Optional.empty();
    } else {
      run.replyTo().tell(new AtCheckpoint(confirm.checkpoint()));
    }
  }

  private Behavior<Command> onAbort(Attempt attempt, Abort abort) {
    if (abort.attempt() == attempt.number()) {
      abort(attempt, abort.fault());
    }
    return acknowledge(abort);
  }

  private static Behavior<Command> acknowledge(Abort abort) {
    abort.replyTo().tell(new Acknowledged());
    return Behaviors.same();
  }

  private void abort(Attempt attempt, Fault fault) {
    attempt.abort(fault);
    timers.startTimerWithFixedDelay(new Interrupt(), INTERRUPT_AFTER);
    timers.startTimerWithFixedDelay(new Remind(), REMINDER);
  }

  /** A task that is cancelled before it has begun would never report its end. */
  private Behavior<Command> onInterrupt(Attempt attempt, Future<?> thread) {
    if (attempt.hasBegun()) {
      thread.cancel(true);
    }
    return Behaviors.same();
  }

  private Behavior<Command> onRemind() {
    timers.cancel(new Remind());
    context
        .getLog()
        .warn(
            "{}: the job can't resume until its function has ended; make the function respond to"
                + " interrupts, or restart the rank",
            spawn.proc());
    return Behaviors.same();
  }

  /**
   * The interrupt that follows is part of a loss, and must not look like a fault of the program.
   */
  private Behavior<Command> onPostStop(Attempt attempt) {
    attempt.abort(Fault.lost(spawn.proc(), "it was stopped"));
    return Behaviors.same();
  }

  private Behavior<Command> onEnded(Attempt attempt, Outcome outcome, Run latest) {
    timers.cancelAll();
    unconfirmed = Optional.empty();
    return onRunAfter(attempt, outcome, latest);
  }

  /** The endpoint stays open, to tell peers that wait for this rank why it will not come. */
  private Behavior<Command> ended(Attempt attempt, Outcome outcome) {
    return Behaviors.receive(Command.class)
        .onMessage(Run.class, run -> onRunAfter(attempt, outcome, run))
        .onMessage(Abort.class, JobMember::acknowledge)
        .onAnyMessage(stale -> Behaviors.same())
        .build();
  }

  private Behavior<Command> onRunAfter(Attempt attempt, Outcome outcome, Run run) {
    if (run.attempt() > attempt.number()) {
      attempt.close();
      return start(run);
    }
    if (run.attempt() == attempt.number()) {
      run.replyTo().tell(outcome.offer(context.getSystem(), spawn.proc()));
    }
    return ended(attempt, outcome);
  }
}
