package io.rankmesh.internal.controlplane.core.service.model;

import io.rankmesh.internal.controlplane.core.service.model.Snapshot.Availability;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.NodeInfo;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.stream.Stream;

/** A {@link Snapshot} as a graph of objects, in which one plan records its decisions. */
public final class Cluster {
  private final Snapshot snapshot;
  private final Journal journal = new Journal();
  private final List<Service> services = new ArrayList<>();
  private final int usableNodes;
  private final int absentNodes;
  private final int zones;
  private final String incomingVersion;
  private final boolean hasResizedShards;
  private RolloutState state = RolloutState.STABLE;

  public Cluster(Snapshot snapshot) {
    this.snapshot = snapshot;
    List<NodeInfo> usable =
        snapshot.nodes().stream()
            .filter(node -> node.availability() == Availability.USABLE)
            .toList();
    this.usableNodes = usable.size();
    this.hasResizedShards = snapshot.services().stream().anyMatch(it -> !it.resized().isEmpty());
    this.absentNodes =
        snapshot.services().stream().mapToInt(it -> it.absences().size()).max().orElse(0);
    this.zones =
        (int) usable.stream().flatMap(node -> node.resources().zone().stream()).distinct().count();
    this.incomingVersion =
        usable.stream()
            .reduce((a, b) -> a.id().incarnation().number() > b.id().incarnation().number() ? a : b)
            .map(NodeInfo::version)
            .orElse("");
    IdentityHashMap<NodeInfo, Room> rooms = new IdentityHashMap<>();
    snapshot.nodes().forEach(node -> rooms.put(node, new Room(node)));
    snapshot.services().forEach(info -> services.add(new Service(this, info, rooms::get)));
  }

  public Snapshot snapshot() {
    return snapshot;
  }

  public Journal journal() {
    return journal;
  }

  public RolloutState state() {
    return state;
  }

  /** Only the step that assesses the rollout calls this, before the first phase. */
  public void enter(RolloutState next) {
    state = next;
  }

  public List<Service> services() {
    return services;
  }

  public Stream<Host> hosts() {
    return services.stream().flatMap(service -> service.hosts().stream());
  }

  public Stream<ServiceRank> ranks() {
    return services.stream().flatMap(service -> service.ranks().stream());
  }

  /** Returns whether any shard {@linkplain Shard#isResized is resized}. */
  public boolean hasResizedShards() {
    return hasResizedShards;
  }

  public int usableNodes() {
    return usableNodes;
  }

  /** Returns the number of nodes for whose return replicas may wait. */
  public int absentNodes() {
    return absentNodes;
  }

  /** Returns the number of zones that have usable nodes. */
  public int zones() {
    return zones;
  }

  /**
   * Returns the version of the node that has started last. In a rolling update, that is the version
   * that stays, even if it is a rollback.
   */
  String incomingVersion() {
    return incomingVersion;
  }
}
