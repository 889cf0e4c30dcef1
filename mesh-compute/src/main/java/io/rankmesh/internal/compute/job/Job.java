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
import io.rankmesh.MeshException;
import io.rankmesh.OwnedActorMesh;
import io.rankmesh.Reply;
import io.rankmesh.WorldSlice;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.admin.RankFailure;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.admin.WorldProblems;
import io.rankmesh.admin.WorldProblems.WorldCause;
import io.rankmesh.compute.RankException;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.cache.TerminationCause;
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
import io.rankmesh.internal.error.ErrorText;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * The actor that runs a job from its caller's node. For each attempt, it spawns the {@link
 * JobMember}s through a {@link JobLaunch}, starts them, and collects their outcomes. {@link
 * JobState} decides whether the job succeeds, fails or tries again.
 */
public final class Job {
  /** The timeout of a request for the status or the abort of a {@link JobMember}. */
  private static final Duration ASK_TIMEOUT = Duration.ofMinutes(10);

  /**
   * How long the job waits for all members to answer an abort, and for the control plane to confirm
   * a suspected loss. After this time, it retries or fails as soon as either has happened.
   */
  private static final Duration DIAGNOSIS_TIMEOUT = JobMember.INTERRUPT_AFTER.multipliedBy(2);

  private static final Duration LONG_WAIT = Duration.ofSeconds(30);

  private static final String STUCK =
      "%d attempts in a row have ended without a new checkpoint; remove the cause, or checkpoint more often"
          .formatted(JobState.MAX_ATTEMPTS_WITHOUT_CHECKPOINT);

  private sealed interface Command extends DeadLetterSuppression {}

  private record Launch() implements Command {}

  private record Launched(JobLaunch.Result result) implements Command {}

  private record Changed(WorldDiff diff) implements Command {}

  private record Replied(int attempt, int index, Reply<Outcome> reply) implements Command {}

  private record Checkpointed(int attempt, Reply<AtCheckpoint> reply) implements Command {}

  private record AbortAnswered(int attempt, int index, Reply<Aborted> reply) implements Command {}

  private record DiagnosisTimedOut(int attempt) implements Command {}

  private record Poll(int attempt) implements Command {}

