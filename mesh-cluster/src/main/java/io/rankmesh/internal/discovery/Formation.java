package io.rankmesh.internal.discovery;

import io.rankmesh.internal.downing.ProcessProbe.Result;
import io.rankmesh.internal.store.core.Voters;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Decides which nodes a starting control plane node tries to join, and whether it may create a
 * cluster instead (docs/adr/forming-a-cluster.md). To create one, a node with an empty store needs
 * all control plane nodes. A node with stored state needs a majority, and first waits for its
 * former nodes. Not thread-safe.
 */
final class Formation {
  /** How long a node waits for each node with a lower address to create the cluster first. */
  private static final Duration TURN = Duration.ofSeconds(5);

  /**
   * How long nodes with open ports may take to reply or to admit this node, as a multiple of {@link
   * DiscoverySettings#silence}. After that, they are taken to be frozen, or to be other programs.
   */
  private static final int ADMISSION = 5;

  private final String self;
  private final boolean isReturning;
  private final List<String> former;
  private final DiscoverySettings settings;
  private final Map<String, Port> ports = new HashMap<>();
  private Optional<Long> majoritySinceNs = Optional.empty();

  private record Port(Result state, long sinceNs) {}

  /**
   * What the node does now.
   *
   * @param nodes the other nodes to ask
   * @param mayCreate whether to create a cluster when they have all replied that they are in none
   * @param waitingReason names the silent nodes that it waits for
   */
  record Plan(List<String> nodes, boolean mayCreate, Optional<String> waitingReason) {}

  /**
   * Creates the joining policy of the node at the address {@code self}.
   *
   * @param isReturning whether the node's store has the state of a mesh
   * @param former the other members of its former cluster
   */
  Formation(String self, boolean isReturning, List<String> former, DiscoverySettings settings) {
    this.self = self;
    this.isReturning = isReturning;
    this.former = former;
    this.settings = settings;
  }

  /**
   * Returns the current plan.
   *
   * @param listed the seeds, or the discovered control plane nodes
   * @param probed the state of the port of each node that may be contacted
   */
  Plan at(List<String> listed, Map<String, Result> probed, long nowNs) {
    TreeSet<String> running = new TreeSet<>(former);
    running.addAll(listed);
    running.remove(self);
    running.removeIf(node -> !mayRun(node, probed.getOrDefault(node, Result.NONE), nowNs));
    List<String> silent = running.stream().filter(node -> !isOpen(node)).toList();
    List<String> present =
        listed.stream()
            .filter(node -> node.equals(self) || (running.contains(node) && isOpen(node)))
            .distinct()
            .sorted()
            .toList();
    boolean mayCreate = isItsTurn(listed, present, silent.isEmpty(), nowNs);
    running.retainAll(probed.keySet());
    long limitNs = settings.silence().toNanos() * ADMISSION;
    if (mayCreate
        && (isReturning || !former.isEmpty())
        && nowNs - majoritySinceNs.orElseThrow() >= limitNs) {
      running.clear();
    }
    return new Plan(
        mayCreate ? List.copyOf(running) : others(listed, running),
        mayCreate,
        Optional.of(silent)
            .filter(nodes -> isReturning && !nodes.isEmpty())
            .map(nodes -> waitingReason(nodes, probed)));
  }

  /**
   * Returns whether this node may create a cluster. With discovery, a node with stored state waits
   * one more {@link #TURN}, because Cluster Bootstrap may be creating one on a node with an empty
   * store.
   */
  private boolean isItsTurn(
      List<String> listed, List<String> present, boolean isNoneSilent, long nowNs) {
    boolean usesSeeds = settings.source().isEmpty();
    boolean hasAll = present.containsAll(listed) && (usesSeeds || settings.nodes() == 1);
    boolean hasMajority = hasAll || present.size() >= Voters.majority(settings.nodes());
    int rank = usesSeeds && listed.isEmpty() ? 0 : present.indexOf(self);
    majoritySinceNs =
        hasMajority && isNoneSilent
            ? majoritySinceNs.or(() -> Optional.of(nowNs))
            : Optional.empty();
    int turns = rank + (hasAll ? 0 : 1);
    return rank >= 0
        && (isReturning || (hasAll && rank == 0))
        && majoritySinceNs.filter(since -> nowNs - since >= turns * TURN.toNanos()).isPresent();
  }

  private List<String> others(List<String> listed, Collection<String> running) {
    return Stream.concat(listed.stream(), running.stream())
        .distinct()
        .filter(node -> !node.equals(self))
        .toList();
  }

  private boolean mayRun(String node, Result probed, long nowNs) {
    Port port =
        ports.merge(
            node,
            new Port(probed, nowNs),
            // Keep REFUSED while the probe reconnects, during which it reports NONE.
            (last, next) ->
                next.state == last.state
                        || (next.state == Result.NONE && last.state == Result.REFUSED)
                    ? last
                    : next);
    return port.state == Result.OPEN
        || (port.state == Result.NONE && nowNs - port.sinceNs < settings.silence().toNanos());
  }

  private boolean isOpen(String node) {
    return ports.containsKey(node) && ports.get(node).state == Result.OPEN;
  }

  private String waitingReason(List<String> silent, Map<String, Result> probed) {
    String wait =
        "waiting for up to %d s for %s, which may still be running"
            .formatted(settings.silence().toSeconds(), String.join(", ", silent));
    return probed.keySet().containsAll(silent)
        ? wait
        : wait
            + ". This store was last used at another address, so its node contacts former members"
            + " only if they call it, or are given with --seed";
  }
}
