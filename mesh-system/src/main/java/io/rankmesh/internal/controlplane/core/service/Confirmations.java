package io.rankmesh.internal.controlplane.core.service;

import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.service.ServiceReport.PlanId;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Makes sure that the stop of a service's member, and the deletion of a shard's files, rely only on
 * fresh facts.
 *
 * <p>What the control plane knows may be seconds old: a crash takes that long to detect, and a
 * report may have crossed a plan that discards a prepared value. So when such a step is due, the
 * control plane first writes to the store, and then sends each host that the step relies on a plan
 * with a new number. The write shows that it is still in charge, and that the store can record the
 * start of the next member. A report with that number shows that the host is alive, and has
 * followed all earlier plans.
 *
 * <p>{@link ServiceMoves} decides anew in each round of planning. A request ends with the first
 * round in which its step is not due, and is repeated if it grows old.
 */
final class Confirmations {
  private final MeshState state;

  /** The number of the latest plan that asks each host for a confirmation. */
  private final Map<ClusterNode, Long> numbers = new HashMap<>();

  private Map<Step, Request> ofLastRound = Map.of();
  private Map<Step, Request> ofThisRound = new HashMap<>();
  private long nextNumber = 1;

  /** The {@link #maxAge} of the requests of the last round. */
  private Duration lifetime = Duration.ZERO;

  /** Something that can't be undone. */
  sealed interface Step {
    record Stop(ProcIncarnation member) implements Step {}

    record Deletion(WorldId service, HostNode host, Set<Integer> shards) implements Step {}
  }

  private record Request(PlanId plan, Set<HostNode> hosts, Instant at) {}

  Confirmations(MeshState state) {
    this.state = state;
  }

  /**
   * Returns one of these hosts that has not confirmed its state since a step became due; empty if
   * all have. Asks them if necessary.
   */
  Optional<HostNode> missing(WorldState world, Step step, Set<HostNode> hosts, Instant now) {
    Request request =
        Optional.ofNullable(ofLastRound.get(step))
            .filter(open -> open.hosts.containsAll(hosts) && isFresh(open, now))
            .orElseGet(() -> ask(hosts, now));
    ofThisRound.put(step, request);
    return hosts.stream()
        .filter(host ->
            !ServiceMembers.of(world).on(host, report -> report.plan().isAtLeast(request.plan)))
        .findFirst();
  }

  /** A step of the wall clock, in either direction, only causes another request. */
  private boolean isFresh(Request request, Instant now) {
    return Duration.between(request.at, now).abs().compareTo(lifetime) < 0;
  }

  private Request ask(Set<HostNode> hosts, Instant now) {
    hosts.forEach(host -> numbers.put(host.clusterNode(), nextNumber));
    return new Request(new PlanId(state.epoch(), nextNumber), hosts, now);
  }

  /** Ends a round of planning. If it has made requests, the plans that follow wait for a write. */
  void endRound() {
    lifetime = maxAge();
    if (numbers.containsValue(nextNumber)) {
      nextNumber++;
      state.changed(WorldId.SYSTEM);
      state.emit(new Effect.StartDeadline(new Deadline.Confirmations(WorldId.SYSTEM), lifetime));
    }
    ofLastRound = ofThisRound;
    ofThisRound = new HashMap<>();
  }

  /**
   * Returns for how long the answers to a request count. The request and the round that reads its
   * answer may each wait for the write in progress and for one of their own. The answer also waits
   * for the delay of a report and for that of a round, which is as long.
   */
  private Duration maxAge() {
    Duration writes = state.limits().slowWrite().multipliedBy(4);
    return writes.plus(Services.planningDelay(state).multipliedBy(2));
  }

  /** Returns the number for the next plan of a host. */
  long numberFor(HostNode host) {
    return numbers.getOrDefault(host.clusterNode(), 0L);
  }

  void forget(ClusterNode node) {
    numbers.remove(node);
  }
}
