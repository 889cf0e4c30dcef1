package io.rankmesh.internal.compute.job;

import akka.actor.Cancellable;
import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.ActorMesh;
import io.rankmesh.Gathered;
import io.rankmesh.OwnedActorMesh;
import io.rankmesh.Reply;
import io.rankmesh.WorldSlice;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.WorldDiff;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.client.WorldWatch;
import io.rankmesh.internal.compute.closure.SessionRenewer;
import io.rankmesh.internal.compute.collective.Fault;
import io.rankmesh.internal.compute.collective.LocationTable;
import io.rankmesh.internal.compute.job.JobMember.Aborted;
import io.rankmesh.internal.compute.job.JobMember.AtCheckpoint;
import io.rankmesh.internal.compute.job.JobMember.Outcome;
import io.rankmesh.internal.compute.job.JobMember.Status;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.concurrent.Lifetime;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * The actor that runs a job from its caller's node. For each attempt, it spawns the {@link
 * JobMember}s through a {@link JobLaunch}, starts them, and collects their outcomes. {@link
 * JobState} decides whether the job succeeds, fails or tries again.
 */
public final class Job {
  /** The timeout of a request for the abort of a {@link JobMember}. */
  private static final Duration ASK_TIMEOUT = Duration.ofMinutes(10);

  /**
   * How long the job waits for all members to answer an abort, and for the control plane to confirm
   * a suspected loss. After this time, it retries or fails as soon as either has happened.
   */
  private static final Duration DIAGNOSIS_TIMEOUT = JobMember.INTERRUPT_AFTER.multipliedBy(2);

  /**
   * How long the job waits for hosts and ranks to answer once its checkpoint timeout has passed, as
   * a multiple of {@code mesh.client.inspect-timeout}. The wait is long because a rank that does
   * not answer is killed.
   */
  private static final int PATIENCE = 5;

  private static final Duration LONG_WAIT = Duration.ofSeconds(30);

  private sealed interface Command extends DeadLetterSuppression {}

  private record Launch() implements Command {}

  private record Launched(JobLaunch.Result result) implements Command {}

  private record Changed(WorldDiff diff) implements Command {}

  private record Replied(int attempt, int index, Reply<Outcome> reply) implements Command {}

  private record Checkpointed(int attempt, Reply<AtCheckpoint> reply) implements Command {}

  private record AbortAnswered(int attempt, int index, Reply<Aborted> reply) implements Command {}

  private record DiagnosisTimedOut(int attempt) implements Command {}

  private record TimedOut(Instant deadline) implements Command {}

  /**
   * The status of each rank, requested when the checkpoint timeout passed at {@code deadline}.
   * {@code answers} is empty if a host has not answered.
   */
  private record Examined(Instant deadline, Optional<Gathered<Status>> answers)
      implements Command {}

  private record CannotContinue(String why) implements Command {}

  private record Stopped() implements Command {}

  private final ActorContext<Command> context;
  private final ActorRef<Command> self;
  private final Timers<Command> timers;
  private final WorldSlice ranks;
  private final WorldClient world;
  private final WorldWatch.Listener listener;
  private final JobMember.Spec spec;
  private final JobState state;
  private final FailedStarts failedStarts;
  private final JobErrors errors;
  private final Optional<CheckpointTimer> checkpointTimer;
  private final CompletableFuture<List<byte[]>> result;
  private Optional<JobLaunch> launch = Optional.empty(); // the launch in progress
  private volatile Optional<OwnedActorMesh<JobMember.Command>> members = Optional.empty();
  private LocationTable table = LocationTable.of(List.of());
  private String lastName = "job"; // the actor name of the latest attempt's members
  private int loggedAttempt;
  private boolean hasWarned;

