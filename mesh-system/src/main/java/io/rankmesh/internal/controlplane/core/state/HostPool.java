package io.rankmesh.internal.controlplane.core.state;

import static java.util.Objects.requireNonNull;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.HostResources;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.internal.settings.Addresses;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All hosts that have announced themselves, with the worlds that use each. */
public final class HostPool {
  /** Orders hosts by number of worlds, then by address. Worlds take the first one. */
  private static final Comparator<Entry> BY_LOAD =
      Comparator.comparingInt((Entry entry) -> entry.worlds.size())
          .thenComparing(e -> e.host.node());

  /** Maximum number of hosts that an error lists. */
  private static final int MAX_LISTED = 20;

  private final Map<String, Entry> byNode = new HashMap<>();
  private final Map<ClusterNode, HostVersion> versions = new HashMap<>();
  private final Map<HostNode, HostResources> resources = new HashMap<>();
  private final Map<ClusterNode, Instant> unreachable = new HashMap<>();
  private final Map<HostNode, String> faults = new LinkedHashMap<>();
  private final Map<HostNode, Boolean> drains = new LinkedHashMap<>();
  private final Set<ClusterNode> leaving = new LinkedHashSet<>();
  private final Map<WorldId, Map<HostNode, ServiceReport>> declarations = new TreeMap<>();
  private final NavigableSet<Entry> spare = new TreeSet<>(BY_LOAD);

  /** Includes each declared service that has no world, so that no input has to visit all. */
  private final Set<WorldId> mayLackWorld = new TreeSet<>();

  /** How many of the spare hosts each world uses. */
  private final Map<WorldId, Integer> usedSpares = new HashMap<>();

