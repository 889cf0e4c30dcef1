package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.topology.WorldId;
import java.lang.module.ModuleDescriptor.Version;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All hosts that have announced themselves, with the number of worlds that use each. */
public final class HostPool {
  /** Orders hosts by number of worlds, then by address. Worlds take the first one. */
  private static final Comparator<Entry> BY_LOAD =
      Comparator.comparingInt((Entry entry) -> entry.load).thenComparing(e -> e.host.node());

  /** Maximum number of hosts that an error lists. */
  private static final int MAX_LISTED = 20;

  private static final Version NO_VERSION = Version.parse("0");

  private final Map<String, Entry> byNode = new HashMap<>();
  private final Map<ClusterNode, Version> versions = new HashMap<>();
  private final NavigableSet<Entry> spare = new TreeSet<>(BY_LOAD);

  private static final class Entry {
    final HostNode host;
    int load;
    boolean reachable = true;
    boolean draining;

    Entry(HostNode host) {
      this.host = host;
    }

    boolean isForAnyWorld() {
      return host.dedicated().isEmpty() && reachable && !draining;
    }
  }

  /** Returns the host on the node, if any. */
  public Optional<HostNode> on(String node) {
    return Optional.ofNullable(byNode.get(node)).map(entry -> entry.host);
  }

  /** Returns the host on this incarnation of the node, if any. */
  public Optional<HostNode> on(ClusterNode node) {
    return on(node.address()).filter(host -> host.clusterNode().equals(node));
  }

  /** Returns the host at an address such as {@code 10.0.0.1:25520}, with or without its prefix. */
  public Optional<HostNode> named(String address) {
    return on(address)
        .or(() -> all().stream().filter(h -> h.node().endsWith("@" + address)).findFirst());
  }

  /** Returns whether this incarnation of the host is still registered. */
  public boolean contains(HostNode host) {
    return on(host.node()).filter(host::equals).isPresent();
  }

  /** Returns whether the node belongs to a host. */
  public boolean isHost(String node) {
    return byNode.containsKey(node);
  }

  public void add(HostNode host) {
    Entry entry = new Entry(host);
    byNode.put(host.node(), entry);
    enlist(entry);
  }

  /** Removes the host of a node that is gone, or one that was asked to shut down. */
  public void remove(String node) {
    Entry entry = byNode.remove(node);
    if (entry != null) {
      versions.remove(entry.host.clusterNode());
      spare.remove(entry);
    }
  }

  /** Sets the version of a host, which may not have announced itself yet. */
  public void hasVersion(ClusterNode node, String version) {
    try {
      versions.put(node, Version.parse(version));
    } catch (IllegalArgumentException e) {
      versions.remove(node); // an application that embeds a host may use any text
    }
  }

  /** Returns the order of hosts by version, the newest first. */
  public Comparator<HostNode> newestFirst() {
    return Comparator.comparing(
        host -> versions.getOrDefault(host.clusterNode(), NO_VERSION), Comparator.reverseOrder());
  }

  /** Sets whether the host is reachable. Unreachable hosts are not assigned to worlds. */
  public void reachable(ClusterNode node, boolean reachable) {
    on(node).ifPresent(host -> change(host.node(), entry -> entry.reachable = reachable));
  }

  /** Returns whether the host is still registered, is reachable and may get ranks. */
  public boolean isUsable(HostNode host) {
    return contains(host) && byNode.get(host.node()).reachable && !byNode.get(host.node()).draining;
  }

  /** Sets whether the host is being drained. Such a host gets no ranks. */
  void draining(HostNode host, boolean draining) {
    change(host.node(), entry -> entry.draining = draining);
  }

  /** Returns the hosts that any world may use, the least used one first. */
  public Stream<HostNode> spare() {
    return spare.stream().map(entry -> entry.host);
  }

  /** Returns all hosts, ordered by node. */
  public List<HostNode> all() {
    return byNode.values().stream()
        .map(entry -> entry.host)
        .sorted(Comparator.comparing(HostNode::node))
        .toList();
  }

  /** Returns a text that names some hosts, for errors about an unknown one. */
  public String description() {
    return byNode.isEmpty()
        ? "no hosts are running"
        : all().stream()
            .limit(MAX_LISTED)
            .map(HostNode::node)
            .collect(Collectors.joining(", ", "the hosts are on ", ""));
  }

  /** Returns the nodes of hosts that no world uses, in order. */
  public List<String> idle() {
    return byNode.values().stream()
        .filter(entry -> entry.load == 0)
        .map(entry -> entry.host.node())
        .sorted()
        .toList();
  }

  /** Returns the hosts that were started for the world, oldest first. */
  public List<HostNode> dedicatedTo(WorldId world) {
    return byNode.values().stream()
        .map(entry -> entry.host)
        .filter(host -> host.dedicated().filter(id -> id.serves().equals(world)).isPresent())
        .sorted(
            Comparator.comparingLong((HostNode host) -> host.incarnation().start())
                .thenComparing(HostNode::node))
        .toList();
  }

  /** Returns whether any world may use the host: it is reachable and not dedicated. */
  public boolean isForAnyWorld(HostNode host) {
    return byNode.get(host.node()).isForAnyWorld();
  }

  /** Returns the least used host that is available to any world and not yet used by this one. */
  public Optional<HostNode> spareFor(WorldState world) {
    for (Entry entry : spare) {
      if (!world.hosts().isOn(entry.host.node())) {
        return Optional.of(entry.host);
      }
    }
    return Optional.empty();
  }

  public void use(HostNode host) {
    change(host.node(), entry -> entry.load++);
  }

  /**
   * Releases a host after a world has stopped. Does nothing if a newer host runs on the node,
   * because the world did not use that one.
   */
  public void release(HostNode host) {
    if (contains(host)) {
      change(host.node(), entry -> entry.load = Math.max(0, entry.load - 1));
    }
  }

  private void change(String node, Consumer<Entry> how) {
    Entry entry = byNode.get(node);
    spare.remove(entry);
    how.accept(entry);
    enlist(entry);
  }

  private void enlist(Entry entry) {
    if (entry.isForAnyWorld()) {
      spare.add(entry);
    }
  }
}
