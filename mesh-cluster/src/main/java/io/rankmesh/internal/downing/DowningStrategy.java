package io.rankmesh.internal.downing;

import io.rankmesh.internal.downing.PartitionDecision.Loss;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides which members this node downs after a crash or partition (docs/adr/0008). The side with a
 * quorum downs the others. Any other side waits, at most for {@link LeaseSettings#grace}.
 */
final class DowningStrategy {
  private final String self;
  private final long stableAfterNs;
  private final LeaseSettings leases;
  private final Map<String, Long> lostSince = new HashMap<>();
  private final Map<String, Long> silentSince = new HashMap<>();
  private Optional<Long> quorumSince = Optional.empty();
  private Optional<Long> waitingSince = Optional.empty();
  private Set<String> lastControlPlane = Set.of();

  /**
   * What this node knows about the members of the cluster and their reachability.
   *
   * @param members the nodes of the roster that are not down
   * @param losses the reports of all nodes about the nodes that they can't reach
   * @param silent the members that do not answer this node's {@link LeaseAgent}
   * @param exited the nodes of the roster whose process is known to have exited
   * @param majority how many control plane nodes must grant a lease, as far as this node knows
   */
  record Observation(
      Roster roster,
      Set<String> members,
      List<Loss> losses,
      Set<String> silent,
      Set<String> exited,
      int majority) {}

  /** Which kind of nodes this node can't reach enough of, and so is waiting for. */
  enum Wait {
    NOTHING,
    /** This node reaches too few control plane nodes. */
    CONTROL_PLANE,
    /** This control plane node reaches too few hosts for a quorum, so it can't down the others. */
    HOSTS
  }

  /**
   * What the {@link DowningActor} must do now: down other nodes, wait or exit.
   *
   * @param down nodes to remove
   * @param missingVoters the control plane nodes that are unreachable or gone, out of the last set
   *     that was large enough to grant a lease
   * @param mustExit whether this node has waited for all of {@link LeaseSettings#grace}
   */
  record Verdict(Set<String> down, Wait waitsFor, Set<String> missingVoters, boolean mustExit) {}

  /**
   * Creates the strategy of one node, which initially regards no member as lost.
   *
   * @param self name of this node
   * @param stableAfter how long a node must be continuously unreachable
   */
  DowningStrategy(String self, Duration stableAfter, LeaseSettings leases) {
    this.self = self;
    this.stableAfterNs = stableAfter.toNanos();
    this.leases = leases;
  }

  Verdict at(Observation seen, long nowNs) {
    Roster roster = seen.roster();
    if (roster.voters().size() >= seen.majority()) {
      lastControlPlane = roster.voters();
    }
    Set<String> running = new TreeSet<>(seen.members());
    running.removeAll(seen.exited());
    Set<String> reached = new TreeSet<>(running);
    reached.removeAll(seen.silent());
    // Prefer the side with the control plane nodes, unless too few of them run to grant a lease.
    Set<String> voters = roster.voters();
    voters.retainAll(running);
    Set<String> preferred = voters.size() < seen.majority() ? Set.of() : voters;
    Set<String> side =
        PartitionDecision.of(running, preferred, seen.majority(), seen.losses()).together();
    track(lostSince, seen.members(), side, nowNs);
    track(silentSince, seen.members(), reached, nowNs);
    // Track since when this side has had a quorum. Downing waits for stableAfter from then, because
    // nodes become reachable one by one when a partition heals.
    quorumSince = since(quorumSince, mayRemoveOthers(seen, side), nowNs);

    boolean expectsControlPlane = !lastControlPlane.isEmpty() || roster.voters().contains(self);
    boolean lacksControlPlane = expectsControlPlane && !hasControlPlane(seen, reached);
    boolean lacksHosts =
        roster.voters().contains(self)
            && quorumSince.isEmpty()
            && !olderThan(stableAfterNs, lostSince, nowNs).isEmpty();
    waitingSince = since(waitingSince, lacksControlPlane || !side.contains(self), nowNs);
    // Postpone this node's exit if its side has a quorum, and is about to down the lost nodes.
    boolean isRemovalDue = quorumSince.isPresent() && side.contains(self) && !lostSince.isEmpty();
    long limitNs = leases.grace().toNanos() + (isRemovalDue ? stableAfterNs : 0);
    Set<String> missing = new TreeSet<>(lastControlPlane);
    roster.voters().stream().filter(reached::contains).forEach(missing::remove);
    return new Verdict(
        down(seen, side, nowNs),
        lacksControlPlane ? Wait.CONTROL_PLANE : lacksHosts ? Wait.HOSTS : Wait.NOTHING,
        missing,
        waitingSince.filter(since -> nowNs - since >= limitNs).isPresent());
  }

  private static boolean hasControlPlane(Observation seen, Set<String> reached) {
    Set<String> all = seen.roster().voters();
    long voters = all.stream().filter(reached::contains).count();
    return 2 * voters > all.size() && voters >= seen.majority();
  }

  /**
   * Returns whether one side of a partition may remove all other nodes. It needs a quorum, or only
   * a {@linkplain Roster#hasVeto veto} if those nodes have never been up and so run no ranks.
   */
  private static boolean mayRemoveOthers(Observation seen, Set<String> side) {
    Roster roster = seen.roster();
    boolean lostOnlyNewcomers =
        side.containsAll(roster.names(node -> node.status() != Roster.Status.JOINING));
    return roster.hasQuorum(side, seen.exited(), seen.majority())
        || (lostOnlyNewcomers && roster.hasVeto(side, seen.majority()));
  }

  private Set<String> down(Observation seen, Set<String> side, long nowNs) {
    Set<String> down = new TreeSet<>(seen.exited());
    down.retainAll(seen.members());
    if (seen.roster().decider(side).equals(Optional.of(self))) {
      if (quorumSince.filter(since -> nowNs - since >= stableAfterNs).isPresent()) {
        down.addAll(olderThan(stableAfterNs, lostSince, nowNs));
      } else if (seen.roster().hasMostVoters(side) && hasControlPlane(seen, side)) {
        // Even without a quorum, down the nodes that were silent for longer than any lease lasts.
        down.addAll(olderThan(leases.grace().plus(leases.expiry()).toNanos(), silentSince, nowNs));
      }
    }
    return down;
  }

  /**
   * Updates {@code since}, which maps each member that is not in {@code present} to the time when
   * it went missing.
   */
  private static void track(
      Map<String, Long> since, Set<String> members, Set<String> present, long nowNs) {
    since.keySet().removeIf(node -> present.contains(node) || !members.contains(node));
    members.stream()
        .filter(node -> !present.contains(node))
        .forEach(node -> since.putIfAbsent(node, nowNs));
  }

  private static List<String> olderThan(long ageNs, Map<String, Long> since, long nowNs) {
    return since.entrySet().stream()
        .filter(entry -> nowNs - entry.getValue() >= ageNs)
        .map(Map.Entry::getKey)
        .toList();
  }

  private static Optional<Long> since(Optional<Long> before, boolean holds, long nowNs) {
    return holds ? before.or(() -> Optional.of(nowNs)) : Optional.empty();
  }
}
