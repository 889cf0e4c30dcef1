package io.rankmesh.internal.ask;

import io.rankmesh.Reply;
import io.rankmesh.actor.FailureKind;
import io.rankmesh.actor.Status;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.protocol.proc.IntrospectReply;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Determines why members failed, so that errors can state the root cause first. The control plane
 * knows how a proc exited; a proc's agent knows how an actor terminated. Queries only members whose
 * cause is unknown, and at most {@value #MAX_QUERIED} of them.
 */
record FailureDiagnosis(WorldClient world, Recipients recipients) {
  private static final int MAX_QUERIED = 1000;

  /** Returns more precise failures, by recipient position. Positions without one are omitted. */
  <R> CompletionStage<Map<Integer, Reply.Failure<R>>> of(
      SortedMap<Integer, Reply.Failure<R>> unexplained) {
    if (unexplained.isEmpty()) {
      return CompletableFuture.completedStage(Map.of());
    }
    int[] failed = unexplained.keySet().stream().mapToInt(i -> i).limit(MAX_QUERIED).toArray();
    return deadProcs()
        .thenCombine(
            queryAgents(failed), (dead, agents) -> explained(unexplained, failed, dead, agents));
  }

  private CompletionStage<Map<ProcId, ProcHealth>> deadProcs() {
    return world
        .controlPlaneClient()
        .snapshot(SnapshotFilter.world(world.ref()))
        .thenApply(FailureDiagnosis::dead)
        .exceptionally(unknown -> Map.of())
        .toCompletableFuture()
        .completeOnTimeout(
            Map.of(), world.settings().inspectTimeout().toMillis(), TimeUnit.MILLISECONDS);
  }

  private static Map<ProcId, ProcHealth> dead(SystemSnapshot snapshot) {
    Map<ProcId, ProcHealth> dead = new HashMap<>();
    snapshot.worlds().stream()
        .flatMap(world -> world.procs().stream())
        .filter(proc -> !(proc.health() instanceof ProcHealth.Alive))
        .forEach((ProcInfo proc) -> dead.put(proc.proc(), proc.health()));
    return dead;
  }

  /**
   * Queries the agents twice. An agent is notified of its child's termination no later than this
   * client, but the first query may be ahead of the notification in its mailbox. After the first
   * reply the agent has processed the notification.
   */
  private CompletionStage<Map<ActorId, Reply<IntrospectReply>>> queryAgents(int[] failed) {
    ActorCalls agents = new ActorCalls(world, recipients.group().actor());
    int[] ranks = IntStream.of(failed).map(i -> recipients.ranks()[i]).toArray();
    return agents
        .known(IntStream.of(ranks))
        .thenCompose(first -> agents.known(IntStream.of(ranks)));
  }

  private <R> Map<Integer, Reply.Failure<R>> explained(
      SortedMap<Integer, Reply.Failure<R>> unexplained,
      int[] failed,
      Map<ProcId, ProcHealth> dead,
      Map<ActorId, Reply<IntrospectReply>> agents) {
    Map<Integer, Reply.Failure<R>> explained = new HashMap<>();
    for (int position : failed) {
      ActorId member = recipients.group().member(recipients.ranks()[position]);
      Reply.Failure<R> failure = unexplained.get(position);
      ProcHealth health = dead.get(member.owner());
      if (health != null) {
        String effect = "\n  so " + failure.cause();
        String cause = "proc " + member.owner() + " " + health + effect;
        FailureKind kind =
            health instanceof ProcHealth.Unreachable ? failure.kind() : FailureKind.PROC_LOST;
        explained.put(position, new Reply.Failure<>(kind, failure.rank(), cause));
      } else {
        failureOf(member, agents.get(member))
            .map(cause -> new Reply.Failure<R>(FailureKind.ACTOR_TERMINATED, failure.rank(), cause))
            .ifPresent(precise -> explained.put(position, precise));
      }
    }
    return explained;
  }

  private static Optional<String> failureOf(ActorId member, Reply<IntrospectReply> fromAgent) {
    return fromAgent instanceof Reply.Value<IntrospectReply> value
            && value.value() instanceof IntrospectReply.ActorNode node
            && node.info().status() instanceof Status.Failed failed
        ? Optional.of(member + ": failed: " + failed.reason())
        : Optional.empty();
  }
}
