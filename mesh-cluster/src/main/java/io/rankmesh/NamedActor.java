package io.rankmesh;

import io.rankmesh.actor.FailureKind;
import io.rankmesh.admin.ActorInfo;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.PendingRanks;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.internal.ask.ActorCalls;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.Ranks;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.client.WorldLookup;
import io.rankmesh.internal.diagnosis.Inspector;
import io.rankmesh.protocol.proc.GspawnResult;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * A handle to an actor on ranks of a world, identified by name only. The actor need not be running.
 *
 * <p>Intended for tools that do not know the message and parameter types of the actor. Applications
 * use {@link World#spawn} and {@link ActorMesh}.
 */
public final class NamedActor {
  private final ControlPlaneClient client;
  private final WorldSnapshot snapshot;
  private final Ranks ranks;
  private final String name;
  private final WorldClient world;

  NamedActor(ControlPlaneClient client, WorldSnapshot snapshot, Ranks ranks, String name) {
    this.client = client;
    this.snapshot = snapshot;
    this.ranks = ranks;
    this.name = name;
    this.world = new WorldClient(client, snapshot);
  }

  /**
   * Starts the actor on its ranks and completes when all are running. If a rank fails, the actors
   * that this call has already started are stopped.
   *
   * @param type name under which the actor type is registered with the procs
   * @param params parameters of the type as JSON; {@code {}} for none
   * @return the started actors; fails with {@link MeshException} if a rank fails. The message lists
   *     the failed ranks and the reasons.
   */
  public CompletableFuture<List<ActorId>> spawn(String type, String params) {
    return runningProcs()
        .thenCompose(
            procs ->
                new ActorCalls(world, name, Optional.of(UUID.randomUUID().toString()))
                    .spawn(
                        ActorCalls.agents(world, ranksOf(procs)),
                        Slice.all(world.shape()),
                        type,
                        world.controlPlaneClient().codec().encodeJson(params),
                        Optional.empty()))
        .thenApply(started -> started.stream().map(GspawnResult.Success::actorId).toList());
  }

  /**
   * Stops the actor on its ranks.
   *
   * @param timeout grace period, at most 10 days; actors that take longer are interrupted
   * @return the result for each proc, in rank order; fails with {@link MeshException} if a proc is
   *     not running
   */
  public CompletableFuture<SortedMap<ProcId, Reply<StopReport.Outcome>>> stop(Duration timeout) {
    return runningProcs()
        .thenCompose(
            procs ->
                actorCalls()
                    .stop(ranksOf(procs), timeout)
                    .thenApply(stopped -> byProc(procs, stopped)));
  }

  /**
   * Returns the status of the actor for each proc, in rank order. If a status is not available, the
   * failure contains the reason. Consecutive ranks that have not joined are reported as one
   * failure, at the first of them.
   */
  public CompletableFuture<SortedMap<ProcId, Reply<ActorInfo>>> status() {
    return new Inspector(client)
        .actors(ranks.joined(snapshot), name)
        .thenApply(
            status -> {
              for (PendingRanks pending : ranks.pending(snapshot)) {
                status.put(
                    pending.first(),
                    new Reply.Failure<>(FailureKind.PROC_LOST, pending.toString()));
              }
              return status;
            });
  }

  private static SortedMap<ProcId, Reply<StopReport.Outcome>> byProc(
      List<ProcId> procs, Gathered<StopReport.Outcome> stopped) {
    SortedMap<ProcId, Reply<StopReport.Outcome>> results = new TreeMap<>();
    for (int i = 0; i < procs.size(); i++) {
      results.put(procs.get(i), stopped.replies().get(i));
    }
    return results;
  }

  private static IntStream ranksOf(List<ProcId> procs) {
    return procs.stream().mapToInt(proc -> proc.rank().value());
  }

  /**
   * Returns the procs of the selected ranks, in rank order. Fails if one of them is not running.
   */
  private CompletableFuture<List<ProcId>> runningProcs() {
    try {
      WorldLookup.requireRunning(snapshot, ranks);
    } catch (MeshException e) {
      return CompletableFuture.failedFuture(e);
    }
    return CompletableFuture.completedFuture(
        ranks.joined(snapshot).stream().map(ProcInfo::proc).toList());
  }

  private ActorCalls actorCalls() {
    return new ActorCalls(world, name);
  }
}
