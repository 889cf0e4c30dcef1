package io.rankmesh.internal.controlplane.core.state;

import io.rankmesh.admin.Environment;
import io.rankmesh.admin.ProcHealth;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldStatus;
import io.rankmesh.internal.controlplane.core.state.RankState.Ended;
import io.rankmesh.internal.controlplane.core.state.RankState.Lost;
import io.rankmesh.internal.controlplane.core.state.RankState.Pending;
import io.rankmesh.internal.controlplane.core.state.RankState.Running;
import io.rankmesh.internal.controlplane.core.state.RankState.Starting;
import io.rankmesh.internal.controlplane.core.state.RankState.Transition;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.host.RestartCounts;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.RankGoal;
import io.rankmesh.protocol.system.RankGoal.Cause;
import io.rankmesh.protocol.system.Recovery.Respawn;
import io.rankmesh.protocol.system.WorldRecord;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.rootcause.FailureHistory;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Instant;
import java.util.Collection;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * One world: its desired state beside the observed one. Each edit of either goes through this
 * class, which marks the rank for the reconciler and the world for the store.
 */
public final class WorldState {
  private final MeshState mesh;
  private final WorldId id;
  private final ChangeLog changes;
  private final WorkQueue queue;
  private final WorldGoal goal = new WorldGoal();
  private final RankTable ranks = new RankTable();
  private final WorldHosts hosts = new WorldHosts();
  private final RestartBudget budget = new RestartBudget();
  private final FailureHistory failures = new FailureHistory();
  private Optional<WorldRequest> request = Optional.empty();
  private WorldRecord.Group group =
      new WorldRecord.Group(0, Optional.empty(), RestartCounts.NONE, false);
  private WorldStatus status = new WorldStatus.AwaitingCreation();
  private Optional<Instant> evictionAt = Optional.empty();
  private long newestStart;

  WorldState(MeshState mesh, WorldId id, ChangeLog changes) {
    this.mesh = mesh;
    this.id = id;
    this.changes = changes;
    this.queue = new WorkQueue(() -> mesh.wake(this));
  }

