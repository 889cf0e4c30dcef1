package io.rankmesh.internal.discovery;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.downing.ProcessProbe.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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

  private final DiscoverySettings settings;
  private final Map<String, Result> before = new HashMap<>();
  private final Map<String, Long> sinceNs = new HashMap<>();

  /**
   * The former members that may still be in a cluster.
   *
   * @param waitingReason why the node can't expect a reply from them soon
   */
  record Survivors(List<String> nodes, Optional<String> waitingReason) {}

  ClusterReturn(FormerCluster former, DiscoverySettings settings) {
    this.former = former;
    this.settings = settings;
  }

  /** Returns the nodes whose ports must be probed. */
  List<String> members() {
    return former.members();
  }

  /**
   * Returns the current survivors.
   *
   * @param ports the state of each member's port
   */
  Survivors survivors(Map<String, Result> ports, long nowNs) {
    List<String> open = new ArrayList<>();
    List<String> silent = new ArrayList<>();
    new TreeMap<>(ports)
        .forEach(
            (node, port) -> {
              // A probe has no result while it connects again.
              Result state =
                  port != Result.OPEN && before.get(node) == Result.REFUSED ? Result.REFUSED : port;
              if (mayRun(node, state, nowNs)) {
                (state == Result.OPEN ? open : silent).add(node);
              }
            });
    List<String> missing = former.missing(open, settings.nodes());
    return new Survivors(
        Stream.of(open, silent, missing).flatMap(List::stream).distinct().sorted().toList(),
        waitingReason(silent, missing));
  }

  private boolean mayRun(String node, Result state, long nowNs) {
    if (state != before.put(node, state)) {
      sinceNs.put(node, nowNs);
    }
    long limitNs = settings.silence().toNanos() * (state == Result.OPEN ? ADMISSION : 1);

    return state != Result.REFUSED && nowNs - requireNonNull(sinceNs.get(node)) < limitNs;
  }

  private Optional<String> waitingReason(List<String> silent, List<String> missing) {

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