  private Job(
      ActorContext<Command> context,
      Timers<Command> timers,
      WorldSlice ranks,
      JobMember.Spec spec,
      Optional<Duration> checkpointTimeout,
      CompletableFuture<List<byte[]>> result) {
    context.setLoggerName(Job.class);
    this.context = context;
    this.self = context.getSelf();
    this.timers = timers;
    this.ranks = ranks;
    this.world = ranks.unwrap(WorldClient.class);
    this.listener = diff -> self.tell(new Changed(diff));
    this.spec = spec;
    List<ProcId> procs = ranks.slice().baseRanks().mapToObj(ranks.id()::proc).toList();
    this.state = new JobState(procs, spec.checkpoints().isPresent());
    this.failedStarts = new FailedStarts(FailedStarts.patience(ranks));
    this.errors = new JobErrors(ranks, spec, state);
    this.checkpointTimer =
        checkpointTimeout
            .filter(timeout -> !world.settings().debugging().isEnabled())
            .map(timeout -> new CheckpointTimer(Timeouts.limited(timeout)));
    this.result = result;
  }

  /**
   * Starts a job, and returns the serialized result of each rank. Cancelling the future stops the
   * job.
   */
  public static CompletableFuture<List<byte[]>> start(
      WorldSlice ranks, JobMember.Spec spec, Optional<Duration> checkpointTimeout) {
    CompletableFuture<List<byte[]>> result = new CompletableFuture<>();
    Behavior<Command> job =
        Behaviors.setup(context ->
            Timers.withTimers(timers ->
                new Job(context, timers, ranks, spec, checkpointTimeout, result).start()));
    try {
      ranks.system().systemActorOf(job, "mesh-job-" + UUID.randomUUID(), MeshProps.DEFAULT);
    } catch (IllegalStateException terminating) {
      result.completeExceptionally(Lifetime.get(ranks.system()).failure());
    }
    return result;
  }

