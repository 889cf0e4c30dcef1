package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.protocol.Epoch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * What each control-plane node has stored, in its memory and on its disk. A node that starts again
 * has what is on its disk.
 */
final class Replicas {
  private static final long GOSSIP = 1_000;

  private final VirtualClock clock;
  private final Function<Node, List<Node>> reachable;
  private final Map<Node, StoredRecords> memories = new LinkedHashMap<>();
  private final Map<String, StoredRecords> disks = new LinkedHashMap<>();

  /**
   * @param reachable returns the running members that a node reaches, with the node itself
   */
  Replicas(VirtualClock clock, Function<Node, List<Node>> reachable) {
    this.clock = clock;
    this.reachable = reachable;
    clock.every(GOSSIP, this::gossip);
  }

  void starts(Node node) {
    memories.put(node, disks.getOrDefault(node.id.address(), StoredRecords.NONE));
  }

  /** Returns the merged version of a random majority, which the node then has, too. */
  StoredRecords read(Node node, int majority) {
    StoredRecords merged = StoredRecords.NONE;
    for (Node other : some(node, majority)) {
      merged = merged.merge(memory(other));
    }
    write(node, merged);
    return merged;
  }

  /** Changes the version of this node only, and returns it. */
  StoredRecords change(Node node, Epoch by, Collection<WorldRecord> changed) {
    write(node, memory(node).with(by, changed));
    return memory(node);
  }

  /** Writes to the node and to a random majority. The other nodes receive the version later. */
  void write(Node node, int majority, StoredRecords version) {
    write(node, version);
    some(node, majority).forEach(other -> write(other, version));
  }

  private StoredRecords memory(Node node) {
    return memories.getOrDefault(node, StoredRecords.NONE);
  }

  private List<Node> some(Node node, int majority) {
    List<Node> others = new ArrayList<>(reachable.apply(node));
    List<Node> chosen = new ArrayList<>();
    if (others.remove(node)) {
      chosen.add(node);
    }
    while (chosen.size() < majority) {
      Node next = clock.any(others);
      others.remove(next);
      chosen.add(next);
    }
    return chosen;
  }

  private void write(Node node, StoredRecords version) {
    StoredRecords merged = memory(node).merge(version);
    if (merged != memory(node)) {
      memories.put(node, merged);
      disks.put(node.id.address(), merged);
    }
  }

  private void gossip() {
    memories.keySet().removeIf(node -> !node.isAlive());
    if (isConverged()) {
      return;
    }
    for (Node node : List.copyOf(memories.keySet()).stream().filter(Node::isRunning).toList()) {
      List<Node> others = reachable.apply(node);
      if (!others.isEmpty()) {
        write(clock.any(others), memory(node));
      }
    }
  }

  private boolean isConverged() {
    StoredRecords first = null;
    for (StoredRecords memory : memories.values()) {
      if (first != null && memory != first) {
        return false;
      }
      first = memory;
    }
    return true;
  }
}