  private record Entry(HostNode host, Set<WorldId> worlds) {}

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
        .or(() -> all().stream().filter(h -> Addresses.names(address, h.node())).findFirst());
  }

  /** Returns whether this incarnation of the host is still registered. */
  public boolean contains(HostNode host) {
    return on(host.node()).filter(host::equals).isPresent();
  }

  public void add(HostNode host) {
    Entry entry = new Entry(host, new TreeSet<>());
    byNode.put(host.node(), entry);
    enlist(entry);
  }

  /** Removes the host of a node that is gone, or one that was asked to shut down. */
  void remove(String node) {
    Entry entry = byNode.remove(node);
    if (entry != null) {
      versions.remove(entry.host.clusterNode());
      resources.remove(entry.host);
      declarations.values().forEach(hosts -> hosts.remove(entry.host));
      declarations.values().removeIf(Map::isEmpty);
      delist(entry);
    }
  }

  /** Sets the version of a host, which may not have announced itself yet. */
  public void hasVersion(ClusterNode node, HostVersion version) {
    versions.put(node, version);
  }

  /** Returns the order of hosts by version: the newest first, and an unknown one last. */
  public Comparator<HostNode> newestFirst() {
    Comparator<HostVersion> order = Comparator.nullsLast(Comparator.reverseOrder());
    return (a, b) -> order.compare(versions.get(a.clusterNode()), versions.get(b.clusterNode()));
  }

  public String versionOf(HostNode host) {
    return Optional.ofNullable(versions.get(host.clusterNode())).map(HostVersion::text).orElse("");
  }

  /** Returns whether the hosts that have declared services differ in their versions. */
  public boolean haveMixedVersions() {
    return declarations.values().stream()
            .flatMap(hosts -> hosts.keySet().stream())
            .map(this::versionOf)
            .distinct()
            .count()
        > 1;
  }

  /** Records what a registered host offers to services. */
  public void hasResources(HostNode host, HostResources offered) {
    resources.put(host, offered);
  }

  public HostResources resourcesOf(HostNode host) {
    return resources.getOrDefault(host, HostResources.NONE);
  }

  /** Records the state of a service on a registered host. */
  public void declare(HostNode host, WorldId service, ServiceReport report) {
    declarations.computeIfAbsent(service, first -> new LinkedHashMap<>()).put(host, report);
    mayLackWorld.add(service);
  }

  void worldRemoved(WorldId world) {
    if (declarations.containsKey(world)) {
      mayLackWorld.add(world);
    }
  }

  /** Returns the declared services that have no world, ordered by name. */
  public List<WorldId> declaredWithoutWorld(Predicate<WorldId> hasWorld) {
    mayLackWorld.removeIf(service -> !declarations.containsKey(service) || hasWorld.test(service));
    return List.copyOf(mayLackWorld);
  }

  /** Returns the hosts that have declared each service, with the latest report of each. */
  public Map<WorldId, Map<HostNode, ServiceReport>> declarations() {
    return Collections.unmodifiableMap(declarations);
  }

  /** Marks a node as unreachable, whether or not it is a host. */
  public void unreachable(ClusterNode node, Instant now) {
    change(node, () -> unreachable.putIfAbsent(node, now));
  }

  public void reachable(ClusterNode node) {
    change(node, () -> unreachable.remove(node));
  }

  /** Forgets the version of a removed node, and that it was unreachable or leaving. */
  public void forget(ClusterNode node) {
    reachable(node);
    leaving.remove(node);
    versions.remove(node);
  }

  /** Marks a node as shutting down, even if its host has not announced itself yet. */
  public void leaving(ClusterNode node) {
    change(node, () -> leaving.add(node));
  }

  public boolean isLeaving(ClusterNode node) {
    return leaving.contains(node);
  }

  /** Returns a node that is shutting down in order. */
  public Optional<ClusterNode> anyLeavingNode() {
    return leaving.stream().findFirst();
  }

  /** Returns whether a host is being drained, or its node is shutting down. */
  public boolean isGivingUpRanks(HostNode host) {
    return isDraining(host) || isLeaving(host.clusterNode());
  }

  public boolean isUnreachable(ClusterNode node) {
    return unreachable.containsKey(node);
  }

  public Optional<Instant> unreachableSince(ClusterNode node) {
    return Optional.ofNullable(unreachable.get(node));
  }

  /** Returns the unreachable hosts, in any order. */
  Stream<HostNode> unreachableHosts() {
    return unreachable.keySet().stream().flatMap(node -> on(node).stream());
  }

  /**
   * Returns whether most hosts are unreachable, which suggests that the control plane itself is cut
   * off.
   */
  public boolean areMostUnreachable() {
    return 2 * unreachableHosts().count() > byNode.size();
  }

  /** Returns the hosts that are being drained, each with whether its drain is forced. */
  public Map<HostNode, Boolean> drains() {
    return Collections.unmodifiableMap(drains);
  }

  public boolean isDraining(HostNode host) {
    return drains.containsKey(host);
  }

  void drain(HostNode host, boolean isForced) {
    change(host.clusterNode(), () -> drains.put(host, isForced));
  }

  void cancelDrain(HostNode host) {
    change(host.clusterNode(), () -> drains.remove(host));
  }

  /** Sets why a host can't start processes, or that it can. Returns whether that is a change. */
  boolean fault(HostNode host, Optional<String> fault) {
    return fault.isPresent()
        ? contains(host) && !fault.get().equals(faults.put(host, fault.get()))
        : faults.remove(host) != null;
  }

  /**
   * Returns the hosts that can't start the ranks of a world, with the causes. Local procs need no
   * process.
   */
  public Map<HostNode, String> brokenFor(WorldState world) {
    return world.hasLocalProcs() ? Map.of() : Collections.unmodifiableMap(faults);
  }

  /** Returns whether the host may get ranks of the world. */
  public boolean isUsable(HostNode host, WorldState world) {
    return isUsable(host) && !brokenFor(world).containsKey(host) && world.workload().canRunOn(host);
  }

  private boolean isUsable(HostNode host) {
    return contains(host) && !isUnreachable(host.clusterNode()) && !isGivingUpRanks(host);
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
        .filter(entry -> entry.worlds.isEmpty())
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
            Comparator.comparingLong((HostNode host) -> host.incarnation().number())
                .thenComparing(HostNode::node))
        .toList();
  }

  /**
   * Returns the spare hosts that the world does not use yet: the newest version first, then the
   * least used.
   */
  public Stream<HostNode> spareFor(WorldState world) {
    Map<HostNode, String> broken = brokenFor(world);
    return spare.stream()
        .filter(entry -> !entry.worlds.contains(world.id()))
        // Stop at the last host that can match.
        .limit(spare.size() - usedSpares.getOrDefault(world.id(), 0))
        .map(entry -> entry.host)
        .filter(host -> !broken.containsKey(host) && world.workload().canRunOn(host))
        .sorted(newestFirst());
  }

  /** Returns the worlds that use this incarnation of the host, ordered by name. */
  List<WorldId> worldsOn(HostNode host) {
    return contains(host) ? List.copyOf(requireNonNull(byNode.get(host.node())).worlds) : List.of();
  }

  /** Sets whether a world uses the host. Does nothing if a newer host runs on the node. */
  void used(HostNode host, WorldId world, boolean isUsed) {
    if (contains(host)) {
      Entry entry = requireNonNull(byNode.get(host.node()));
      boolean isSpare = spare.remove(entry);
      boolean hasChanged = isUsed ? entry.worlds.add(world) : entry.worlds.remove(world);
      if (isSpare) {
        spare.add(entry);
        count(world, !hasChanged ? 0 : isUsed ? 1 : -1);
      }
    }
  }

  private void change(ClusterNode node, Runnable edit) {
    Optional<Entry> entry = Optional.ofNullable(byNode.get(node.address()));
    entry.ifPresent(this::delist);
    edit.run();
    entry.ifPresent(this::enlist);
  }

  private void enlist(Entry entry) {
    if (entry.host.dedicated().isEmpty() && isUsable(entry.host) && spare.add(entry)) {
      entry.worlds.forEach(world -> count(world, 1));
    }
  }

  private void delist(Entry entry) {
    if (spare.remove(entry)) {
      entry.worlds.forEach(world -> count(world, -1));
    }
  }

  private void count(WorldId world, int by) {
    usedSpares.merge(world, by, Integer::sum);
    usedSpares.remove(world, 0);
  }

  /**
   * Returns the health for the procs of an unreachable node. If the node is a host, the result
   * names it as the cause.
   */
  public ProcHealth unreachableHealth(ClusterNode node) {
    return new ProcHealth.Unreachable(on(node).map(HostNode::node));
  }
}
