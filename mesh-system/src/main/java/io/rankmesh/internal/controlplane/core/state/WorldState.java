package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.internal.protocol.service.ReplicaTable;
import io.rankmesh.internal.protocol.service.ShardMap;
import io.rankmesh.internal.rootcause.FailureHistory;
import io.rankmesh.protocol.host.ProcessGroup.RestartCounts;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.Recovery.Respawn;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import io.rankmesh.topology.WorldUid;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * One world: its request, and the parts of its state. {@link WorldGoal} holds what is desired,
 * {@link RankTable} what was observed.
 */
public final class WorldState {
  private final MeshState mesh;
  private final WorldId id;
  private final ChangeLog changes;
  private final WorkQueue queue;
  private final Unpublished unpublished;
  private final WorldGoal goal;
  private final RankTable ranks;
  private final WorldHosts hosts;
  private final RestartBudget budget = new RestartBudget(this);
  private final FailureHistory failures = new FailureHistory();
  private Optional<WorldRequest> request = Optional.empty();
  private long requestBytes;
  private WorldRecord.Group group =
      new WorldRecord.Group(Optional.empty(), RestartCounts.NONE, false);
  private WorldStatus status = new WorldStatus.AwaitingCreation();
  private boolean hasBeenLive;
  private Workload workload = Workload.PLAIN;
  private Optional<Instant> evictionAt = Optional.empty();
  private Duration evictionTimeout = Duration.ZERO;

  WorldState(MeshState mesh, WorldId id, ChangeLog changes) {
    this.mesh = mesh;
    this.id = id;
    this.changes = changes;
    this.unpublished = new Unpublished(mesh, this);
    this.goal = new WorldGoal(mesh, this);
    this.ranks = new RankTable(mesh, this);
    this.hosts = new WorldHosts(mesh, this);
    this.queue = new WorkQueue(() -> mesh.wake(this));
  }

  public WorldId id() {
    return id;
  }

  /** Marks the world's record to be stored. A world that is not created yet has none. */
  public void changed() {
    request.ifPresent(any -> mesh.changed(id));
  }

  /** Returns what subscribers have not been told yet. */
  public Unpublished unpublished() {
    return unpublished;
  }

  public void publish(WorldUpdate.Delta delta) {
    mesh.publish(this, delta);
  }

  public boolean isStopping() {
    return mesh.isStopping(id);
  }

  /** Returns whether the reconciler acts on the world: it was created and is not being stopped. */
  public boolean isConverging() {
    return request.isPresent() && !isStopping();
  }

  public WorldGoal goal() {
    return goal;
  }

  public ChangeLog changes() {
    return changes;
  }

  public RankTable ranks() {
    return ranks;
  }

  public WorkQueue queue() {
    return queue;
  }

  public WorldHosts hosts() {
    return hosts;
  }

  public Workload workload() {
    return workload;
  }

  public RestartBudget budget() {
    return budget;
  }

  /** Returns the failures since the world was last LIVE. */
  public FailureHistory failures() {
    return failures;
  }

  public WorldRecord.Group group() {
    return group;
  }

  public void group(WorldRecord.Group next) {
    if (!next.equals(group)) {
      group = next;
      changed();
      mesh.wake(this);
    }
  }

  public WorldStatus status() {
    return status;
  }

  public void status(WorldStatus next) {
    status = next;
    hasBeenLive |= next instanceof WorldStatus.Live || next instanceof WorldStatus.Degraded;
    unpublished.status();
  }

  public boolean hasBeenLive() {
    return hasBeenLive;
  }

  /** Restores this world's status, and whether it was ever LIVE, from its stored record. */
  public void loadStatus(WorldStatus stored, boolean wasLive) {
    hasBeenLive = wasLive;
    status(stored);
  }

  /** Returns when the world will be evicted, if its eviction deadline is running. */
  public Optional<Instant> evictionAt() {
    return evictionAt;
  }

  /** Returns whether the eviction deadline is running, and was started with this timeout. */
  public boolean hasDeadlineOf(Duration timeout) {
    return evictionAt.isPresent() && evictionTimeout.equals(timeout);
  }

  /** Starts the eviction deadline, or starts it again. */
  public void evictAfter(Duration timeout, Instant now) {
    evictAfter(timeout, timeout, now);
  }

  /** Continues an eviction deadline with the time that is left of its timeout. */
  public void evictAfter(Duration left, Duration timeout, Instant now) {
    evictionAt = Optional.of(now.plus(left));
    evictionTimeout = timeout;
    unpublished.status();
    changed();
    mesh.emit(new Effect.StartDeadline(new Deadline.Eviction(id), left));
  }

  public void cancelEviction() {
    if (evictionAt.isPresent()) {
      evictionAt = Optional.empty();
      unpublished.status();
      changed();
      mesh.emit(new Effect.CancelDeadline(new Deadline.Eviction(id)));
    }
  }

