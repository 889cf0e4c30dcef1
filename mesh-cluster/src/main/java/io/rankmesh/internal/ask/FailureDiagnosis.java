package io.rankmesh.internal.ask;

import static java.util.Objects.requireNonNull;

import io.rankmesh.Reply;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.Status;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.cache.CachedWorld;
import io.rankmesh.internal.client.WorldClient;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceState;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
    return Background.completeOnTimeout(
        world.watch().sync().thenApply(FailureDiagnosis::dead).exceptionally(unknown -> Map.of()),
        Map.of(),
        world.settings().inspectTimeout());
  }

  private static Map<ProcId, ProcHealth> dead(CachedWorld world) {
    Map<ProcId, ProcHealth> dead = new HashMap<>();
    world
        .notAlive()
        .filter(rank -> rank.pending().isEmpty())
        .forEach(rank -> dead.put(rank.id(), rank.proc().orElseThrow().health()));
    return dead;
  }

  /**
   * Queries the agents twice. An agent is notified of its child's termination no later than this
   * client, but the first query may be ahead of the notification in its mailbox. After the first
   * reply the agent has processed the notification. An agent that has not replied is not asked
   * again.
   */
  private CompletionStage<Map<ActorId, Reply<ResourceState>>> queryAgents(int[] failed) {
    ActorCalls agents = new ActorCalls(world, recipients.group().actor());
    return agents
        .states(IntStream.of(failed).map(i -> recipients.ranks()[i]))
        .thenCompose(first -> agents.states(replied(first)));
  }

  private static IntStream replied(Map<ActorId, Reply<ResourceState>> states) {
    return states.keySet().stream()
        .filter(actor -> states.get(actor) instanceof Reply.Value)
        .mapToInt(actor -> actor.owner().rank().value());
  }

  private <R> Map<Integer, Reply.Failure<R>> explained(
      SortedMap<Integer, Reply.Failure<R>> unexplained,
      int[] failed,
      Map<ProcId, ProcHealth> dead,
      Map<ActorId, Reply<ResourceState>> agents) {
    Map<Integer, Reply.Failure<R>> explained = new HashMap<>();
    for (int position : failed) {
      ActorId member = recipients.group().member(recipients.ranks()[position]);
      Reply.Failure<R> failure = requireNonNull(unexplained.get(position));
      ProcHealth health = dead.get(member.owner());
      if (health != null) {
        String effect = "\n  so " + failure.message();
        String message = "proc " + member.owner() + " " + health + effect;
        FailureCause cause =
            health instanceof ProcHealth.Unreachable
                ? failure.cause()
                : health.loss(member.owner());
        explained.put(position, new Reply.Failure<>(failure.rank(), cause, message));
      } else if (agents.get(member) instanceof Reply.Value<ResourceState> state
          && state.value().status() instanceof Status.Failed crash) {
        FailureCause cause = new FailureCause.ActorTerminated("failed: " + crash.reason());
        explained.put(position, new Reply.Failure<>(failure.rank(), cause, member + ": " + cause));
      }
    }
    return explained;
  }
}
