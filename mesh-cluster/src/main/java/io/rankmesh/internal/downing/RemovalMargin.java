package io.rankmesh.internal.downing;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.internal.downing.ClusterNodes.Node;
import io.rankmesh.internal.downing.ClusterNodes.Status;
import io.rankmesh.internal.downing.ReplacementWait.Cause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides when the ranks and the control plane of a removed node have stopped, in a cluster with
 * Akka's split brain resolver (docs/adr/quorums-and-leases.md). Times are monotonic, in
 * nanoseconds. Thread-safe.
 *
 * <p>The resolver stops a removed host within its removal margin. A paused host can't stop, so its
 * lease must also have expired. Each node that sees a host downed therefore sends a {@link Report}
 * of the last lease that it has confirmed. If the nodes that have not reported are too few to renew
 * a lease, the reports cover every lease of the host. Otherwise those nodes may have renewed it
 * until the end of the margin, and a whole lease must pass after that.
 */
final class RemovalMargin {
  private final String self;
  private final Terms own;
  private final Map<String, Peer> peers = new HashMap<>();
  private ClusterNodes nodes = new ClusterNodes(List.of());

  private Count voters = Count.NONE;

  /** The most voters that this node can account for: the nodes, once it is up itself. */
  private Count knownVoters = Count.NONE;

  /** How many nodes this one has seen exit or disappear. */
  private Count departures = Count.NONE;

  private long takeoverNs;
  private long hostsStoppedNs;

  /**
   * The settings of a node that decide how long it may act after its removal. They differ between
   * nodes during a rolling change of {@code stable-after}.
   *
   * @param margin Akka's {@code down-removal-margin}; zero without a resolver
   * @param expiry how long the node may run ranks after a renewal of its lease
   */
  @JsonTypeName("lease.terms")
  record Terms(Duration margin, Duration expiry) {
    Terms atLeast(Terms other) {
      return new Terms(max(margin, other.margin), max(expiry, other.expiry));
    }

    Duration sum() {
      return margin.plus(expiry);
    }
  }

  /** A number of control plane nodes, which grant leases, and of hosts, which extend them. */
  @JsonTypeName("lease.count")
  record Count(int controlPlane, int hosts) {
    static final Count NONE = new Count(0, 0);

    static Count of(List<Node> nodes, Predicate<Node> filter) {
      return new Count(
          (int) nodes.stream().filter(filter.and(Node::isControlPlane)).count(),
          (int) nodes.stream().filter(filter.and(Node::isHost)).count());
    }

    Count plus(Count other) {
      return new Count(controlPlane + other.controlPlane, hosts + other.hosts);
    }

    Count minus(Count other) {
      return new Count(controlPlane - other.controlPlane, hosts - other.hosts);
    }

    boolean isAtMost(Count other) {
      return controlPlane <= other.controlPlane && hosts <= other.hosts;
    }
  }

  /**
   * What a node knows about a host that it has seen downed or removed, and will never confirm
   * again.
   *
   * @param leaseLeft how much longer the host may run ranks under a lease that the node confirmed
   * @param terms the longest terms of the nodes at that time, as far as the node knows them
   */
  @JsonTypeName("lease.report")
  record Report(String host, Duration leaseLeft, Terms terms) {}

  /**
   * The last request of a host that this node has confirmed.
   *
   * @param voters of how many nodes the host then needed a majority, at least
   * @param departures the value of {@link #departures} at that time
   * @param excluded the nodes that the host saw leaving, whose confirmations it no longer counts
   */
  private record Confirmation(
      long leaseEndNs, Count voters, Count departures, List<Node> excluded) {}

  /**
   * The nodes that may have renewed the lease of a host since this node last did, up to the host's
   * downing.
   *
   * @param remaining those that were still members at the downing
   * @param departed how many others there were
   */
  private record Witnesses(List<Node> remaining, Count departed) {}

  /** What this node knows about another, or about itself. */
  private static final class Peer {
    /** When the leases that each reporting node has confirmed end. */
    final Map<String, Long> leaseEndsNs = new HashMap<>();

    Terms terms;
    long mentionedNs;
    Optional<Confirmation> confirmation = Optional.empty();
    Optional<Witnesses> witnesses = Optional.empty();
    Optional<Long> removedNs = Optional.empty();

    Peer(Terms terms) {
      this.terms = terms;
    }
  }

  RemovalMargin(String self, Terms own, long nowNs) {
    this.self = self;
    this.own = own;
    this.takeoverNs = nowNs;
    this.hostsStoppedNs = nowNs;
  }

  Terms terms() {
    return own;
  }

