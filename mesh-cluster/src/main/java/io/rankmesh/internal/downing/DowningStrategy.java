package io.rankmesh.internal.downing;

import io.rankmesh.internal.downing.PartitionDecision.Unreachable;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides which nodes this node downs after a crash or partition (docs/adr/quorums-and-leases.md).
 * The side with a quorum downs the others. Each {@link Wait} has a deadline.
 */
final class DowningStrategy {
  private final String self;
  private final Duration stableAfter;
  private final LeaseSettings leases;
  private final Map<String, Long> lostSince = new HashMap<>();
  private final Map<String, Long> silentSince = new HashMap<>();
  private Optional<Long> quorumSince = Optional.empty();
  private Optional<Long> waitingSince = Optional.empty();
  private Optional<Long> unadmittedSince = Optional.empty();
  private Set<String> lastControlPlane = Set.of();
  private Set<String> lastUnreachable = Set.of();
  private boolean hadControlPlane;

  /** The nodes that had been up before this node joined. A new cluster has none. */
  private Optional<Set<String>> admittedBefore = Optional.empty();

  /**
   * The nodes when gossip could last converge. Akka promotes and removes nodes only on convergence,
   * so no side of a partition can count on a change since then.
   */
  private ClusterNodes converged = new ClusterNodes(List.of());

  /**
   * What this node knows about the members of the cluster and their reachability.
   *
   * @param notDown the nodes that are not down
   * @param unreachable the nodes that keep gossip from converging
   * @param reports which node can't reach which, according to Akka and to the {@link LeaseAgent}
   * @param silent the nodes that do not answer this node's {@link LeaseAgent}
   * @param exited the nodes that have stopped for good
   * @param extending the hosts that have asked this node for the right to extend their lease
   * @param majority how many control plane nodes must grant a lease, as far as this node knows
   */
  record Observation(
      ClusterNodes nodes,
      Set<String> notDown,
      Set<String> unreachable,
      List<Unreachable> reports,
      Set<String> silent,
      Set<String> exited,
      Set<String> extending,
      int majority) {}

  /** What a node waits for. */
  enum Wait {
    NOTHING,
    /**
     * The node has never had a control plane, and reaches no node that was up before it joined. It
     * exits after the tolerated silence, to look for another cluster.
     */
    ADMISSION,
    /** The node reaches too few control plane nodes. It exits after the tolerated outage. */
    CONTROL_PLANE,
    /**
     * The node has a control plane, but broken links put it outside the side that continues. It
     * exits after the tolerated outage.
     */
    OTHER_MEMBERS,
    /** This control plane node has a quorum, and downs the rest after the tolerated silence. */
    SILENT_MEMBERS,
    /**
     * This control plane node can't reach most hosts, and they may be extending each other's
     * leases. It downs them after the tolerated outage, when no lease can be extended any more.
     */
    HOSTS;

    boolean endsInExit() {
      return this == ADMISSION || this == CONTROL_PLANE || this == OTHER_MEMBERS;
    }
  }

  /**
   * What the {@link DowningActor} must do now: down other nodes, wait or exit.
   *
   * @param missing the control plane nodes that are unreachable or gone, out of the last set that
   *     was large enough to grant a lease
   * @param mustExit whether the deadline of the wait has passed
   */
  record Verdict(Set<String> down, Wait waitsFor, Set<String> missing, boolean mustExit) {}

  /**
   * Creates the strategy of one node, which initially regards no node as lost.
   *
   * @param self name of this node
   * @param stableAfter how long a node must be continuously unreachable
   */
  DowningStrategy(String self, Duration stableAfter, LeaseSettings leases) {
    this.self = self;
    this.stableAfter = stableAfter;
    this.leases = leases;
  }

  Verdict at(Observation seen, long nowNs) {
    remember(seen);
    Set<String> running = without(seen.notDown(), seen.exited());
    Set<String> reached = without(running, seen.silent());
    Set<String> side = side(seen, running);
    track(lostSince, without(seen.notDown(), side), nowNs);
    track(silentSince, without(seen.extending(), reached), nowNs);
    Set<String> extending =
        without(seen.extending(), olderThan(leases.outage(), silentSince, nowNs));
    boolean hasQuorum = converged.hasQuorum(side, seen.exited(), extending, seen.majority());
    quorumSince = since(quorumSince, hasQuorum, nowNs);

    Wait wait = waitsFor(seen, side, reached);
    waitingSince = since(waitingSince, wait.endsInExit(), nowNs);
    unadmittedSince = since(unadmittedSince, wait == Wait.ADMISSION, nowNs);
    // Postpone the exit if this side is about to down the lost nodes, because it can then admit
    // the control plane nodes again.
    boolean isDowningDue = hasQuorum && side.contains(self) && !lostSince.isEmpty();
    Duration limit = isDowningDue ? leases.outage().plus(stableAfter) : leases.outage();
    boolean isAbandoned = hasLasted(unadmittedSince, leases.duration(), nowNs);
    return new Verdict(
        isAbandoned && isInFailedCluster(seen)
            ? without(seen.notDown(), Set.of(self))
            : down(seen, side, nowNs),
        wait,
        without(lastControlPlane, reached),
        isAbandoned || hasLasted(waitingSince, limit, nowNs));
  }

