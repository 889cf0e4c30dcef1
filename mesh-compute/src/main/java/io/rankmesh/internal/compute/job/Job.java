package io.rankmesh.internal.compute.job;

import akka.Done;
import akka.actor.Cancellable;
import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.Gathered;
import io.rankmesh.MemberFailure;
import io.rankmesh.MemberReplacement;
import io.rankmesh.MeshException;
import io.rankmesh.MeshFailure;
import io.rankmesh.OwnedActorMesh;
import io.rankmesh.Reply;
import io.rankmesh.WorldSlice;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldProblems.WorldCause;
import io.rankmesh.compute.RankException;
import io.rankmesh.internal.compute.checkpoint.CheckpointLocation;
import io.rankmesh.internal.compute.code.SessionLeases;
import io.rankmesh.internal.compute.collective.Fault;
import io.rankmesh.internal.compute.job.JobMember.Outcome;
import io.rankmesh.internal.compute.job.JobMember.Report;
import io.rankmesh.internal.compute.transport.Connections;
import io.rankmesh.internal.error.ErrorText;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Drives a job on its caller's node: starts attempts on the {@link JobMember}s, collects their
 * outcomes, and stops them at the end. {@link JobState} decides.
 */
public final class Job {
  /** How long a failure waits for the other ranks to end, and for the cause of a loss. */
  private static final Duration GRACE = JobMember.INTERRUPT_AFTER.multipliedBy(2);

  /** A request for an outcome is repeated after this time, so a job can take any time. */
  private static final Duration POLL = Duration.ofMinutes(10);

  /**
   * A proc may be lost for good while its member restarts, which the supervisor does not report.
   */
  private static final Duration CHECK_PROCS = Duration.ofSeconds(1);

  private static final String STUCK =
      "%d attempts in a row have ended without a new checkpoint; remove the cause, or checkpoint more often"
          .formatted(JobState.MAX_ATTEMPTS_WITHOUT_CHECKPOINT);

  public sealed interface Command extends DeadLetterSuppression {}

  private record Replied(int attempt, int index, Reply<Report> reply) implements Command {}

  private record Fetched(int attempt, int index, Outcome outcome) implements Command {}

  /** The end of the spawn; empty if it has failed. */
  public record Spawned(Optional<OwnedActorMesh<JobMember.Command>> members) implements Command {}

  public record MemberLost(MemberFailure failure) implements Command {}

  public record MemberRestarted(MemberReplacement replacement) implements Command {}

  private record AskAgain(int attempt, int index) implements Command {}

  private record GraceExpired(int attempt) implements Command {}

  private record CheckProcs() implements Command {}

  /**
   * @param hadAllMembers whether no member was down when the check began
   */
  private record ProcsRunning(boolean hadAllMembers) implements Command {}

  private record MembersTerminated() implements Command {}

  private record CannotContinue(String why) implements Command {}

  /** A request has failed, or the caller has completed the future. */
  private record Stop(RuntimeException cause) implements Command {}

  private record Stopped() implements Command {}

  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final WorldSlice ranks;
  private final Optional<CheckpointLocation> checkpoints;
  private final OwnedActorMesh<JobMember.Command> members;
  private final CompletableFuture<MeshFailure> meshFailure;
  private final JobState state;
  private final CompletableFuture<List<byte[]>> result;
  private Optional<CompletableFuture<Done>> procsRunning = Optional.empty(); // while it is awaited
  private int loggedAttempt;
  private long attemptStartNanos;

  private Job(
      ActorContext<Command> context,
      Timers<Command> timers,
      WorldSlice ranks,
      OwnedActorMesh<JobMember.Command> members,
      Optional<CheckpointLocation> checkpoints,
      CompletableFuture<List<byte[]>> result) {
    context.setLoggerName(Job.class);
    this.context = context;
    this.timers = timers;
    this.ranks = ranks;
    this.checkpoints = checkpoints;
    this.members = members;
    this.meshFailure = members.whenFailed();
    this.state = new JobState(members.size(), checkpoints.isPresent());
    this.result = result;
  }

