package io.rankmesh.internal.controlplane.core.service;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.internal.controlplane.core.service.allocation.Allocator;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState;
import io.rankmesh.internal.controlplane.core.state.Workload;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.internal.protocol.service.ShardMap;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.service.ServiceNode;
import io.rankmesh.service.WaitReason;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The state that a service has in addition to that of any world: the reports about its {@link
 * ServiceMembers}, its {@link ServiceReplicas}, its {@link LastPlan}, its {@link Absences} and its
 * {@link Rescues}.
 */
public final class ServiceWorkload implements Workload {
  private final MeshState mesh;
  private final WorldState world;
  private final ServiceMembers members;
  private final ServiceReplicas replicas;
  private final Absences absences;
  private final Rescues rescues;
  private LastPlan lastPlan = LastPlan.NONE;

  private ServiceWorkload(MeshState mesh, WorldState world) {
    this.mesh = mesh;
    this.world = world;
    this.members = new ServiceMembers(mesh.hosts(), world);
    this.replicas = new ServiceReplicas(mesh, world);
    this.absences = new Absences(mesh, world);
    this.rescues = new Rescues(mesh, world);
  }

  /** Creates the workload of a world that has just received its request. */
  public static Workload createIfService(MeshState mesh, WorldState world) {
    return world.request().orElseThrow().environment() instanceof Environment.Service
        ? new ServiceWorkload(mesh, world)
        : Workload.PLAIN;
  }

  public static boolean isService(WorldState world) {
    return world.workload() instanceof ServiceWorkload;
  }

  /** Returns the workload of a world that {@linkplain #isService is a service}. */
  public static ServiceWorkload of(WorldState service) {
    return (ServiceWorkload) service.workload();
  }

  /**
   * Returns the worlds of the declared services, unless they are being stopped, ordered by name.
   */
  public static List<WorldState> allIn(MeshState mesh) {
    return mesh.hosts().declarations().keySet().stream()
        .flatMap(id -> mesh.converging(id).stream())
        .filter(ServiceWorkload::isService)
        .toList();
  }

  public ServiceMembers members() {
    return members;
  }

  public ServiceReplicas replicas() {
    return replicas;
  }

  public Absences absences() {
    return absences;
  }

  public Rescues rescues() {
    return rescues;
  }

  public LastPlan lastPlan() {
    return lastPlan;
  }

  /** Records the result of a round of planning. */
  void lastPlan(LastPlan next) {
    if (!next.unplaced().equals(lastPlan.unplaced())
        || !next.delayedMoves().equals(lastPlan.delayedMoves())) {
      world.unpublished().status();
    }
    lastPlan = next;
  }

  // Placement

  @Override
  public boolean placesRanks() {
    return true;
  }

  @Override
  public Map<Integer, HostNode> chooseHosts(List<Integer> ranks, Predicate<HostNode> isPermitted) {
    Snapshot snapshot = AllocatorInput.of(mesh, Snapshot.Membership.STABLE, new Resizes());
    return Allocator.move(snapshot, world.id(), ranks, isPermitted);
  }

  @Override
  public boolean canRunOn(HostNode host) {
    return members.on(host).isPresent();
  }

  @Override
  public Optional<ShardMap> shards() {
    return Optional.of(replicas.map());
  }

  @Override
  public Optional<Refusal> setReplicas(Change.SetReplicas change) {
    return replicas.request(change.shards(), change.replicas());
  }

  @Override
  public int countUnplaced() {
    return world.ranks().countWithoutPlace();
  }

  @Override
  public Optional<WaitReason> whyUnplaced(int rank) {
    return lastPlan.whyUnplaced(rank);
  }

  @Override
  public boolean isAboutToStart() {
    return world.ranks().count(RankState.Starting.class) > 0
        || (world.isConverging() && members.awaitsPlan());
  }

  /**
   * Returns whether a service that the host has declared after this one still has members on nodes
   * that shut down. They may need this one for their last writes.
   */
  @Override
  public boolean awaitsOtherStops(HostNode host) {
    int own = members.on(host).map(ServiceReport::position).orElse(Integer.MAX_VALUE);
    return allIn(mesh).stream()
        .map(ServiceWorkload::of)
        .filter(later -> later.members.on(host, report -> report.position() > own))
        .anyMatch(ServiceWorkload::runsOnLeavingNode);
  }

  private boolean runsOnLeavingNode() {
    return members
        .hosts()
        .filter(host -> mesh.hosts().isLeaving(host.clusterNode()))
        .anyMatch(host -> !world.hosts().processesOn(host).isEmpty());
  }

  @Override
  public Duration preparationTime() {
    return members
        .hosts()
        .flatMap(host -> members.on(host).flatMap(ServiceReport::leaveTimeout).stream())
        .max(Comparator.naturalOrder())
        .orElse(Duration.ZERO);
  }

  @Override
  public Optional<String> obstacle(ProcSlot slot) {
    return members
        .whyStuck(slot)
        .map(Object::toString)
        .or(() -> members.awaitedPreparation(slot).map(host -> "being prepared on " + host.node()))
        .or(() -> whyDelayed(slot));
  }

  private Optional<String> whyDelayed(ProcSlot slot) {
    return lastPlan.delayedMoves().stream()
        .filter(delay -> slot.state().isActive() && delay.ranks().contains(slot.rank()))
        .map(delay -> "waiting, because " + delay.explanation())
        .findAny();
  }

  // Health

  @Override
  public boolean restartsMembers() {
    return true;
  }

  @Override
  public boolean hasRestartLimit() {
    return false;
  }

  @Override
  public boolean stopsBeforeStoring() {
    return true;
  }

  @Override
  public Optional<WorldCause> failure(ProcSlot slot) {
    return members.failure(slot);
  }

  @Override
  public boolean hasFailures() {
    return members.hasFailures();
  }

  @Override
  public boolean lacksShard() {
    return members.lacksShard();
  }

  @Override
  public boolean isLoading(ProcSlot slot) {
    return members.isLoading(slot);
  }

  @Override
  public boolean isAnyLoading() {
    return members.isAnyLoading();
  }

  @Override
  public Stream<WorldCause> causes() {
    return members.causes();
  }

  @Override
  public List<ServiceNode> nodes() {
    return List.copyOf(lastPlan.nodes().values());
  }

  // Storage

  @Override
  public List<WorldRecord.Absence> storedAbsences() {
    return absences.all();
  }

  @Override
  public void load(WorldRecord.Created record) {
    replicas.load(record.replicas());
    absences.load(record.absences());
  }
}
