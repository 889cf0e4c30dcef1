package io.rankmesh.internal.compute.job;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import io.rankmesh.MeshException;
import io.rankmesh.Ownership;
import io.rankmesh.Reply;
import io.rankmesh.WorldSlice;
import io.rankmesh.internal.compute.collective.Fault;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * Spawns the members of a job, and then its {@link Job}. A spawn fails if a rank is missing, so the
 * job waits for ranks that are being restarted, and tries again.
 */
public final class JobLaunch {
  /** So high that the world's own restart limit decides. */
  private static final Ownership RESTARTING =
      Ownership.restartOnFailure(100, Duration.ofMinutes(5));

  private static final int MAX_RETRIES = 3;

  /** Gives the control plane time to learn of the loss that has failed a spawn. */
  private static final Executor LATER = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

  private final WorldSlice ranks;
  private final JobMember.Params params;
  private final boolean recovers;
  private final CompletableFuture<List<byte[]>> results = new CompletableFuture<>();

  private JobLaunch(WorldSlice ranks, JobMember.Params params) {
    this.ranks = ranks;
    this.params = params;
    this.recovers = params.checkpoints().isPresent();
  }

  /** Returns the serialized result of each rank. Cancelling the future stops the job. */
  public static CompletableFuture<List<byte[]>> start(WorldSlice ranks, JobMember.Params params) {
    JobLaunch launch = new JobLaunch(ranks, params);
    launch.spawn(MAX_RETRIES);
    return launch.results;
  }

  private void spawn(int retries) {
    String name = "job-" + UUID.randomUUID().toString().substring(0, 8);
    ActorRef<Job.Command> job;
    try {
      job =
          ranks
              .system()
              .systemActorOf(
                  Job.create(ranks, params.checkpoints(), results), "mesh-" + name, Props.empty());
    } catch (IllegalStateException terminating) {
      results.completeExceptionally(
          new MeshException(ranks + ": the ActorSystem of the job's caller was terminated"));
      return;
    }
    Ownership ownership =
        (recovers ? RESTARTING : Ownership.continueOnFailure())
            .withFailureListener(failure -> job.tell(new Job.MemberLost(failure)))
            .withReplacementListener(replacement -> job.tell(new Job.MemberRestarted(replacement)));
    ranks
        .spawn(name, JobMember.TYPE, params, ownership)
        .whenComplete(
            (members, failure) -> {
              job.tell(new Job.Spawned(Optional.ofNullable(members)));
              if (failure != null) {
                onFailure(name, failure, retries);
              }
            });
  }

  private void onFailure(String name, Throwable failure, int retries) {
    if (!(failure.getCause() instanceof MeshException)) {
      results.completeExceptionally(failure);
      return;
    }
    isAnyStoppedOnRequest(name)
        .thenAccept(
            isPlanned -> {
              if (isPlanned || (retries > 0 && ranks.restartsLostRanks())) {
                LATER.execute(() -> spawnWhenRunning(isPlanned ? retries : retries - 1));
              } else {
                results.completeExceptionally(failure);
              }
            });
  }

  /** A request to the missing members shows why they are missing. */
  private CompletableFuture<Boolean> isAnyStoppedOnRequest(String name) {
    Fault none = Fault.of(ranks.id().proc(0), "has not started");
    return ranks
        .actors(name, JobMember.Command.class)
        .ask(JobMember.Acknowledged.class, replyTo -> new JobMember.Abort(0, none, replyTo))
        .gather()
        .handle(
            (gathered, unsent) ->
                unsent == null
                    && gathered.replies().values().stream()
                        .anyMatch(JobLaunch::isStoppedOnRequest));
  }

  private static boolean isStoppedOnRequest(Reply<?> reply) {
    return reply instanceof Reply.Failure<?> failure && failure.cause().isPlanned();
  }

  private void spawnWhenRunning(int retries) {
    CompletableFuture<Done> running = ranks.whenRunning();
    results.whenComplete((values, failure) -> running.cancel(false));
    running.whenComplete(
        (done, failure) -> {
          if (failure == null) {
            spawn(retries);
          } else {
            results.completeExceptionally(failure);
          }
        });
  }
}