  private record Polled(int attempt, long sentNanos, Gathered<Status> answers) implements Command {}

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
  private final Optional<HangDetector> hangs;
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
    this.hangs = checkpointTimeout.map(timeout -> new HangDetector(ranks.id(), timeout));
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
        Behaviors.setup(
            context ->
                Timers.withTimers(
                    timers ->
                        new Job(context, timers, ranks, spec, checkpointTimeout, result).start()));
    try {
      ranks.system().systemActorOf(job, "mesh-job-" + UUID.randomUUID(), MeshProps.DEFAULT);
    } catch (IllegalStateException terminating) {
      result.completeExceptionally(terminated(ranks));
    }
    return result;
  }

  private static MeshException terminated(WorldSlice ranks) {
    return new MeshException(ranks + ": the ActorSystem of the job's caller was terminated");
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
        .onMessage(Poll.class, due -> poll(due.attempt()))
        .onMessage(Polled.class, this::onPolled)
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
    step.whenComplete(
        (value, failure) -> {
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
      hangs.ifPresent(HangDetector::reset);
      schedulePoll();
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
    members.ifPresent(
        all ->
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
      }
      state.onCheckpoint(at.value().number());
      hangs.ifPresent(HangDetector::reset);
    }
    awaitCheckpoint();
    return Behaviors.same();
  }

  private void schedulePoll() {
    hangs.ifPresent(
        detector ->
            timers.startSingleTimer(Poll.class, new Poll(state.attempt()), detector.interval()));
  }

  private Behavior<Command> poll(int attempt) {
    if (state.isRunning(attempt) && members.isPresent()) {
      boolean withStack = hangs.orElseThrow().isDue();
      long sentNanos = System.nanoTime();
      require(
          members
              .get()
              .ask(Status.class, replyTo -> new JobMember.GetStatus(withStack, replyTo))
              .withTimeout(ASK_TIMEOUT)
              .gather()
              .thenAccept(answers -> self.tell(new Polled(attempt, sentNanos, answers))));
    }
    return Behaviors.same();
  }

  /** Counts a poll only if all ranks have answered, and the control plane can reach them too. */
  private Behavior<Command> onPolled(Polled polled) {
    if (!state.isRunning(polled.attempt())) {
      return Behaviors.same();
    }
    CachedWorld copy = world.watch().state();
    Map<Integer, Status> statuses = new HashMap<>();
    for (int index = 0; index < ranks.slice().size(); index++) {
      int rank = ranks.slice().baseRank(index);
      if (polled.answers().replies().get(index) instanceof Reply.Value<Status> answer
          && copy.rank(rank).isHealthy()) {
        statuses.put(rank, answer.value());
      }
    }
    if (statuses.size() == ranks.slice().size()) {
      Duration took = Duration.ofNanos(System.nanoTime() - polled.sentNanos());
      hangs.orElseThrow().onPolled(took, statuses).ifPresent(hang -> onHang(hang, copy));
    }
    schedulePoll();
    return advance();
  }

  /**
   * Has the hosts kill the ranks that hold up the job, which then recovers as from a crash. If the
   * world would not restart them, only the job fails.
   */
  private void onHang(HangDetector.Hang hang, CachedWorld copy) {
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
    members.ifPresent(
        all ->
            require(
                all
                    .ask(Aborted.class, replyTo -> new JobMember.Abort(cause, replyTo))
                    .withTimeout(ASK_TIMEOUT)
                    .stream(
                        (index, reply) -> self.tell(new AbortAnswered(attempt, index, reply)))));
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
          return fail(Optional.of(STUCK).filter(stuck -> state.isStuck()));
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
    String text =
        "%s\nThe job will resume from its last checkpoint in %s"
            .formatted(describeCause(), spec.checkpoints().orElseThrow().path());
    if (state.isPlanned()) {
      context.getLog().info("{}", text);
    } else {
      context.getLog().warn("{}", text);
    }
  }

  /**
   * Describes why the attempt has failed. Appends the first exception of a different class that a
   * rank has thrown, because that may be the root cause.
   */
  private String describeCause() {
    Fault cause = state.cause().orElseThrow();
    return cause.text()
        + state.otherExceptions().stream()
            .filter(other -> !other.exceptionClass().equals(cause.exceptionClass()))
            .flatMap(other -> other.text().lines())
            .findFirst()
            .map("\nBesides, "::concat)
            .orElse("");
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
    RuntimeException failure = failure(obstacle);
    if (!result.isDone()) {
      world.reportResult(problems(failure));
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

  /**
   * Returns the exception with which the job's future fails. While the world is stopping, it names
   * a missing rank as the cause only if the control plane has reported a lost rank.
   */
  private RuntimeException failure(Optional<String> obstacle) {
    Optional<String> end = endOfWorld();
    Optional<Fault> cause =
        state.cause().filter(fault -> end.isEmpty() || !fault.isLoss() || state.hasLostRank());
    if (cause.isEmpty()) {
      String why = end.or(() -> obstacle).orElseThrow();
      return new MeshException(ranks + ": the job can't continue: " + why);
    }
    boolean wouldResume = spec.checkpoints().isPresent() && cause.get().isLoss();
    Optional<String> why = obstacle.or(() -> end).filter(any -> wouldResume);
    RankException failure =
        cause
            .get()
            .toDriverException(
                describeCause() + why.map("\nThe job can't continue: "::concat).orElse(""));
    state.otherExceptions().forEach(other -> failure.addSuppressed(other.toException()));
    return failure;
  }

  private Optional<String> endOfWorld() {
    CachedWorld copy = world.watch().state();
    String problems = ErrorText.indented(copy.summary().causes().lines());
    return copy.end()
        .map(TerminationCause::how)
        .or(
            () ->
                Optional.of("is being stopped" + problems)
                    .filter(is -> copy.summary().isStopping()))
        .map(how -> "world " + ranks.id() + " " + how);
  }

  private WorldProblems problems(RuntimeException failure) {
    if (failure instanceof RankException rank && rank.getCause() != null) {
      ActorId member = ranks.id().proc(rank.rank()).actor(lastName, 0);
      StackTrace thrown = StackTrace.of(rank.getCause());
      return WorldProblems.of(
          RankFailure.ofActor(
              member, thrown, Instant.EPOCH, "", 0)); // the control plane adds time, node and pid
    }
    return WorldProblems.of(new WorldCause.JobFailed(Throwables.message(failure)));
  }

  private Behavior<Command> onPostStop() {
    result.completeExceptionally(terminated(ranks));
    return Behaviors.same();
  }
}