  /**
   * Returns of how many nodes this host needs a majority for a lease, at least. That is none until
   * it is up, because Akka removes other nodes without waiting for a joining one to notice.
   */
  synchronized Count voters() {
    return voters;
  }

  /** Returns the other nodes that this one sees leaving. They can't renew its lease any more. */
  synchronized List<String> leaving() {
    return List.copyOf(
        nodes.names(node ->
            !node.name().equals(self)
                && !ClusterNodes.isUp(node)
                && node.status() != Status.JOINING));
  }

  /** Records the terms that another node has stated. */
  synchronized void heard(String node, Terms terms, long nowNs) {
    Peer peer = peer(node, nowNs);
    peer.terms = peer.terms.atLeast(terms);
  }

  /**
   * Records that this node has confirmed a host, which has stated its terms, its {@link #voters}
   * and the nodes that it sees {@link #leaving}.
   */
  synchronized void confirmed(
      String host, Terms terms, Count voters, List<String> leaving, long nowNs) {
    heard(host, terms, nowNs);
    long leaseEndNs = nowNs + terms.expiry.toNanos();
    // A host with more voters counts on nodes that this one does not know, and would not wait for.
    Count checked = voters.isAtMost(knownVoters) ? voters : Count.NONE;
    List<Node> excluded =
        nodes.all().stream().filter(it -> counts(it) && leaving.contains(it.name())).toList();
    peer(host, nowNs).confirmation =
        Optional.of(new Confirmation(leaseEndNs, checked, departures, excluded));
  }

  /** Updates the nodes. From now on, this node must confirm only those that are {@code notDown}. */
  synchronized void see(ClusterNodes next, Set<String> notDown, long nowNs) {
    List<Node> remaining = next.all().stream().filter(RemovalMargin::counts).toList();
    Set<String> names = next.names(RemovalMargin::counts);
    departures =
        departures.plus(Count.of(nodes.all(), it -> counts(it) && !names.contains(it.name())));
    List<Node> known = new ArrayList<>(nodes.all());
    known.addAll(next.all());
    Terms longest = longest(known, nowNs);
    for (Node node : known) {
      Peer peer = peer(node.name(), nowNs);
      if (node.isHost() && !notDown.contains(node.name()) && peer.witnesses.isEmpty()) {
        peer.witnesses = Optional.of(witnesses(peer, remaining));
        reported(self, new Report(node.name(), confirmedLeft(peer, nowNs), longest), nowNs);
      }
    }
    nodes = next;
    boolean isAdmitted = next.admitted().contains(self);
    Predicate<Node> isVoter = node -> ClusterNodes.isUp(node) || node.name().equals(self);
    voters = Count.of(remaining, isVoter.and(node -> isAdmitted));
    knownVoters = Count.of(remaining, node -> isAdmitted);
    peers.values().removeIf(peer -> nowNs - peer.mentionedNs > 2 * peer.terms.sum().toNanos());
  }

  private Witnesses witnesses(Peer host, List<Node> remaining) {
    Count before = host.confirmation.map(Confirmation::departures).orElse(departures);
    List<Node> excluded = host.confirmation.map(Confirmation::excluded).orElse(List.of());
    Count excludedAndDeparted = Count.of(excluded, node -> !isAmong(remaining, node));
    return new Witnesses(
        remaining.stream().filter(node -> !isAmong(excluded, node)).toList(),
        departures.minus(before).minus(excludedAndDeparted));
  }

  private static boolean isAmong(List<Node> nodes, Node node) {
    return nodes.stream().anyMatch(other -> other.name().equals(node.name()));
  }

  private static boolean counts(Node node) {
    return node.status() != Status.EXITING;
  }

  /** Returns this node's reports of the lost hosts whose ranks may still be waited for. */
  synchronized List<Report> reports(long nowNs) {
    List<Report> reports = new ArrayList<>();
    peers.forEach((host, peer) -> {
      if (peer.witnesses.isPresent() && !untilAllStopped(peer, nowNs).isZero()) {
        reports.add(new Report(host, confirmedLeft(peer, nowNs), peer.terms));
      }
    });
    return reports;
  }

  /** Records the report of a node. Its delay only lengthens the wait. */
  synchronized void reported(String sender, Report report, long nowNs) {
    heard(report.host, report.terms, nowNs);
    peer(report.host, nowNs).leaseEndsNs.putIfAbsent(sender, nowNs + report.leaseLeft.toNanos());
  }

  /**
   * Records the removal of a node, so that a control plane that starts here later does not wait for
   * the whole margin again.
   */
  synchronized void removed(String node, long nowNs) {
    Peer peer = peer(node, nowNs);
    peer.removedNs = peer.removedNs.or(() -> Optional.of(nowNs));
  }

