package io.rankmesh.internal.downing;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.downing.PartitionDecision.Loss;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides what one node does about lost nodes (docs/adr/0008). A side with a quorum removes the
 * others. A side that the others could remove exits. Any other side waits, at most for the grace
 * period.
 */
final class DowningStrategy {
  private final String self;
  private final long stableAfterNs;
  private final LeaseSettings leases;
  private final Map<String, Long> lostSince = new HashMap<>();
  private Optional<Long> quorumSince = Optional.empty();
  private Optional<Long> outvotedSince = Optional.empty();
  private Optional<Long> waitingSince = Optional.empty();
  private Set<String> lastControlPlane = Set.of();

  /**
   * What this node knows.
   *
   * @param members the nodes of the roster that are not down
   * @param exited members whose process is known to have exited
   */
  record Observation(Roster roster, Set<String> members, List<Loss> losses, Set<String> exited) {}

  /** What a node waits for. */
  enum Wait {
    NOTHING,
    /** Most voters are lost, but nobody can remove this node. */
    CONTROL_PLANE,
    /** This node is the sole voter, and has lost most hosts. */
    HOSTS
  }

  /**
   * The actions to take now.
   *
   * @param down nodes to remove
   * @param missingVoters the voters that are lost, or have left since there were enough of them
   * @param exit why this node must exit, if it must
   */
  record Verdict(
      Set<String> down, Wait waitsFor, Set<String> missingVoters, Optional<String> exit) {}

  /**
   * Creates a strategy without lost nodes.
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
    if (roster.voters().size() >= leases.majority()) {
      lastControlPlane = roster.voters();
    }
    Set<String> running = new TreeSet<>(seen.members());
    running.removeAll(seen.exited());
    Set<String> reached = new TreeSet<>(running);
    seen.losses().stream()
        .filter(loss -> loss.observer().equals(self))
        .forEach(loss -> reached.remove(loss.subject()));
    Set<String> side =
        PartitionDecision.of(running, roster.voters(), leases.majority(), seen.losses()).together();
    lostSince.keySet().removeIf(node -> side.contains(node) || !seen.members().contains(node));
    seen.members().stream()
        .filter(node -> !side.contains(node))
        .forEach(node -> lostSince.putIfAbsent(node, nowNs));

    Set<String> down = down(seen, side, nowNs);
    boolean isOutvoted = !roster.hasVeto(reached);
    boolean lacksControlPlane = !lastControlPlane.isEmpty() && !hasControlPlane(roster, reached);
    outvotedSince = since(outvotedSince, isOutvoted, nowNs);
    waitingSince = since(waitingSince, lacksControlPlane, nowNs);
    boolean lacksHosts =
        roster.voters().equals(Set.of(self)) && !down.containsAll(lostFor(stableAfterNs, nowNs));
    Wait wait =
        lacksControlPlane && !isOutvoted
            ? Wait.CONTROL_PLANE
            : lacksHosts ? Wait.HOSTS : Wait.NOTHING;
    Set<String> missing = new TreeSet<>(lastControlPlane);
    roster.voters().stream().filter(reached::contains).forEach(missing::remove);
    return new Verdict(down, wait, missing, exit(roster, nowNs));
  }

  private boolean hasControlPlane(Roster roster, Set<String> reached) {
    long voters = roster.voters().stream().filter(reached::contains).count();
    return 2 * voters > roster.voters().size() && voters >= leases.majority();
  }

  private Set<String> down(Observation seen, Set<String> side, long nowNs) {
    Roster roster = seen.roster();
    Set<String> voters = roster.voters();
    // Even a confirmed exit removes a voter only if a majority of the voters agrees.
    Set<String> down = new TreeSet<>(seen.exited());
    down.removeIf(node -> voters.size() > 1 && voters.contains(node) && !roster.hasQuorum(side));
    boolean mayRemove =
        roster.hasQuorum(side) || (roster.hasVeto(side) && lostOnlyNewcomers(roster, side));
    // When a partition heals, nodes become reachable one by one. Give the last ones time, too.
    quorumSince = since(quorumSince, mayRemove, nowNs);
    if (side.contains(self) && (voters.contains(self) || voters.isEmpty())) {
      if (quorumSince.filter(since -> nowNs - since >= stableAfterNs).isPresent()) {
        down.addAll(lostFor(stableAfterNs, nowNs));
      } else if (roster.hasMajorityOfVoters(side)) {
        down.addAll(lostFor(leases.grace().plus(leases.expiry()).toNanos(), nowNs));
      }
    }
    return down;
  }

  /** Nodes that have never been up have no ranks. */
  private static boolean lostOnlyNewcomers(Roster roster, Set<String> side) {
    return side.containsAll(roster.names(node -> node.status() != Roster.Status.JOINING));
  }

  private List<String> lostFor(long durationNs, long nowNs) {
    return lostSince.keySet().stream()
        .filter(node -> nowNs - requireNonNull(lostSince.get(node)) >= durationNs)
        .toList();
  }

  private Optional<String> exit(Roster roster, long nowNs) {
    if (outvotedSince.filter(since -> nowNs - since >= stableAfterNs).isPresent()) {
      return Optional.of(
          roster.voters().size() > 1
              ? "it can't reach a majority of the control plane nodes"
              : "it can reach neither the control plane nor a majority of the hosts");
    }
    return waitingSince
        .filter(since -> nowNs - since >= leases.grace().toNanos())
        .map(
            since ->
                "the control plane has not returned within " + leases.grace().toSeconds() + " s");
  }

  private static Optional<Long> since(Optional<Long> before, boolean holds, long nowNs) {
    return holds ? before.or(() -> Optional.of(nowNs)) : Optional.empty();
  }
}