  // The request

  /** Returns the request; empty until the world is created. */
  public Optional<WorldRequest> request() {
    return request;
  }

  /** Sets the request. Hosts and procs that arrived earlier are kept. */
  public void request(WorldRequest next) {
    for (ProcSlot slot : ranks.all()) {
      queue.add(slot.rank());
      unpublished.rank(slot.rank()); // the world only now begins to match filters by uid or labels
    }
    boolean isFirst = request.isEmpty();
    request = Optional.of(next);
    if (isFirst) {
      workload = mesh.createWorkload(this);
    }
    requestBytes = next.bytes();
    queue.retryPlacement();
    changed();
  }

  /** Returns the {@linkplain WorldRequest#bytes size} of the request; 0 until there is one. */
  public long requestBytes() {
    return requestBytes;
  }

  public WorldUid uid() {
    return request.map(WorldRequest::uid).orElse(WorldUid.NONE);
  }

  public WorldRef ref() {
    return new WorldRef(id, uid());
  }

  public Shape shape() {
    return request.map(WorldRequest::shape).orElse(Shape.unknown());
  }

  /** Changes the shape of a service whose replicas have changed. No other rank is affected. */
  public void reshape(Shape shape, Labels labels) {
    request = request.map(before -> before.withShape(shape, labels));
    unpublished.status();
    changed();
  }

  /** Returns the number of ranks. */
  public int size() {
    return workload.shards().map(ShardMap::size).orElseGet(() -> shape().size());
  }

  /** Returns the table of a service that has replicas. */
  public Optional<ReplicaTable> replicas() {
    return workload.shards().flatMap(ShardMap::table);
  }

  public int procsPerHost() {
    return request.map(WorldRequest::procsPerHost).orElse(1);
  }

  public Labels labels() {
    return request.map(WorldRequest::labels).orElse(Labels.none());
  }

  /** Returns whether the world is evicted when this subscriber is lost. */
  public boolean stopsWith(ProcAddress subscriber) {
    return request.flatMap(WorldRequest::creator).equals(Optional.of(subscriber));
  }

  /** Returns whether the whole system stops with this world. */
  public boolean managesSystem() {
    return request.filter(r -> r.lifecycle() == ProcLifecycle.MANAGING_SYSTEM).isPresent();
  }

  /** Returns whether the ranks run programs, which may complete. */
  public boolean runsPrograms() {
    return request.filter(r -> r.environment() instanceof Environment.Exec).isPresent();
  }

  /** Returns whether the procs run in the JVMs of their hosts. */
  public boolean hasLocalProcs() {
    return request.filter(r -> r.environment().runsInHost()).isPresent();
  }

  /** Returns whether a rank may wait for a debugger at each start. */
  public boolean isDebugged() {
    return request.flatMap(r -> r.environment().debuggedRank()).isPresent();
  }

  /**
   * Returns the limits for restarts of lost ranks. Only such ranks run under their host's lease.
   */
  public Optional<Respawn> respawn() {
    return request
        .map(WorldRequest::recovery)
        .filter(Respawn.class::isInstance)
        .map(Respawn.class::cast);
  }

  public boolean respawns() {
    return respawn().isPresent();
  }

  public boolean restartsJointly() {
    return respawn().filter(Respawn::isJoint).isPresent();
  }

  /** Adds the ranks that share a JVM with one of these, in rank order. They stop together. */
  public List<ProcSlot> sharingJvmWith(List<ProcSlot> slots) {
    Environment environment = request.orElseThrow().environment();
    if (environment.procsPerJvm() == 1) {
      return slots;
    }
    Function<ProcSlot, List<?>> jvm =
        slot -> List.of(slot.hostRank(), environment.jvmOf(slot.rank()));
    Set<List<?>> jvms = slots.stream().map(jvm).collect(Collectors.toSet());
    return ranks.all().stream().filter(slot -> jvms.contains(jvm.apply(slot))).toList();
  }

  /** Returns the ranks that restart if these do. */
  public Collection<ProcSlot> restartingWith(Collection<ProcSlot> slots) {
    return restartsJointly() ? ranks.all() : slots;
  }

  /** Returns whether the other ranks continue when one has exited for good. */
  public boolean hasIndependentRanks() {
    return runsPrograms() && !restartsJointly();
  }

  /** Returns whether the world can't go on until a rank gets a usable host. */
  public boolean lacksHosts() {
    return !workload.placesRanks() && (ranks.countUnplaced() > 0 || !queue.needHost().isEmpty());
  }

  public Optional<ProcSlot> slot(ProcId proc) {
    return ranks.get(proc.rank().value());
  }

  /** Returns whether the world has a rank. Before its creation, it has any. */
  public boolean hasRank(int rank) {
    return request.isEmpty()
        || (rank < shape().size() && workload.shards().map(all -> all.contains(rank)).orElse(true));
  }
}
