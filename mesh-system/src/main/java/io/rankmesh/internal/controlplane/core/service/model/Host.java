package io.rankmesh.internal.controlplane.core.service.model;

import io.rankmesh.internal.controlplane.core.service.model.Snapshot.Availability;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.NodeInfo;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.service.ServiceNode;
import io.rankmesh.service.WaitReason;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One node as a host of one service. */
public final class Host {
  private final Service service;
  private final Optional<NodeInfo> node;
  private final ServiceReport report;
  private final Room room;
  private final Availability availability;
  private final String version;
  private final @Nullable String zone;
  private final boolean hasIncomingVersion;
  private final Set<ServiceRank> ranks = new LinkedHashSet<>();
  private final Set<Shard> faultyShards = new LinkedHashSet<>();
  private final Set<Integer> blockedShards;
  private NodeState state = NodeState.NEW;
  private boolean hadRanks;
  private long load;
  private double size = 1;

  /**
   * @param node empty for a host that has ranks of the service, but has not reported it to this
   *     control plane
   */
  Host(Service service, Optional<NodeInfo> node, ServiceReport report, Room room) {
    this.service = service;
    this.node = node;
    this.report = report;
    this.room = room;
    this.availability = node.map(NodeInfo::availability).orElse(Availability.UNREACHABLE);
    this.version = node.map(NodeInfo::version).orElse("");
    this.zone = node.flatMap(it -> it.resources().zone()).orElse(null);
    this.hasIncomingVersion = version.equals(service.cluster().incomingVersion());
    this.blockedShards = report.loads().blocked().orElse(Set.of());
    Stream.concat(report.failed().ranks().stream(), report.loads().overdue().stream())
        .forEach(rank -> faultyShards.add(service.shardOf(rank)));
    faultyShards.forEach(shard -> shard.faultyHosts().add(this));
    storedShards().forEach(Shard::markStored);
    room.hosts().add(this);
  }

  // The node

  public Service service() {
    return service;
  }

  public HostNode id() {
    return node.orElseThrow().id();
  }

  public ServiceReport report() {
    return report;
  }

  public Room room() {
    return room;
  }

  public Availability availability() {
    return availability;
  }

  public boolean isUsable() {
    return availability == Availability.USABLE;
  }

  public NodeState state() {
    return state;
  }

  /** Only the step that assesses the rollout calls this, before the first phase. */
  public void enter(NodeState next) {
    state = next;
  }

  boolean isInZoneOf(Host other) {
    return zone != null && zone.equals(other.zone);
  }

  public boolean hasVersionOf(Host other) {
    return version.equals(other.version);
  }

  public boolean isOlderThan(Host other) {
    return id().incarnation().number() < other.id().incarnation().number();
  }

  public boolean hasIncomingVersion() {
    return hasIncomingVersion;
  }

  /** Returns the size of a rank on this host. Another release may declare another one. */
  public long bytesOf(ServiceRank rank) {
    return report.bytesOf(rank.shard().number());
  }

  /** Returns whether a further rank fits beside those that the plan has on the node so far. */
  public boolean hasRoomFor(ServiceRank rank) {
    return bytesOf(rank) <= Math.max(0, room.freeBytes());
  }

  public boolean isTooSmallFor(ServiceRank rank) {
    return bytesOf(rank) > room.capacityBytes();
  }

  public ServiceNode describe(Optional<WaitReason> whyNotReady) {
    return new ServiceNode(
        id().node(),
        Optional.ofNullable(zone),
        version,
        report.rankBytes(),
        report.replicas().map(replicas -> (int) replicas.sum(service.shards().size())),
        room.capacityBytes(),
        Math.min(room.peakBytes(), room.capacityBytes()), // the rest waits for room
        whyNotReady);
  }

  // Its ranks

  /** Returns the ranks that the plan has on this host so far. */
  public Collection<ServiceRank> ranks() {
    return ranks;
  }

  public int rankCount() {
    return ranks.size();
  }