  public WorldId id() {
    return id;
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
      mesh.changed(this);
      mesh.wake(this);
    }
  }

  public WorldStatus status() {
    return status;
  }

  public void status(WorldStatus next) {
    status = next;
  }

  /** Returns when the world will be evicted, if its eviction deadline is running. */
  public Optional<Instant> evictionAt() {
    return evictionAt;
  }

  public void evictionAt(Optional<Instant> at) {
    evictionAt = at;
  }

  // The request

  /** Returns the request; empty until the world is created. */
  public Optional<WorldRequest> request() {
    return request;
  }

  /** Sets the request. Hosts and procs that arrived earlier are kept. */
  public void request(WorldRequest next) {
    request = Optional.of(next);
    ranks.layOut(next).forEach(slot -> queue.add(slot.rank()));
    queue.retryPlacement();
    mesh.changed(this);
  }

  public Shape shape() {
    return request.map(WorldRequest::shape).orElse(Shape.unknown());
  }

  public Labels labels() {
    return request.map(WorldRequest::labels).orElse(Labels.none());
  }

  /** Returns the subscriber that owns the world. The world is evicted when its owner is lost. */
  public Optional<ProcAddress> owner() {
    return request.flatMap(WorldRequest::owner);
  }

  /** Returns whether the whole system stops with this world. */
  public boolean managesSystem() {
    return request.filter(r -> r.lifecycle() == ProcLifecycle.MANAGING_SYSTEM).isPresent();
  }

  /** Returns whether the ranks run programs, which may complete. */
  public boolean runsPrograms() {
    return request.filter(r -> r.environment() instanceof Environment.Exec).isPresent();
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

  /** Returns whether the other ranks continue when one has exited for good. */
  public boolean hasIndependentRanks() {
    return runsPrograms() && !restartsJointly();
  }

  // The desired state

  public void generation(long generation) {
    goal.generation = generation;
  }

  /** Changes the shape. Ranks that are in both shapes keep their hosts. */
  public void resize(Shape shape, Optional<Shape> rollback) {
    if (ranks.from(shape.size()).anyMatch(slot -> slot.start() != ProcSlot.NEVER)) {
      group(group.withSize(0)); // the remaining ranks miss these, even if the size is as before
    }
    goal.rollback = rollback;
    request(request.orElseThrow().withShape(shape));
    mesh.publish(this, new WorldEvent.Resized(id, shape));
  }

  /** Makes the current shape final. */
  public void commitShape() {
    goal.rollback = Optional.empty();
  }

  /** Outdates the newest starts of these ranks, or of all ranks if they restart jointly. */
  public void outdate(Collection<ProcSlot> slots, Cause cause) {
    long minStart = mesh.newestNumber() + 1;
    for (ProcSlot slot : restartsJointly() ? ranks.inShape() : slots) {
      RankGoal before = goal.of(slot.rank()).orElse(new RankGoal(minStart, cause));
      setGoal(slot.rank(), Optional.of(before.raisedTo(minStart, cause)));
    }
  }

  /** Edits the goal of a rank, if it has one. */
  public void editGoal(int rank, UnaryOperator<RankGoal> edit) {
    setGoal(rank, goal.of(rank).map(edit));
  }

  /** Sets the goal of a rank. The record need not change when a goal is reached. */
  public void setGoal(int rank, Optional<RankGoal> next) {
    Optional<RankGoal> before = goal.of(rank);
    if (!before.equals(next)) {
      goal.set(rank, next);
      queue.add(rank);
      next.ifPresent(its -> mesh.changed(this));
      vacate(before.flatMap(RankGoal::hostRank), next.flatMap(RankGoal::hostRank));
    }
  }

  /** Ends the handover of a rank whose next start has joined. The record need not change. */
  public void joined(int rank) {
    goal.set(rank, goal.of(rank).map(its -> its.withHandedOver(Optional.empty())));
  }

  // The ranks

  public Optional<ProcSlot> slot(ProcId proc) {
    return ranks.get(proc.rank().value());
  }

  /** Returns whether the rank is in the shape, so that it is not being removed. */
  public boolean hasRank(int rank) {
    return request.isEmpty() || rank < shape().size();
  }

  /** Returns the newest start number that a host of this world was given. */
  public long newestStart() {
    return newestStart;
  }

  /**
   * Returns whether the rank was lost with its host, and has no lease that would have stopped it.
   */
  public boolean mayStillRun(ProcSlot slot) {
    return !respawns()
        && slot.state() instanceof Ended ended
        && ended.health().equals(new ProcHealth.Expired(true))
        && slot.host().filter(mesh.hosts()::contains).isEmpty();
  }

  /**
   * Changes the state of a rank's newest start.
   *
   * @throws IllegalStateException if {@link RankState#TRANSITIONS} does not permit it
   */
  public void transition(ProcSlot slot, RankState next) {
    transition(slot, slot.start(), slot.host(), next);
  }

  /** Begins a new start of a rank that has no process. */
  public void start(ProcSlot slot, long start, HostNode host) {
    if (slot.hasProcess()) {
      throw new IllegalStateException(slot.proc() + " would run twice: " + slot.state().doing());
    }
    newestStart = start;
    transition(slot, start, Optional.of(host), Starting.on(Optional.of(host)));
  }

  private void transition(ProcSlot slot, long start, Optional<HostNode> host, RankState next) {
    ProcSlot current = ranks.get(slot.rank()).orElseThrow();
    Transition transition = new Transition(current.state().getClass(), next.getClass());
    if (transition.from() != transition.to()) {
      if (!RankState.TRANSITIONS.contains(transition)) {
        throw new IllegalStateException(slot.proc() + ": illegal transition " + transition);
      }
      mesh.onTransition().accept(transition);
    }
    boolean isLoss =
        next instanceof Lost
            || transition.to() == Pending.class
                && goal.of(slot.rank()).filter(its -> !its.isPlanned()).isPresent();
    put(
        new ProcSlot(
            slot.proc(),
            current.hostRank(),
            start,
            host,
            isLoss ? start : current.lostStart(),
            next));
    if (start != current.start() || !next.isActive()) {
      mesh.changed(this); // the next control plane hears the rest from hosts and procs
    }
  }

  /** Accepts a proc that no host of this world was asked to start. It replaces an older start. */
  public void adopt(JoinRequest join) {
    ProcSlot before = slot(join.proc()).orElse(ProcSlot.pending(join.proc()));
    long start = join.incarnation().start();
    Optional<HostNode> host = before.host().filter(its -> start == before.start());
    put(
        new ProcSlot(
            join.proc(), before.hostRank(), start, host, before.start(), new Running(join)));
    mesh.changed(this);
  }

  /** Sets the slot of a rank without a transition, as the previous control plane has stored it. */
  public void put(ProcSlot slot) {
    mesh.numberUsed(slot.start());
    ranks.set(slot.rank(), Optional.of(slot));
    queue.add(slot.rank());
  }

  /** Removes a rank that is outside the shape and has stopped. */
  public void remove(ProcSlot slot) {
    if (mayStillRun(slot)) {
      goal.strayRank = Optional.of(Math.min(slot.rank(), goal.strayRank.orElse(slot.rank())));
    }
    ranks.set(slot.rank(), Optional.empty());
    setGoal(slot.rank(), Optional.empty());
    respawn()
        .filter(limits -> !limits.isJoint())
        .ifPresent(limits -> budget.reset(slot.rank(), limits));
    failures.reachable(slot.rank());
    queue.add(slot.rank());
    mesh.changed(this);
    vacate(slot.hostRank(), Optional.empty());
  }

  // Ranks and hosts

  /** Returns the host rank for the next start of a rank. By default, its number determines it. */
  public int nextHostRank(int rank) {
    return goal.of(rank)
        .flatMap(RankGoal::hostRank)
        .or(() -> ranks.get(rank).flatMap(ProcSlot::hostRank))
        .orElse(rank / request.orElseThrow().procsPerHost());
  }

  /** Returns the number of ranks that a host rank has or is about to get. */
  public int load(int hostRank) {
    return ranks.countOn(hostRank) + goal.countOn(hostRank);
  }

  /** Returns whether ranks have left, or are leaving, the hosts that their numbers determine. */
  public boolean hasMovedRanks() {
    return ranks.hasMoved() || goal.isMoving();
  }

  /** Assigns the next start of a rank to a host. The current start keeps its own until it exits. */
  public void assign(int rank, int hostRank, HostNode host) {
    if (hosts.at(hostRank).isEmpty()) {
      mesh.use(this, hostRank, host);
    }
    ProcSlot slot = ranks.get(rank).orElse(ProcSlot.pending(id.proc(rank)));
    Optional<Integer> next = Optional.of(hostRank);
    boolean moves = !slot.hostRank().equals(next);
    if (moves && !slot.hasProcess()) {
      put(
          new ProcSlot(
              slot.proc(), next, slot.start(), slot.host(), slot.lostStart(), slot.state()));
      group(rank == 0 ? group.withRendezvous(Optional.empty()) : group);
      mesh.changed(this);
      vacate(slot.hostRank(), next);
    }
    editGoal(rank, its -> its.withHostRank(next.filter(other -> moves && slot.hasProcess())));
  }

  /** Returns the host of rank 0, at which programs find each other. */
  public Optional<HostNode> firstHost() {
    return hosts.at(ranks.get(0).flatMap(ProcSlot::hostRank).orElse(0));
  }

  /** Offers the room that a rank has left to others. A drain releases its host itself. */
  private void vacate(Optional<Integer> before, Optional<Integer> after) {
    if (before.isPresent() && !before.equals(after)) {
      queue.retryPlacement();
      hosts
          .at(before.get())
          .filter(host -> !mesh.drains().containsKey(host))
          .ifPresent(this::releaseIfEmpty);
    }
  }

  /** Releases a host without ranks, unless it was started for this world. */
  public void releaseIfEmpty(HostNode host) {
    if (host.dedicated().isEmpty() && load(hosts.rankOf(host).orElseThrow()) == 0) {
      mesh.release(this, host);
    }
  }
}
