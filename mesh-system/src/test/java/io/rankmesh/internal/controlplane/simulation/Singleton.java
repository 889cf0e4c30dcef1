package io.rankmesh.internal.controlplane.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The control plane, which runs on the oldest of its nodes and moves when that node is removed.
 * Nodes that are no longer members keep using the last one they knew.
 */
final class Singleton {
  private final VirtualClock clock;
  private final Cluster cluster;
  private final Store store;
  private final Function<Node, Plane> start;
  private final List<Plane> all = new ArrayList<>();
  private final NavigableMap<Long, Plane> byStart = new TreeMap<>();
  private Optional<Plane> current = Optional.empty();
  private boolean isFree = true;
  private long freeAt;

  /** When a predecessor that was downed must have stopped. Until then, messages are stashed. */
  private long loadsAt;

  private long presentSince = -1;

  Singleton(VirtualClock clock, Cluster cluster, Store store, Function<Node, Plane> start) {
    this.clock = clock;
    this.cluster = cluster;
    this.store = store;
    this.start = start;
  }

  void tick() {
    all.removeIf(plane -> !plane.node.isAlive());
    all.forEach(Plane::lookAtCluster);
    if (!isFree && !cluster.isMember(current.orElseThrow().node)) {
      isFree = true;
      freeAt = clock.now();
      loadsAt = clock.now() + Times.MARGIN;
    }
    if (isFree && clock.now() >= freeAt && cluster.hasKeptSide()) {
      cluster.oldestVoter().ifPresent(oldest -> startOn(oldest.node));
    }
    if (!isPresent()) {
      presentSince = -1;
    } else if (presentSince < 0) {
      presentSince = clock.now();
    }
  }

  /** The node leaves: its control plane ends, and the next one starts. */
  void leaves(Node node) {
    if (!isFree && current.orElseThrow().node == node) {
      isFree = true;
      freeAt = clock.now() + clock.between(100, 500);
    }
  }

  /** Returns the control plane that receives messages from this node. */
  Optional<Plane> seenFrom(Node node) {
    return node.wasRemoved()
        ? Optional.ofNullable(byStart.lowerEntry(node.removedAt())).map(Map.Entry::getValue)
        : current;
  }

  Optional<Plane> current() {
    return current;
  }

  /** Returns whether the newest control plane has taken over and can act. */
  boolean isPresent() {
    return current
        .filter(plane -> plane.node.isRunning() && cluster.isOnKeptSide(plane.node))
        .filter(plane -> plane.hasTakenOver() && cluster.reachesQuorum(plane.node))
        .filter(plane -> !store.isFull())
        .isPresent();
  }

  /** Returns for how long a control plane has been available, or 0 if there is none. */
  long presentMillis() {
    return presentSince < 0 ? 0 : clock.now() - presentSince;
  }

  private void startOn(Node node) {
    isFree = false;
    Plane plane = start.apply(node);
    all.add(plane);
    byStart.put(clock.now(), plane);
    current = Optional.of(plane);
    node.later(loadsAt - clock.now(), plane::start);
  }
}