  /**
   * Returns whether this control plane node is in a new cluster that no majority has joined. Such a
   * cluster has never run a rank, and its hosts must not keep it alive.
   */
  private boolean isInFailedCluster(Observation seen) {
    Set<String> joined = seen.nodes().names(ClusterNodes.Node::isControlPlane);
    return admittedBefore.orElseThrow().isEmpty()
        && joined.contains(self)
        && joined.size() < seen.majority();
  }

  private void remember(Observation seen) {
    ClusterNodes nodes = seen.nodes();
    if (Collections.disjoint(lastUnreachable, seen.unreachable())
        || !converged.admitted().containsAll(nodes.admitted())) {
      converged = nodes;
    }
    lastUnreachable = seen.unreachable();
    admittedBefore = admittedBefore.or(() -> Optional.of(nodes.admitted()));
    if (nodes.controlPlane().size() >= seen.majority()) {
      lastControlPlane = nodes.controlPlane();
    }
  }

  /**
   * Returns the side of a partition that continues. That is the side with a majority of the control
   * plane nodes. If there is none, the side is chosen without regard to roles.
   */
  private static Set<String> side(Observation seen, Set<String> running) {
    Set<String> controlPlane = seen.nodes().controlPlane();
    controlPlane.retainAll(running);
    Set<String> side =
        PartitionDecision.together(running, controlPlane, seen.majority(), seen.reports());
    controlPlane.retainAll(side);
    return controlPlane.size() >= seen.majority()
        ? side
        : PartitionDecision.together(running, Set.of(), seen.majority(), seen.reports());
  }

  private Wait waitsFor(Observation seen, Set<String> side, Set<String> reached) {
    if (!converged.hasControlPlane(reached, seen.majority())) {
      return hadControlPlane || !Collections.disjoint(admittedBefore.orElseThrow(), reached)
          ? Wait.CONTROL_PLANE
          : Wait.ADMISSION;
    }
    hadControlPlane = true;
    if (!side.contains(self)) {
      return Wait.OTHER_MEMBERS;
    } else if (seen.exited().containsAll(lostSince.keySet())
        || !seen.nodes().controlPlane().contains(self)) {
      return Wait.NOTHING;
    }
    return quorumSince.isPresent() ? Wait.SILENT_MEMBERS : Wait.HOSTS;
  }

  /**
   * Returns the nodes to down. Nodes that have not exited are downed only after this side has had a
   * quorum for {@code stableAfter}, because nodes become reachable one by one when a partition
   * heals.
   */
  private Set<String> down(Observation seen, Set<String> side, long nowNs) {
    Set<String> down = new TreeSet<>(seen.exited());
    down.retainAll(seen.unreachable());
    if (hasLasted(quorumSince, stableAfter, nowNs)
        && seen.nodes().decider(side).equals(Optional.of(self))) {
      down.addAll(olderThan(stableAfter, lostSince, nowNs));
    }
    return down;
  }

  /** Updates {@code since}, which maps each of these nodes to the time when it went missing. */
  private static void track(Map<String, Long> since, Set<String> missing, long nowNs) {
    since.keySet().retainAll(missing);
    missing.forEach(node -> since.putIfAbsent(node, nowNs));
  }

  private static Set<String> olderThan(Duration age, Map<String, Long> since, long nowNs) {
    Set<String> nodes = new TreeSet<>(since.keySet());
    nodes.removeIf(node -> !hasLasted(Optional.ofNullable(since.get(node)), age, nowNs));
    return nodes;
  }

  private static Optional<Long> since(Optional<Long> before, boolean holds, long nowNs) {
    return holds ? before.or(() -> Optional.of(nowNs)) : Optional.empty();
  }

  private static boolean hasLasted(Optional<Long> sinceNs, Duration time, long nowNs) {
    return sinceNs.filter(start -> nowNs - start >= time.toNanos()).isPresent();
  }

  private static Set<String> without(Set<String> nodes, Set<String> others) {
    Set<String> rest = new TreeSet<>(nodes);
    rest.removeAll(others);
    return rest;
  }
}