  private Behavior<Command> start() {
    world.watch().add(listener);
    Cancellable atExit = SessionRenewer.atExit(context.getSystem(), this::stopAtExit);
    Futures.always(
        result,
        () -> {
          atExit.cancel();
          world.watch().remove(listener);
          self.tell(new CannotContinue("it was cancelled"));
        });
    launch();
    return Behaviors.receive(Command.class)
        .onMessage(Launch.class, due -> launch())
        .onMessage(Launched.class, launched -> onLaunched(launched.result()))
        .onMessage(Changed.class, changed -> onChanged(changed.diff()))
        .onMessage(Replied.class, this::onReplied)
        .onMessage(Checkpointed.class, this::onCheckpointed)
        .onMessage(TimedOut.class, expired -> examine(expired.deadline()))
        .onMessage(Examined.class, this::onExamined)
        .onMessage(AbortAnswered.class, this::onAbortAnswered)
        .onMessage(DiagnosisTimedOut.class, this::onDiagnosisTimedOut)
        .onMessage(CannotContinue.class, cannot -> fail(Optional.of(cannot.why())))
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  /**
   * Stops the members and fails the job, because the driver is shutting down. May run outside the
   * actor.
   */
  private CompletableFuture<?> stopAtExit() {
    CompletableFuture<?> stopped = stopMembers();
    onPostStop();
    return stopped;
  }

  private CompletableFuture<?> stopMembers() {
    Optional<OwnedActorMesh<JobMember.Command>> last = members;
    members = Optional.empty();
    return last.isPresent() ? last.get().stop() : CompletableFuture.completedFuture(null);
  }

  /** Fails the job if {@code step} fails, as it does when the ActorSystem terminates. */
  private void require(CompletableFuture<?> step) {
    step.whenComplete((value, failure) -> {
      if (failure != null) {
        self.tell(new CannotContinue(Throwables.message(failure)));
      }
    });
  }

  private Behavior<Command> launch() {
    var params = new JobMember.Params(spec, state.attempt() + 1, state.checkpoint());
    launch = Optional.of(new JobLaunch(ranks, params));
    require(launch.get().result().thenApply(Launched::new).thenAccept(self::tell));
    return Behaviors.same();
  }

  private Behavior<Command> onLaunched(JobLaunch.Result launched) {
    launch = Optional.empty();
    if (launched instanceof JobLaunch.Failed failed) {
      return onLaunchFailed(failed);
    }
    JobLaunch.Ready ready = (JobLaunch.Ready) launched;
    members = Optional.of(ready.members());
    lastName = ready.members().name();
    table = ready.table();
    failedStarts.reset();
    hasWarned = false;
    logRecovery();
    state.begin(ready.world());
    state.observe(world.watch().state(), RankSet.of(ranks.slice().baseRanks()));
    if (!result.isDone()) {
      run(ready.members(), 0);
      spec.checkpoints().ifPresent(directory -> awaitCheckpoint());
      restartTimer();
    }
    return advance();
  }

  private Behavior<Command> onLaunchFailed(JobLaunch.Failed failed) {
    failedStarts.add(failed.cause(), failed.isUnavailable(), AwakeClock.nanos());
    if (failedStarts.isHopeless()) {
      return fail(Optional.of(failedStarts.cause()));
    }
    if (!hasWarned && failedStarts.duration().compareTo(LONG_WAIT) >= 0) {
      hasWarned = true;
      context.getLog().warn("{}: the job is still trying to start: {}", ranks, failed.cause());
    }
    timers.startSingleTimer(new Launch(), failedStarts.backoff());
    return Behaviors.same();
  }

  private Behavior<Command> onChanged(WorldDiff diff) {
    if (!diff.ends().isEmpty()) {
      failedStarts.reset();
    }
    state.observe(diff.after(), diff.ranks());
    checkpointTimer
        .filter(timer -> timer.setPaused(world.isSilent(ranks.slice()), AwakeClock.instant()))
        .ifPresent(this::schedule);
    return advance();
  }

  /**
   * Sends {@link JobMember.Run} to some members, which start the function unless they have done so,
   * and reply with its outcome.
   *
   * @param firstIndex the index in the job of the first of these members, which must be consecutive
   */
  private void run(ActorMesh<JobMember.Command> some, int firstIndex) {
    int attempt = state.attempt();
    require(
        some
            .ask(Outcome.class, replyTo -> new JobMember.Run(table, replyTo))
            .withTimeout(world.settings().pollTimeout())
            .stream((index, reply) -> self.tell(new Replied(attempt, firstIndex + index, reply))));
  }

  private Behavior<Command> onReplied(Replied replied) {
    int attempt = replied.attempt();
    int index = replied.index();
    if (!state.awaits(attempt, index)) {
      return Behaviors.same();
    }
    if (replied.reply() instanceof Reply.Value<Outcome> value) {
      onOutcome(index, value.value());
    } else if (replied.reply() instanceof Reply.Failure<?> failure && !isExpired(failure)) {
      state.onNoAnswer(index, failure);
    } else {
      members.ifPresent(all -> run(all.at(index), index));
    }
    return advance();
  }

  private void onOutcome(int index, Outcome outcome) {
    if (!outcome.isOffered()) {
      state.onOutcome(index, outcome);
      return;
    }
    int attempt = state.attempt();
    outcome
        .fetch(context.getSystem(), ranks.id().proc(ranks.slice().baseRank(index)))
        .thenAccept(fetched -> self.tell(new Replied(attempt, index, new Reply.Value<>(fetched))));
  }

  private static boolean isExpired(Reply.Failure<?> failure) {
    return failure.cause() instanceof FailureCause.NoReply;
  }

  private void awaitCheckpoint() {
    int attempt = state.attempt();
    Optional<Long> known = state.checkpoint();
    members.ifPresent(all ->
        all
            .at(0)
            .ask(AtCheckpoint.class, replyTo -> new JobMember.AwaitCheckpoint(known, replyTo))
            .withTimeout(world.settings().pollTimeout())
            .stream((index, reply) -> self.tell(new Checkpointed(attempt, reply))));
  }

  private Behavior<Command> onCheckpointed(Checkpointed reported) {
    if (!state.awaits(reported.attempt(), 0)) {
      return Behaviors.same();
    }
    if (reported.reply() instanceof Reply.Failure<?> failure && !isExpired(failure)) {
      state.onNoAnswer(0, failure);
      return advance();
    }
    if (reported.reply() instanceof Reply.Value<AtCheckpoint> at) {
      if (state.checkpoint().isEmpty() && at.value().number() > 0) {
        spec.checkpoints().orElseThrow().logResumption("checkpoint " + at.value().number());
      } else if (state.checkpoint().isEmpty()) {
        spec.checkpoints().orElseThrow().logFreshStart();
      }
      state.onCheckpoint(at.value().number());
      restartTimer();
    }
    awaitCheckpoint();
    return Behaviors.same();
  }

  private void restartTimer() {
    checkpointTimer.ifPresent(timer -> {
      timer.restart(AwakeClock.instant());
      schedule(timer);
    });
  }

  private void schedule(CheckpointTimer timer) {
    Optional<Instant> deadline = timer.deadline();
    if (deadline.isPresent()) {
      Duration left = Duration.between(AwakeClock.instant(), deadline.get());
      timers.startSingleTimer(TimedOut.class, new TimedOut(deadline.get()), left);
    }
  }

  /**
   * Returns whether the attempt is still running and its checkpoint timer still has this deadline.
   * A new checkpoint or a pause of the timer changes the deadline.
   */
  private boolean isCurrent(Instant deadline) {
    return state.isRunning(state.attempt())
        && checkpointTimer.flatMap(CheckpointTimer::deadline).equals(Optional.of(deadline));
  }

  /**
   * Asks the ranks what they are doing after the checkpoint timeout has passed, to find those that
   * hang. Pings their hosts first, because the failure detector needs some seconds to report a
   * silent host.
   */
  private Behavior<Command> examine(Instant deadline) {
    if (isCurrent(deadline) && members.isPresent()) {
      Duration patience = world.settings().inspectTimeout().multipliedBy(PATIENCE);
      var ask = members.get().ask(Status.class, JobMember.GetStatus::new).withTimeout(patience);
      Futures.attempt(world.pingHosts(ranks.slice(), patience).thenCompose(done -> ask.gather()))
          .thenAccept(answers -> self.tell(new Examined(deadline, answers)));
    }
    return Behaviors.same();
  }

  private Behavior<Command> onExamined(Examined examined) {
    if (isCurrent(examined.deadline())) {
      Duration timeout = checkpointTimer.orElseThrow().timeout();
      examined
          .answers()
          .flatMap(answers -> Hang.diagnose(ranks.id(), timeout, statuses(answers)))
          .ifPresent(this::onHang);
      restartTimer();
    }
    return advance();
  }

  private Map<Integer, Status> statuses(Gathered<Status> answers) {
    Map<Integer, Status> byRank = new TreeMap<>();
    for (int index = 0; index < ranks.slice().size(); index++) {
      Status missing = state.awaits(state.attempt(), index) ? Status.SILENT : Status.ENDED;
      byRank.put(
          ranks.slice().baseRank(index),
          answers.replies().get(index) instanceof Reply.Value<Status> own ? own.value() : missing);
    }
    return byRank;
  }

  /**
   * Has the hosts kill the ranks that hold up the job, which then recovers as from a crash. If the
   * world would not restart them, only the job fails.
   */
  private void onHang(Hang hang) {
    CachedWorld copy = world.watch().state();
    boolean recovers = ranks.restartsLostRanks();
    boolean kills = recovers && !hang.culprits().isEmpty();
    String action = kills ? "; killing " + ranks.id() + "[" + hang.culprits() + "]" : "";
    context.getLog().warn("{}{}\n{}", hang.summary(), action, hang.stacks());
    String remedy =
        recovers
            ? ""
            : "; create the world withRespawn() to resume after a hang, or allow more time";
    state.onHang(
        new Fault(hang.firstRank(), recovers, hang.summary() + remedy, Optional.empty()), kills);
    if (kills) {
      hang.culprits().stream()
          .forEach(rank -> world.killHung(copy.rank(rank).proc().orElseThrow()));
    }
  }

  private void abort() {
    int attempt = state.attempt();
    Fault cause = state.cause().orElseThrow();
    members.ifPresent(all ->
        require(
            all
                .ask(Aborted.class, replyTo -> new JobMember.Abort(cause, replyTo))
                .withTimeout(ASK_TIMEOUT)
                .stream((index, reply) -> self.tell(new AbortAnswered(attempt, index, reply)))));
    timers.startSingleTimer(new DiagnosisTimedOut(attempt), DIAGNOSIS_TIMEOUT);
  }

  private Behavior<Command> onAbortAnswered(AbortAnswered answer) {
    state.onAborted(answer.attempt(), answer.index(), answer.reply());
    return advance();
  }

  private Behavior<Command> onDiagnosisTimedOut(DiagnosisTimedOut expired) {
    state.onDiagnosisTimedOut(expired.attempt());
    return advance();
  }

  private Behavior<Command> advance() {
    while (state.advance()) {
      switch (state.phase()) {
        case ABORTING -> abort();
        case STARTING -> {
          stopMembers();
          launch();
        }
        case SUCCEEDED -> {
          return succeed();
        }
        default -> {
          return fail(Optional.of(JobErrors.STUCK).filter(stuck -> state.isStuck()));
        }
      }
    }
    boolean willReturn = state.isPlanned() || (state.hasLostRank() && ranks.restartsLostRanks());
    if (state.phase() == JobState.Phase.STARTING && willReturn) {
      logRecovery();
    }
    return Behaviors.same();
  }

  /** Logs once why an attempt has ended. */
  private void logRecovery() {
    if (loggedAttempt == state.attempt()) {
      return;
    }
    loggedAttempt = state.attempt();
    if (state.isPlanned()) {
      context.getLog().info("{}", errors.describeRecovery());
    } else {
      context.getLog().warn("{}", errors.describeRecovery());
    }
  }

  /**
   * Stops the {@link JobMember}s, and only then completes the job's future. The caller can thus
   * stop the world as soon as it has the results.
   */
  private Behavior<Command> succeed() {
    world.reportResult(WorldProblems.none());
    return stop(() -> result.complete(state.results()));
  }

  /**
   * Fails the job's future and stops the {@link JobMember}s. Does not wait for them, because a
   * member may be unreachable.
   *
   * @param obstacle why the job can't start or resume
   */
  private Behavior<Command> fail(Optional<String> obstacle) {
    launch.ifPresent(JobLaunch::cancel);
    RuntimeException failure = errors.failure(world.watch().state(), obstacle);
    if (!result.isDone()) {
      world.reportResult(errors.problems(failure, lastName));
    }
    Behavior<Command> stopping = stop(() -> {});
    result.completeExceptionally(failure);
    return stopping;
  }

  private Behavior<Command> stop(Runnable atEnd) {
    Futures.always(stopMembers(), () -> self.tell(new Stopped()));
    return Behaviors.receive(Command.class)
        .onMessage(Stopped.class, stopped -> Behaviors.stopped())
        .onAnyMessage(late -> Behaviors.same())
        .onSignal(
            PostStop.class,
            signal -> {
              atEnd.run();
              return Behaviors.same();
            })
        .build();
  }

  private Behavior<Command> onPostStop() {
    result.completeExceptionally(Lifetime.get(ranks.system()).failure());
    return Behaviors.same();
  }
}