  /**
   * Creates the behavior, which begins with {@link Spawned}. Members may fail and restart before.
   *
   * @param result receives the serialized result of each rank; the job stops if it is cancelled
   */
  public static Behavior<Command> create(
      WorldSlice ranks,
      Optional<CheckpointLocation> checkpoints,
      CompletableFuture<List<byte[]>> result) {
    return Behaviors.withStash(
        Integer.MAX_VALUE,
        early ->
            Timers.withTimers(
                timers ->
                    Behaviors.receive(
                        (context, message) -> {
                          if (!(message instanceof Spawned spawned)) {
                            early.stash(message);
                            return Behaviors.same();
                          }
                          return spawned
                              .members()
                              .map(
                                  members ->
                                      new Job(context, timers, ranks, members, checkpoints, result))
                              .map(job -> early.unstashAll(job.start()))
                              .orElseGet(Behaviors::stopped);
                        })));
  }

  private Behavior<Command> start() {
    ActorRef<Command> self = context.getSelf();
    context.watchWith(members.lifecycleRef(), new MembersTerminated());
    Cancellable atExit = SessionLeases.atExit(context.getSystem(), this::stopAtExit);
    result.whenComplete(
        (results, failure) -> {
          atExit.cancel();
          if (result.isCancelled()) {
            self.tell(new Stop(new MeshException(members + ": the job was cancelled")));
          }
        });
    if (!result.isCancelled()) {
      askAll();
    }
    return Behaviors.receive(Command.class)
        .onMessage(Replied.class, this::onReplied)
        .onMessage(AskAgain.class, this::onAskAgain)
        .onMessage(Fetched.class, this::onFetched)
        .onMessage(MemberLost.class, lost -> onMemberLost(lost.failure()))
        .onMessage(MemberRestarted.class, restarted -> onMemberRestarted(restarted.replacement()))
        .onMessage(GraceExpired.class, expired -> onGraceExpired(expired.attempt()))
        .onMessage(CheckProcs.class, check -> checkProcs())
        .onMessage(ProcsRunning.class, running -> onProcsRunning(running.hadAllMembers()))
        .onMessage(CannotContinue.class, cannot -> onCannotContinue(cannot.why()))
        .onMessage(MembersTerminated.class, terminated -> onMembersTerminated())
        .onMessage(Stop.class, stop -> fail(stop.cause()))
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  /** Runs on any thread. */
  private CompletableFuture<?> stopAtExit() {
    onPostStop();
    return members.stop();
  }

  private void askAll() {
    attemptStartNanos = AwakeClock.nanos();
    IntStream.range(0, members.size()).forEach(this::ask);
  }

  private void ask(int index) {
    int attempt = state.attempt();
    Optional<Long> checkpoint = state.checkpoint();
    CompletableFuture<Gathered<Report>> reply =
        members
            .at(index)
            .ask(Report.class, replyTo -> new JobMember.Run(attempt, checkpoint, replyTo))
            .withTimeout(POLL)
            .gather();
    reply.whenComplete(
        (gathered, failure) ->
            context
                .getSelf()
                .tell(
                    failure == null
                        ? new Replied(attempt, index, gathered.replies().get(0))
                        : new Stop(
                            new MeshException(members + ": " + failure.getMessage(), failure))));
  }

  private Behavior<Command> onReplied(Replied replied) {
    int index = replied.index();
    if (replied.reply() instanceof Reply.Value<Report> value) {
      onReport(replied.attempt(), index, value.value());
    } else if (replied.reply() instanceof Reply.Failure<Report> failure
        && state.awaits(replied.attempt(), index)) {
      if (mayReconnect(failure.cause())) {
        timers.startSingleTimer(new AskAgain(replied.attempt(), index), CHECK_PROCS);
        return Behaviors.same();
      }
      if (failure.cause().isPlanned()) {
        onStoppedOnRequest(index);
      }
      faultOf(index, failure)
          .ifPresentOrElse(
              fault -> state.onOutcome(replied.attempt(), index, new JobMember.Failed(fault)),
              () -> ask(index));
    }
    return advance();
  }

  /**
   * After an outage, a link may be down for longer than the rank is unreachable. It refuses each
   * request at once, which would use up the attempts, so it gets as much time as a silent link.
   */
  private boolean mayReconnect(FailureCause cause) {
    Duration timeout = Connections.get(context.getSystem()).timeout();
    return cause instanceof FailureCause.NodeUnreachable
        && AwakeClock.since(attemptStartNanos).compareTo(timeout) < 0;
  }

  private Behavior<Command> onAskAgain(AskAgain again) {
    if (state.awaits(again.attempt(), again.index())) {
      ask(again.index());
    }
    return Behaviors.same();
  }

  private void onReport(int attempt, int index, Report report) {
    if (report instanceof Outcome outcome && outcome.isOffered()) {
      ActorRef<Command> self = context.getSelf();
      outcome
          .fetch(context.getSystem(), ranks.id().proc(members.slice().baseRank(index)))
          .thenAccept(fetched -> self.tell(new Fetched(attempt, index, fetched)));
    } else if (report instanceof Outcome outcome) {
      state.onOutcome(attempt, index, outcome);
    } else if (report instanceof JobMember.AtCheckpoint at && state.awaits(attempt, index)) {
      if (state.checkpoint().isEmpty() && at.number() > 0) {
        checkpoints.orElseThrow().logResumption("checkpoint " + at.number());
      }
      state.onCheckpoint(at.number());
      ask(index);
    }
  }

  private Behavior<Command> onFetched(Fetched fetched) {
    state.onOutcome(fetched.attempt(), fetched.index(), fetched.outcome());
    return advance();
  }

  /** Returns empty if the function is still running. */
  private Optional<Fault> faultOf(int index, Reply.Failure<Report> failure) {
    ProcId proc = ranks.id().proc(members.slice().baseRank(index));
    FailureCause cause = failure.cause();
    if (cause instanceof FailureCause.NoReply) {
      return Optional.empty();
    }
    return Optional.of(
        cause instanceof FailureCause.InvalidReply || cause instanceof FailureCause.WorldTerminated
            ? Fault.of(proc, "has no result: " + failure.message())
            : Fault.lost(proc, failure.message()));
  }

  private Behavior<Command> onMemberLost(MemberFailure failure) {
    Fault fault = Fault.lost(failure.actor().owner(), failure.message());
    int index = members.slice().rankOf(failure.rank());
    if (failure.proc().filter(ProcHealth.Superseded.class::isInstance).isPresent()) {
      state.onMemberSuperseded(index, fault);
    } else if (failure.proc().filter(ProcHealth::isLostToSilence).isPresent()) {
      state.onMemberSilent(index, fault);
    } else {
      state.onMemberLost(index, fault);
    }
    return advance();
  }

  private void onStoppedOnRequest(int index) {
    ProcId proc = ranks.id().proc(members.slice().baseRank(index));
    state.onStoppedOnRequest(index, Fault.stoppedOnRequest(proc));
  }

  /** A member that was stopped on request has not been reported as lost, but its function is. */
  private Behavior<Command> onMemberRestarted(MemberReplacement replacement) {
    int index = members.slice().rankOf(replacement.rank());
    if (replacement.failure().isEmpty()) {
      onStoppedOnRequest(index);
    }
    state.onMemberRestarted(index);
    if (state.hasAllMembers()) {
      checkProcs();
    }
    return advance();
  }

  /**
   * A proc may have been replaced although the loss of its member is not reported yet. Asking for
   * the failures puts each such {@link MemberLost} ahead of {@link ProcsRunning}.
   */
  private Behavior<Command> checkProcs() {
    if (state.phase() == JobState.Phase.RECOVERING && procsRunning.isEmpty()) {
      boolean hasAllMembers = state.hasAllMembers();
      procsRunning = Optional.of(ranks.whenRunning());
      procsRunning
          .get()
          .thenCompose(running -> members.failures())
          .whenComplete(
              (reported, failure) ->
                  context
                      .getSelf()
                      .tell(
                          failure == null
                              ? new ProcsRunning(hasAllMembers)
                              : cannotContinue(failure)));
    }
    return Behaviors.same();
  }

  private static CannotContinue cannotContinue(Throwable failure) {
    return new CannotContinue(Throwables.message(failure));
  }

  /** A check that began before the last member was back has missed the losses since then. */
  private Behavior<Command> onProcsRunning(boolean hadAllMembers) {
    procsRunning = Optional.empty();
    if (!hadAllMembers && state.hasAllMembers()) {
      return checkProcs();
    }
    state.onProcsRunning();
    return advance();
  }

  private Behavior<Command> onGraceExpired(int attempt) {
    state.onGraceExpired(attempt);
    return advance();
  }

  private Behavior<Command> advance() {
    logRecovery();
    while (state.advance()) {
      timers.cancelAll();
      switch (state.phase()) {
        case RUNNING -> askAll();
        case ABORTING -> {
          abort(state.attempt(), state.fault());
          timers.startSingleTimer(new GraceExpired(state.attempt()), GRACE);
        }
        case RECOVERING -> {
          logRecovery();
          timers.startTimerWithFixedDelay(
              CheckProcs.class, new CheckProcs(), Duration.ZERO, CHECK_PROCS);
        }
        case SUCCEEDED -> {
          return succeed();
        }
        case FAILED -> {
          Optional<WorldProblems> stop = stopBehindFault();
          if (stop.isPresent()) {
            String problems = ErrorText.indented(stop.get().lines());
            return onCannotContinue("world " + ranks.id() + " is being stopped" + problems);
          }
          return state.isStuck() ? onCannotContinue(STUCK) : fail(state.fault().toException());
        }
      }
    }
    return Behaviors.same();
  }

  private void logRecovery() {
    boolean isLostForGood =
        !state.hasAllMembers() && !state.isPlanned() && !ranks.restartsLostRanks();
    if (!state.isRecoveryExplained() || isLostForGood || loggedAttempt == state.attempt()) {
      return;
    }
    loggedAttempt = state.attempt();
    String text =
        state.fault().text()
            + "\n  so the job will resume from its last checkpoint in "
            + checkpoints.orElseThrow().path();
    if (state.isPlanned()) {
      context.getLog().info("{}", text);
    } else {
      context.getLog().warn("{}", text);
    }
  }

  /** Ignores failed replies. A cast would be returned for a lost member, and logged. */
  private void abort(int attempt, Fault fault) {
    members
        .ask(JobMember.Acknowledged.class, replyTo -> new JobMember.Abort(attempt, fault, replyTo))
        .withTimeout(POLL)
        .gather();
  }

  /** The world has terminated, or no member is left, or one has failed too often. */
  private Behavior<Command> onMembersTerminated() {
    if (!meshFailure.isDone() || meshFailure.isCompletedExceptionally()) {
      return onCannotContinue("world " + ranks.id() + " was stopped");
    }
    return checkpoints.isPresent() || !state.hasFault()
        ? onCannotContinue(Throwables.message(meshFailure.join()))
        : fail(state.fault().toException());
  }

  /** Returns the problems of the world if its stop explains the fault. */
  private Optional<WorldProblems> stopBehindFault() {
    return state.isLossUnconfirmed() ? ranks.problemsAtStop() : Optional.empty();
  }

  private Behavior<Command> onCannotContinue(String why) {
    return fail(
        state.hasFault() && stopBehindFault().isEmpty()
            ? state.fault().toException(state.fault().text() + "\nThe job can't continue: " + why)
            : new MeshException(members + ": the job can't continue: " + why));
  }

  /** Waits for the members, so that the caller may stop the world without a race. */
  private Behavior<Command> succeed() {
    ranks.reportResult(WorldProblems.none());
    members.stop().whenComplete((report, failure) -> context.getSelf().tell(new Stopped()));
    return Behaviors.receive(Command.class)
        .onMessage(Stopped.class, stopped -> Behaviors.stopped())
        .onAnyMessage(late -> Behaviors.same())
        .onSignal(
            PostStop.class,
            signal -> {
              result.complete(state.results());
              return Behaviors.same();
            })
        .build();
  }

  /** Does not wait for the members, because one may be unreachable. */
  private Behavior<Command> fail(RuntimeException cause) {
    procsRunning.ifPresent(awaited -> awaited.cancel(false));
    members.stop().whenComplete((report, failure) -> context.getSelf().tell(new Stopped()));
    if (!result.isDone()) {
      ranks.reportResult(describe(cause));
    }
    result.completeExceptionally(cause);
    return Behaviors.receive(Command.class)
        .onMessage(Stopped.class, stopped -> Behaviors.stopped())
        .onAnyMessage(late -> Behaviors.same())
        .build();
  }

  private WorldProblems describe(RuntimeException failure) {
    if (failure instanceof RankException rank && rank.getCause() != null) {
      ActorId member = ranks.id().proc(rank.rank()).actor(members.name(), 0);
      StackTrace thrown = StackTrace.of(rank.getCause());
      return WorldProblems.of(
          RankFailure.ofActor(
              member, thrown, Instant.EPOCH, "", 0)); // the control plane adds the rest
    }
    return WorldProblems.of(new WorldCause.JobFailed(Throwables.message(failure)));
  }

  private Behavior<Command> onPostStop() {
    result.completeExceptionally(
        new MeshException(members + ": the ActorSystem of the job's caller was terminated"));
    return Behaviors.same();
  }
}
