package io.rankmesh.internal.discovery;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.downing.ProcessProbe.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which former members a restarted control plane node must contact before it may create a
 * cluster. Not thread-safe.
 */
final class ClusterReturn {
  /**
   * Factor for the time that a member with an open port has to admit this node. After that, the
   * port is taken to belong to another program.
   */
  private static final int ADMISSION = 5;

  private final FormerCluster former;
  private final List<String> leaseHolders;
  private final DiscoverySettings settings;
  private final Map<String, Result> before = new HashMap<>();
  private final Map<String, Long> sinceNs = new HashMap<>();

  /**
   * The former members that may still be in a cluster.
   *
   * @param waitingReason why the node can't expect a reply from them soon
   */
  record Survivors(List<String> nodes, Optional<String> waitingReason) {}

  /**
   * Creates the decision for one start of the node.
   *
   * @param leaseHolders hosts that may be waiting for this node, with ranks that a new cluster
   *     would start a second time
   */
  ClusterReturn(FormerCluster former, List<String> leaseHolders, DiscoverySettings settings) {
    this.former = former;
    this.leaseHolders = leaseHolders;
    this.settings = settings;
  }

  /** Returns the nodes whose ports must be probed. */
  List<String> members() {
    return former.with(leaseHolders).members();
  }

  /**
   * Returns the current survivors.
   *
   * @param ports the state of each member's port
   * @param hasExited whether a member has certainly exited; a refused connection does not prove
   *     that
   */
  Survivors survivors(Map<String, Result> ports, Predicate<String> hasExited, long nowNs) {
    List<String> open = new ArrayList<>();
    List<String> silent = new ArrayList<>();
    new TreeMap<>(ports)
        .forEach(
            (node, port) -> {
              Result state = interpret(node, port, hasExited);
              if (mayRun(node, state, nowNs)) {
                (state == Result.OPEN ? open : silent).add(node);
              }
            });
    List<String> missing = former.missing(open, settings.nodes());
    return new Survivors(
        Stream.of(open, silent, missing).flatMap(List::stream).distinct().sorted().toList(),
        waitingReason(silent, missing));
  }

  private Result interpret(String node, Result port, Predicate<String> hasExited) {
    if (port != Result.OPEN && before.get(node) == Result.REFUSED) {
      return Result.REFUSED; // a probe has no result while it connects again
    }
    boolean mayHoldLease =
        port == Result.REFUSED && leaseHolders.contains(node) && !hasExited.test(node);
    return mayHoldLease ? Result.NONE : port;
  }

  private boolean mayRun(String node, Result state, long nowNs) {
    if (state != before.put(node, state)) {
      sinceNs.put(node, nowNs);
    }
    long limitNs = settings.silence().toNanos() * (state == Result.OPEN ? ADMISSION : 1);
    if (leaseHolders.contains(node)) {
      limitNs = Math.max(limitNs, settings.grace().toNanos());
    }
    return state != Result.REFUSED && nowNs - requireNonNull(sinceNs.get(node)) < limitNs;
  }

  private Optional<String> waitingReason(List<String> silent, List<String> missing) {
    List<String> hosts = silent.stream().filter(leaseHolders::contains).toList();
    if (!hosts.isEmpty()) {
      return Optional.of(
          ("waiting up to %d s for the unreachable hosts %s, whose ranks may still be running. If they"
                  + " have stopped, restart this node with --force-new-cluster")
              .formatted(settings.grace().toSeconds(), String.join(", ", hosts)));
    }
    if (!missing.isEmpty()) {
      return Optional.of(
          "waiting for a majority of its former control plane nodes; no reply from %s. Start them. %s"
              .formatted(String.join(", ", missing), WaitingReason.RECOVERY));
    }
    return silent.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "waiting for the unreachable nodes %s, which may still be running"
                .formatted(String.join(", ", silent)));
  }
}
