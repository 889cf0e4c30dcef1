package io.rankmesh.compute;

import static io.rankmesh.admin.ProcHealth.ConnectionFailure.SUPERSEDED;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.Gathered;
import io.rankmesh.MemberFailure;
import io.rankmesh.MemberReplacement;
import io.rankmesh.MeshException;
import io.rankmesh.MeshFailure;
import io.rankmesh.Reply;
import io.rankmesh.WorldSlice;
import io.rankmesh.actor.FailureKind;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.compute.JobMember.Outcome;
import io.rankmesh.compute.JobMember.Report;
import io.rankmesh.protocol.time.Timers;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

/**
 * Drives a job on its caller's node: starts attempts on the {@link JobMember}s, collects their
 * outcomes, and stops them at the end. {@link JobState} decides.
 */
final class Job {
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

  sealed interface Command {}

  private record Replied(int attempt, int index, Reply<Report> reply) implements Command {}

  private record MemberLost(MemberFailure failure) implements Command {}

  private record MemberRestarted(MemberReplacement replacement) implements Command {}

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
  private final boolean recovers;
  private final ActorMesh<JobMember.Command> members;
  private final CompletableFuture<MeshFailure> meshFailure;
  private final JobState state;
  private final CompletableFuture<List<byte[]>> result;
  private Optional<CompletableFuture<Done>> procsRunning = Optional.empty(); // while it is awaited
  private int loggedAttempt;

  private Job(
      ActorContext<Command> context,
      Timers<Command> timers,
      WorldSlice ranks,
      ActorMesh<JobMember.Command> members,
      boolean recovers,
      CompletableFuture<List<byte[]>> result) {
    context.setLoggerName(Job.class);
    this.context = context;
    this.timers = timers;
    this.ranks = ranks;
    this.recovers = recovers;
    this.members = members;
    this.meshFailure = members.whenFailed();
    this.state = new JobState(members.size(), recovers);
    this.result = result;
  }

  /**
   * Creates the behavior.
   *
   * @param result receives the serialized result of each rank; the job stops if it is cancelled
   */
  static Behavior<Command> create(
      WorldSlice ranks,
      ActorMesh<JobMember.Command> members,
      boolean recovers,
      CompletableFuture<List<byte[]>> result) {
    return Behaviors.setup(
        context ->
            Timers.withTimers(
                timers -> new Job(context, timers, ranks, members, recovers, result).start()));
  }

