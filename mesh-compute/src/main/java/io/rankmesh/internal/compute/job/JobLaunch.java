package io.rankmesh.internal.compute.job;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.Done;
import io.rankmesh.Gathered;
import io.rankmesh.MeshException;
import io.rankmesh.OwnedActorMesh;
import io.rankmesh.Ownership;
import io.rankmesh.Reply;
import io.rankmesh.WorldSlice;
import io.rankmesh.internal.ask.ProcUnavailableException;
import io.rankmesh.internal.cache.CachedRank;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.client.Ranks;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.compute.collective.Location;
import io.rankmesh.internal.compute.collective.LocationTable;
import io.rankmesh.internal.compute.job.JobMember.Readiness;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.topology.RankSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the ranks for one attempt of a {@link Job}. Waits until all ranks are running, spawns a
 * {@link JobMember} on each, and collects their addresses. A member answers only when the function
 * of the previous attempt has ended on its rank.
 */
final class JobLaunch {
  private static final Logger LOG = LoggerFactory.getLogger(Job.class);

  /**
   * The supervision policy for the {@link JobMember}s, which only logs their failures. {@link Job}
   * detects failures itself, from its requests and the {@link CachedWorld}.
   */
  private static final Ownership OWNERSHIP =
      Ownership.continueOnFailure().withFailureListener(failure -> LOG.debug("{}", failure));

  sealed interface Result {}

  /**
   * The launch has succeeded: a {@link JobMember} on each rank is waiting for {@link
   * JobMember.Run}.
   *
   * @param world the state of the world just after they were spawned
   */
  record Ready(OwnedActorMesh<JobMember.Command> members, CachedWorld world, LocationTable table)
      implements Result {}

  /**
   * The launch has failed and its members are being stopped. {@link FailedStarts} decides whether
   * to try again.
   */
  record Failed(String cause, boolean isUnavailable) implements Result {}

  private final WorldSlice ranks;
  private final WorldClient world;
  private final CompletableFuture<Done> running;
  private final CompletableFuture<Result> result;
  private volatile boolean isCancelled;

  JobLaunch(WorldSlice ranks, JobMember.Params params) {
    this.ranks = ranks;
    this.world = ranks.unwrap(WorldClient.class);
    CachedWorld copy = world.watch().state();
    boolean areAllAlive =
        copy.end().isEmpty()
            && !copy.summary().isStopping()
            && ownRanks(copy).allMatch(CachedRank::isHealthy);
    this.running = areAllAlive ? completedFuture(Done.getInstance()) : ranks.whenRunning();
    this.result = running.thenCompose(done -> spawn(params));
  }

  /**
   * Returns the result of the launch. The future fails if the job can't continue, such as when a
   * lost rank won't be restarted.
   */
  CompletableFuture<Result> result() {
    return result;
  }

  /**
   * Cancels the launch: stops waiting for the ranks to run, and stops any {@link JobMember}s that
   * the launch still produces.
   */
  void cancel() {
    isCancelled = true;
    running.cancel(false);
    result.thenAccept(late -> {
      if (late instanceof Ready ready) {
        ready.members().stop();
      }
    });
  }

  private Stream<CachedRank> ownRanks(CachedWorld copy) {
    return ranks.slice().baseRanks().mapToObj(copy::rank);
  }

  private CompletableFuture<Result> spawn(JobMember.Params params) {
    String name = "job-" + UUID.randomUUID().toString().substring(0, 8);
    return ranks
        .spawn(name, JobMember.TYPE, params, OWNERSHIP)
        .handle((members, failure) ->
            failure == null ? prepare(members) : completedFuture(unspawned(failure)))
        .thenCompose(next -> next);
  }

  private static Result unspawned(Throwable failure) {
    Throwable error = Throwables.unwrap(failure);
    return new Failed(
        Throwables.message(error), error.getCause() instanceof ProcUnavailableException);
  }

  /**
   * Asks the spawned members for their locations, and stops them unless all are ready. They open a
   * data port only if the job spans several nodes.
   */
  private CompletableFuture<Result> prepare(OwnedActorMesh<JobMember.Command> members) {
    CachedWorld copy = world.watch().state();
    boolean needsPort =
        ownRanks(copy).map(rank -> rank.proc().orElseThrow().node()).distinct().count() > 1;
    Duration patience = copy.summary().gracePeriod();
    return members
        .ask(Readiness.class, replyTo -> new JobMember.Prepare(needsPort, patience, replyTo))
        .withTimeout(Timeouts.limited(FailedStarts.patience(ranks)))
        .gather()
        .thenCompose(answers -> judge(members, copy, answers))
        .whenComplete((ready, failure) -> {
          if (failure != null || !(ready instanceof Ready)) {
            members.stop();
          }
        });
  }

  private CompletableFuture<Result> judge(
      OwnedActorMesh<JobMember.Command> members, CachedWorld copy, Gathered<Readiness> answers) {
    List<Location> locations = new ArrayList<>();
    List<Integer> busy = new ArrayList<>();
    for (int index = 0; index < members.size(); index++) {
      Reply<Readiness> reply = answers.replies().get(index);
      if (reply instanceof Reply.Failure<Readiness> failure) {
        return completedFuture(
            new Failed(failure.message(), ProcUnavailableException.explains(failure.cause())));
      }
      Readiness answer = ((Reply.Value<Readiness>) reply).value();
      if (answer instanceof Readiness.NoPort error) {
        return completedFuture(new Failed(error.why(), false));
      } else if (answer instanceof Readiness.Ready ready) {
        locations.add(ready.location());
      } else {
        busy.add(ranks.slice().baseRank(index));
      }
    }
    return busy.isEmpty()
        ? completedFuture(new Ready(members, copy, LocationTable.of(locations)))
        : restart(busy, copy);
  }

  /**
   * Restarts the ranks that still run the previous attempt's function, or throws if they run in a
   * host's JVM. Only the exit of its JVM ends a function that ignores interrupts.
   */
  private CompletableFuture<Result> restart(List<Integer> busy, CachedWorld copy) {
    String problem =
        "%s[%s] is still running the function of the previous attempt, %d s after its interrupt"
            .formatted(ranks.id(), RankSet.of(busy), copy.summary().gracePeriod().toSeconds());
    boolean haveOwnJvms =
        busy.stream()
            .map(rank -> copy.rank(rank).proc())
            .flatMap(Optional::stream)
            .allMatch(proc -> proc.address().hasOwnNode());
    if (!haveOwnJvms || isCancelled) {
      throw new MeshException(
          problem
              + ", and the mesh can't restart the JVM of a host. Give the world JVMs of its own"
              + " with withSharedJvms() or withJvmProcs(), or more time with withGracePeriod()");
    }
    LOG.warn("{}, so its JVM is restarted", problem);
    return world.restart(new Ranks(busy)).thenApply(restarted -> new Failed(problem, true));
  }
}