  /** Records that a node that may run the control plane is downed. */
  synchronized void predecessorDowned(long nowNs) {
    takeoverNs = later(takeoverNs, nowNs + longest(nodes.all(), nowNs).margin.toNanos());
  }

  /** Records that a host is downed. The other lost nodes may still be renewing its lease. */
  synchronized void hostDowned(long nowNs) {
    hostsStoppedNs = later(hostsStoppedNs, nowNs + longest(nodes.all(), nowNs).sum().toNanos());
  }

  /** Returns how much longer any downed host may run local procs. */
  synchronized Duration untilHostsStopped(long nowNs) {
    return hasResolver() ? until(hostsStoppedNs, nowNs) : Duration.ZERO;
  }

  /** Returns how much longer a control plane may run on a downed node. */
  synchronized Duration untilTakeover(long nowNs) {
    return until(takeoverNs, nowNs);
  }

  /**
   * Returns how much longer any proc of a removed host may run; zero if this node knows nothing of
   * the host, or the cluster has no margin to rely on.
   */
  synchronized Duration untilProcsStopped(String host, long nowNs) {
    return peers.containsKey(host) ? untilAllStopped(peer(host, nowNs), nowNs) : Duration.ZERO;
  }

  /**
   * Returns how much longer the local procs of a removed host may run; empty if the cluster has no
   * margin to rely on. Later reports can change the result in either direction. If this node has
   * not seen the removal, the wait begins with the first call.
   */
  synchronized Optional<ReplacementWait> untilLocalProcsStopped(String host, long nowNs) {
    if (!hasResolver()) {
      return Optional.empty();
    }
    removed(host, nowNs);
    Peer peer = peer(host, nowNs);
    Duration ofMargin = afterRemoval(peer, peer.terms.margin, nowNs);
    boolean isCovered = reportsCoverAllLeases(peer);
    Duration ofLease =
        isCovered
            ? until(peer.leaseEndsNs.values().stream().reduce(nowNs, RemovalMargin::later), nowNs)
            : untilAllStopped(peer, nowNs);
    Cause cause = isCovered ? Cause.CONFIRMED_LEASE : Cause.UNKNOWN_LEASE;
    return Optional.of(
        new ReplacementWait(max(ofMargin, ofLease), ofMargin.isZero() ? cause : Cause.MARGIN));
  }

  /**
   * Returns whether each majority that the host could have found includes a node that has reported.
   * That is so if the silent nodes do not outnumber its other voters. A voter that is leaving does
   * not count among those, because the host may have seen it exit.
   */
  private static boolean reportsCoverAllLeases(Peer host) {
    Count voters = host.confirmation.map(Confirmation::voters).orElse(Count.NONE);
    if (voters.equals(Count.NONE) || host.witnesses.isEmpty()) {
      return false;
    }
    Witnesses witnesses = host.witnesses.get();
    Predicate<Node> hasReported = node -> host.leaseEndsNs.containsKey(node.name());
    Count silent = Count.of(witnesses.remaining, hasReported.negate()).plus(witnesses.departed);
    Count leaving =
        Count.of(witnesses.remaining, hasReported.and(node -> node.status() == Status.LEAVING));
    return silent.isAtMost(voters.minus(silent).minus(leaving));
  }

  private Duration untilAllStopped(Peer host, long nowNs) {
    return hasResolver() ? afterRemoval(host, host.terms.sum(), nowNs) : Duration.ZERO;
  }

  private boolean hasResolver() {
    return !own.margin.isZero();
  }

  private Terms longest(List<Node> nodes, long nowNs) {
    return nodes.stream().map(node -> peer(node.name(), nowNs).terms).reduce(own, Terms::atLeast);
  }

  private Peer peer(String node, long nowNs) {
    Peer peer = peers.computeIfAbsent(node, first -> new Peer(own));
    peer.mentionedNs = nowNs;
    return peer;
  }

  private static Duration confirmedLeft(Peer host, long nowNs) {
    return until(host.confirmation.map(Confirmation::leaseEndNs).orElse(nowNs), nowNs);
  }

  private static Duration afterRemoval(Peer node, Duration wait, long nowNs) {
    return until(node.removedNs.orElse(nowNs) + wait.toNanos(), nowNs);
  }

  private static Duration until(long endNs, long nowNs) {
    return Duration.ofNanos(Math.max(0, endNs - nowNs));
  }

  private static long later(long aNs, long bNs) {
    return aNs - bNs > 0 ? aNs : bNs;
  }

  private static Duration max(Duration a, Duration b) {
    return Collections.max(List.of(a, b));
  }
}