  /** Returns the sum of the {@linkplain Shard#weight weights} of its {@link #ranks}. */
  public long load() {
    return load;
  }

  /**
   * Returns its capacity relative to the mean of the usable hosts. For a service that declares no
   * sizes, all hosts are equally large.
   */
  public double size() {
    return size;
  }

  void compareWith(double meanCapacity) {
    size = Math.max(1, room.capacityBytes()) / meanCapacity;
  }

  /** Returns its {@link #load} if all usable hosts were filled to the same share. */
  public double fairLoad() {
    return fairLoadAmong(service.usableHosts());
  }

  /** Returns its {@link #fairLoad} if this many nodes shared the service. */
  public double fairLoadAmong(int nodes) {
    return service.weight() * size / Math.max(1, nodes);
  }

  /**
   * Returns how much a further weight would take the host away from its {@link #fairLoad}, if it
   * had some load; negative if it would come closer. Ranks can't be divided, so all loads between
   * the two nearest multiples of the largest one count as fair, with a margin of a quarter of it,
   * or ranks that are slightly smaller would just miss the range.
   */
  public double unfairness(long someLoad, long added) {
    double unit = service.largestWeight();
    double lower = (Math.floor(fairLoad() / unit) - 0.25) * unit;
    double upper = lower + 1.5 * unit;
    double before = someLoad - Math.clamp((double) someLoad, lower, upper);
    double after = someLoad + added - Math.clamp((double) (someLoad + added), lower, upper);
    return (after - before) * (after + before) / size;
  }

  /** Returns whether any rank was on this host or on its way there before this plan. */
  public boolean hadRanks() {
    return hadRanks;
  }

  /** Returns whether a rank takes memory here, whatever the plan decides. */
  public boolean holds(ServiceRank rank) {
    return rank.runsOn(this) || report.loads().held().contains(rank.number());
  }

  void addFromSnapshot(ServiceRank rank) {
    hadRanks = true;
    add(rank);
  }

  void add(ServiceRank rank) {
    ranks.add(rank);
    load += rank.shard().weight();
    room.count(rank.shard(), 1);
    room.count(bytesOf(rank), holds(rank) ? 0 : bytesOf(rank));
  }

  void remove(ServiceRank rank) {
    ranks.remove(rank);
    load -= rank.shard().weight();
    room.count(rank.shard(), -1);
    room.count(-bytesOf(rank), holds(rank) ? 0 : -bytesOf(rank));
  }

  // Its shards

  /** Returns the shards whose files are here, in order. */
  public Stream<Shard> storedShards() {
    return report.localShards().stream().sorted().map(service.shards()::get);
  }

  public boolean hasFilesOf(Shard shard) {
    return !report.localShards().isEmpty() && report.localShards().contains(shard.number());
  }

  /** Returns the ranks that have failed to start here, wherever they are now. */
  public Stream<ServiceRank> failedRanks() {
    return report.failed().ranks().stream().sorted().map(service::rankOrReplica);
  }

  /** Returns the ranks whose loads are overdue here. */
  public Stream<ServiceRank> overdueRanks() {
    return report.loads().overdue().stream().map(service::rankOrReplica);
  }

  /** Returns the shards of which a replica has failed to start here, or has an overdue load. */
  public Set<Shard> faultyShards() {
    return faultyShards;
  }

  public boolean hasFaultWith(Shard shard) {
    return !faultyShards.isEmpty() && faultyShards.contains(shard);
  }

  /** Returns whether a rank is unlikely to start here. */
  public boolean isDoubtfulFor(ServiceRank rank) {
    return !state.isHealthy() || hasFaultWith(rank.shard());
  }

  /** Returns the shards that can't load here, because a call into the application is stuck. */
  public Stream<Shard> blockedShards() {
    return blockedShards.stream().map(service.shards()::get);
  }

  public boolean isBlockedFor(Shard shard) {
    return !blockedShards.isEmpty() && blockedShards.contains(shard.number());
  }
}
