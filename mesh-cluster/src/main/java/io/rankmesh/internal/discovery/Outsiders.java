package io.rankmesh.internal.discovery;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides what a node of an application does about seed nodes that run outside its cluster
 * (docs/adr/forming-a-cluster.md). Such a seed may be in a cluster that already has a mesh. Not
 * thread-safe.
 */
final class Outsiders {
  /** How long a seed's machine has to accept or refuse a connection. */
  private static final Duration CONNECT = Duration.ofSeconds(2);

  /** How often Akka's timeout is started again within its duration. */
  private static final int RESTARTS = 3;

  private final List<String> seeds;
  private final String self;
  private final Duration timeout;
  private final long startNs;
  private Optional<Long> postponedNs = Optional.empty();

  /** What is known about a seed that is not a member of this node's cluster. */
  enum Seed {
    /** Its machine does not respond, or its name does not resolve. */
    SILENT,
    /** No node listens at its address. */
    STOPPED,
    /** It has replied that it is looking for a cluster. */
    JOINING,
    /** It holds a connection, so it is in another cluster, or is paused. */
    OUTSIDE
  }

  /**
   * Creates the policy of the node at the address {@code self}.
   *
   * @param timeout after which Akka lets the first seed create a cluster without the others'
   *     replies
   */
  Outsiders(String self, List<String> seeds, Duration timeout, long startNs) {
    this.self = self;
    this.seeds = seeds;
    this.timeout = timeout;
    this.startNs = startNs;
  }

  /**
   * Returns the seeds with which a node that is in no cluster must start Akka's seed node process
   * again; empty to let that run on. Each start postpones the timeout.
   */
  Optional<List<String>> rejoin(Map<String, Seed> others, long nowNs) {
    if (!seeds.getFirst().equals(self)) {
      return Optional.empty(); // only the first seed creates a cluster
    }
    if (others.containsValue(Seed.OUTSIDE)) {
      if (postponedNs.filter(last -> nowNs - last < timeout.toNanos() / RESTARTS).isPresent()) {
        return Optional.empty();
      }
      postponedNs = Optional.of(nowNs);
      return Optional.of(seeds);
    }
    if (postponedNs.isEmpty() || nowNs - startNs < timeout.toNanos()) {
      return Optional.empty();
    }
    // The absent seeds have had their time. Without them, Akka need not wait for another timeout.
    postponedNs = Optional.empty();
    return Optional.of(
        seeds.stream().filter(it -> it.equals(self) || others.get(it) == Seed.JOINING).toList());
  }

  /** Returns whether the cluster that this node is in may begin a mesh. */
  boolean mayBeginMesh(Map<String, Seed> others, long nowNs) {
    boolean hasWaited = nowNs - startNs >= Math.min(CONNECT.toNanos(), timeout.toNanos());
    return Collections.disjoint(
        others.values(), hasWaited ? Set.of(Seed.OUTSIDE) : Set.of(Seed.OUTSIDE, Seed.SILENT));
  }

  /** Returns why this node waits, with the remedy; empty while a wait is still normal. */
  Optional<String> reason(Map<String, Seed> others, boolean isMember, long nowNs) {
    List<String> outside = seeds.stream().filter(it -> others.get(it) == Seed.OUTSIDE).toList();
    boolean waitsForAkka = !isMember && !seeds.getFirst().equals(self); // and Akka logs that
    if (outside.isEmpty() || waitsForAkka || nowNs - startNs < timeout.toNanos()) {
      return Optional.empty();
    }
    String wait =
        isMember
            ? "this node starts no rank and is not ready, because the seed nodes %s run outside its"
                + " cluster, and may be running the same ranks. If they are in the right cluster,"
                + " stop all nodes of this one, and start them again."
            : "this node is waiting to join the seed nodes %s, and creates no cluster beside them."
                + " They accept connections, but have not admitted it. They may be paused, or have"
                + " another ActorSystem name or other TLS settings.";
    return Optional.of(
        wait.formatted(outside)
            + " To go on without them, stop them, or remove them from akka.cluster.seed-nodes");
  }
}