  private Behavior<Command> start() {
    ActorRef<Command> self = context.getSelf();
    // In this order, because past failures are reported, but past restarts are not.
    members.onReplaced(replacement -> self.tell(new MemberRestarted(replacement)));
    members.onFailure(failure -> self.tell(new MemberLost(failure)));
    context.watchWith(members.lifecycleRef(), new MembersTerminated());
    result.whenComplete(
        (results, failure) -> {
          if (result.isCancelled()) {
            self.tell(new Stop(new MeshException(members + ": the job was cancelled")));
          }
        });
    if (!result.isCancelled()) {
      askAll();
    }
    return Behaviors.receive(Command.class)
        .onMessage(Replied.class, this::onReplied)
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

  private void askAll() {
    IntStream.range(0, members.size()).forEach(this::ask);
  }

  private void ask(int index) {
    int attempt = state.attempt();
    Optional<Long> checkpoint = state.checkpoint();
    CompletableFuture<Gathered<Report>> reply =
        members
            .at(index)
            .ask(Report.class, replyTo -> new JobMember.Run(attempt, checkpoint, replyTo))
            .within(POLL)
            .gather();
    context.pipeToSelf(
        reply,
        (gathered, failure) ->
            failure == null
                ? new Replied(attempt, index, gathered.replies().get(0))
                : new Stop(new MeshException(members + ": " + failure.getMessage(), failure)));
  }

  private Behavior<Command> onReplied(Replied replied) {
    int index = replied.index();
    if (replied.reply() instanceof Reply.Value<Report> value) {
      onReport(replied.attempt(), index, value.value());
    } else if (replied.reply() instanceof Reply.Failure<Report> failure
        && state.awaits(replied.attempt(), index)) {
      if (failure.kind() == FailureKind.STOPPED_ON_REQUEST) {
        onStoppedOnRequest(index);
      }
      faultOf(index, failure)
          .ifPresentOrElse(
              fault -> state.onOutcome(replied.attempt(), index, new JobMember.Failed(fault)),
              () -> ask(index));
    }
    return advance();
  }

  private void onReport(int attempt, int index, Report report) {
    if (report instanceof Outcome outcome) {
      state.onOutcome(attempt, index, outcome);
    } else if (report instanceof JobMember.AtCheckpoint at && state.awaits(attempt, index)) {
      state.onCheckpoint(at.number());
      ask(index);
    }
  }

  /** Returns empty if the function is still running. */
  private Optional<Fault> faultOf(int index, Reply.Failure<Report> failure) {
    ProcId proc = ranks.id().proc(members.slice().baseRank(index));
    return switch (failure.kind()) {
      case NO_REPLY -> Optional.empty();
      case INVALID_REPLY, WORLD_TERMINATED ->
          Optional.of(Fault.of(proc, "has no result: " + failure.cause()));
      case UNDELIVERABLE, ACTOR_TERMINATED, PROC_LOST, STOPPED_ON_REQUEST, REPLY_LOST ->
          Optional.of(Fault.lost(proc, failure.cause()));
    };
  }

  private Behavior<Command> onMemberLost(MemberFailure failure) {
    Fault fault = Fault.lost(failure.actor().owner(), failure.cause());
    int index = members.slice().rankOf(failure.rank());
    if (failure.proc().equals(Optional.of(SUPERSEDED))) {
      state.onMemberSuperseded(index, fault);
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
      context.pipeToSelf(
          procsRunning.get().thenCompose(running -> members.failures()),
          (reported, failure) ->
              failure == null ? new ProcsRunning(hasAllMembers) : cannotContinue(failure));
    }
    return Behaviors.same();
  }

  private static CannotContinue cannotContinue(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return new CannotContinue(cause.getMessage());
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
          return state.isStuck() ? onCannotContinue(STUCK) : fail(state.fault().toException());
        }
      }
    }
    return Behaviors.same();
  }

  private void logRecovery() {
    if (!state.isRecoveryExplained() || loggedAttempt == state.attempt()) {
      return;
    }
    loggedAttempt = state.attempt();
    String text = state.fault().text() + "\n  so the job will resume from its last checkpoint";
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
        .within(POLL)
        .gather();
  }

  /** The world has terminated, or no member is left, or one has failed too often. */
  private Behavior<Command> onMembersTerminated() {
    if (!meshFailure.isDone() || meshFailure.isCompletedExceptionally()) {
      return onCannotContinue("world " + ranks.id() + " was stopped");
    }
    return recovers || !state.hasFault()
        ? onCannotContinue(meshFailure.join().getMessage())
        : fail(state.fault().toException());
  }

  private Behavior<Command> onCannotContinue(String why) {
    return fail(
        state.hasFault()
            ? new RankException(
                state.fault().text() + "\nThe job can't continue: " + why, state.fault())
            : new MeshException(members + ": the job can't continue: " + why));
  }

  /** Waits for the members, so that the caller may stop the world without a race. */
  private Behavior<Command> succeed() {
    ranks.reportResult(WorldProblems.none());
    context.pipeToSelf(members.stop(), (report, failure) -> new Stopped());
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
    context.pipeToSelf(members.stop(), (report, failure) -> new Stopped());
    if (!result.isCancelled()) {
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
      StringWriter trace = new StringWriter();
      rank.getCause().printStackTrace(new PrintWriter(trace));
      ActorId member = ranks.id().proc(rank.rank()).actor(members.name(), 0);
      StackTrace thrown =
          StackTrace.of(trace.toString().lines().findFirst().orElse(""), trace.toString());
      return WorldProblems.of(
          RankFailure.ofActor(
              member, thrown, Instant.EPOCH, "", 0)); // the control plane adds the rest
    }
    return WorldProblems.of(new WorldCause.JobFailed(failure.getMessage()));
  }

  private Behavior<Command> onPostStop() {
    result.completeExceptionally(
        new MeshException(members + ": the ActorSystem of the job's caller was terminated"));
    return Behaviors.same();
  }
}
