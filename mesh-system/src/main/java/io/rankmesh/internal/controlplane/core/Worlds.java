package io.rankmesh.internal.controlplane.core;

import io.rankmesh.admin.EndedWorld;
import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.controlplane.core.health.Evictions;
import io.rankmesh.internal.controlplane.core.health.Publisher;
import io.rankmesh.internal.controlplane.core.health.Snapshots;
import io.rankmesh.internal.controlplane.core.reconcile.Admission;
import io.rankmesh.internal.controlplane.core.reconcile.ChangeTracker;
import io.rankmesh.internal.controlplane.core.reconcile.Drains;
import io.rankmesh.internal.controlplane.core.reconcile.Launcher;
import io.rankmesh.internal.controlplane.core.reconcile.Reconciler;
import io.rankmesh.internal.controlplane.core.reconcile.WorldAdmission;
import io.rankmesh.internal.controlplane.core.routing.Routing;
import io.rankmesh.internal.controlplane.core.service.ServiceWorkload;
import io.rankmesh.internal.controlplane.core.service.Services;
import io.rankmesh.internal.controlplane.core.shutdown.Shutdowns;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.internal.controlplane.core.state.Limits;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.RankState.Transition;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.Change.Generation;
import io.rankmesh.internal.protocol.Change.Progress;
import io.rankmesh.internal.protocol.ChangeReply;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.WorldComparison;
import io.rankmesh.internal.protocol.WorldRecord;
import io.rankmesh.internal.protocol.WorldUpdate;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.protocol.system.WorldSupervisionReply;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Holds all worlds and makes every decision about them; the entry point of the core.
 *
 * <p>Each input, such as "a host has arrived" or "a proc has exited", changes the state and returns
 * the reply to its sender, if there is one. Call {@link #takeEffects} after each input, and {@link
 * #takeRecords} before running the effects. {@link DurableCommits} does that.
 *
 * <p>Not thread-safe; SystemActor owns the only instance. No call blocks. Results depend only on
 * the arguments and on earlier calls.
 */
public final class Worlds {
  private final MeshState state;
  private final Snapshots snapshots;
  private final Publisher publisher;
  private final Routing routing;
  private final Shutdowns shutdowns;
  private final Evictions evictions;
  private final Launcher launcher;
  private final ChangeTracker changes;
  private final Drains drains;
  private final WorldAdmission creation;
  private final Services services;
  private final Admission admission;
  private final ControlLoop loop;
  private final Supervision supervision;
  private final Joining joining;
  private final Takeover takeover;
  private final HostEvents hosts;

  public Worlds(Epoch epoch, Limits limits) {
    this(epoch, limits, transition -> {});
  }

  /**
   * @param onTransition receives each transition of a rank
   */
  Worlds(Epoch epoch, Limits limits, Consumer<Transition> onTransition) {
    this.state = new MeshState(epoch, limits, ServiceWorkload::createIfService, onTransition);
    this.snapshots = new Snapshots(state);
    this.publisher = new Publisher(state);
    this.routing = new Routing(state);
    this.shutdowns = new Shutdowns(state, routing, snapshots::of);
    this.evictions = new Evictions(state, shutdowns);
    this.launcher = new Launcher(state);
    this.changes = new ChangeTracker(state);
    this.drains = new Drains(state, launcher, shutdowns);
    this.creation = new WorldAdmission(state);
    Reconciler reconciler = new Reconciler(state, launcher, changes, drains, evictions);
    this.services = new Services(state, creation, shutdowns, reconciler);
    this.admission = new Admission(state, changes, drains);
    this.loop = new ControlLoop(state, reconciler, services, drains);
    this.joining = new Joining(state, routing, shutdowns, evictions);
    this.supervision = new Supervision(state, joining, launcher, shutdowns, routing);
    this.takeover = new Takeover(state, shutdowns, evictions);
    this.hosts =
        new HostEvents(
            state, takeover, creation, launcher, drains, services, supervision, shutdowns, routing);
  }

  // Results

  /** Reconciles what the last input has changed, and returns the effects since the last call. */
  public List<Effect> takeEffects(Instant now) {
    publisher.capture();
    if (takeover.isClusterKnown()) {
      loop.run(takeover.isOver(), now);
    }
    publisher.publish();
    return state.takeEffects();
  }

  /** Returns the version of the state that subscribers have once they have received all changes. */
  public WorldUpdate.Version version() {
    return state.publishedVersion();
  }

  /**
   * Returns the records that changed since the last call. Store them before running any effect, so
   * that the next control plane knows what was decided.
   */
  public List<WorldRecord> takeRecords(Instant now) {
    return new WorldRecords(state).take(now);
  }

  /** Returns the records of all worlds. */
  public List<WorldRecord> allRecords(Instant now) {
    return new WorldRecords(state).all(now);
  }

  /** Makes the next reply wait for a write, which fails if another control plane has taken over. */
  public void confirmLeadership() {
    state.changed(WorldId.SYSTEM);
  }

  /** Returns the worlds that the next {@link #takeRecords} will return records of. */
  Set<WorldId> changed() {
    return state.changed();
  }

  // Takeover

  /** Loads the state that the previous control plane has stored. Must be the first call. */
  public void load(List<WorldRecord> records, Instant now) {
    takeover.load(records, node -> hosts.removed(node, now), now);
    drains.restartDeadline();
    state
        .unconfirmedStops()
        .forEach((world, stop) -> {
          if (stop.isHeld()) {
            hosts.hold(world, true);
          }
        });
    for (WorldState world : state.worlds()) {
      if (world.group().isHeld()) {
        hosts.hold(world.id(), true);
      }
      if (!world.changes().open().isEmpty()) {
        changes.restartDeadline(world);
      }
    }
  }

  /**
   * Returns whether all hosts and procs of the previous control plane have reported, or the
   * takeover timeout has expired.
   */
  public boolean hasTakenOver() {
    return takeover.isOver();
  }

  /** Handles a host's report that a proc has joined only an earlier control plane. */
  public void mustRejoin(ProcId proc, long incarnation) {
    takeover.mustRejoin(proc, incarnation);
  }

  /** Completes the takeover. Procs that have not reported by now count as unreachable. */
  public void takeoverTimedOut(Instant now) {
    takeover.timedOut(now);
  }

  // Hosts and procs

  /** Returns the handler of events about hosts and their nodes. */
  public HostEvents hosts() {
    return hosts;
  }

  /** Returns the handler of the services that hosts declare. */
  public Services services() {
    return services;
  }

  /** Returns the handler of reports about the starts, health and exits of procs. */
  public Supervision procs() {
    return supervision;
  }

  /** Repeats a request that a host has not replied to in time, as far as it is still needed. */
  public void timedOut(Effect.HostRequest request) {
    launcher.timedOut(request);
  }

  // Worlds and procs

  /** Creates a world. */
  public UpsertWorldReply upsert(WorldRequest request, Instant now) {
    return creation.upsert(request, now);
  }

  /** Compares a request with the existing world of its name. */
  public WorldComparison compare(WorldRequest wanted) {
    if (state.isStopping(wanted.world()) || !state.unconfirmedHosts(wanted.world()).isEmpty()) {
      return new WorldComparison.Stopping();
    }
    return state
        .world(wanted.world())
        .flatMap(world -> world.request())
        .<WorldComparison>map(known -> new WorldComparison.Exists(known.differences(wanted)))
        .orElseGet(WorldComparison.Absent::new);
  }

  /** Handles a proc that joins. */
  public JoinReply join(JoinRequest request, Instant now) {
    return joining.join(request, now);
  }

  /**
   * Handles procs that a host has started, possibly for another mesh. Returns the reply to each.
   */
  public List<JoinReply> joinFromHost(List<JoinRequest> requests, Instant now) {
    return joining.joinFromHost(requests, now);
  }

  /**
   * Validates a {@link Change}, such as a restart or drain, and applies it to the desired state.
   */
  public ChangeReply apply(String id, Change change, Instant now) {
    return admission.apply(id, change, now);
  }

  /** Returns the progress of the {@link Change} that was accepted with this generation. */
  public Progress progress(Generation generation) {
    return admission.progress(generation);
  }

  // Messages

  /** Resolves the address of a proc and sends the reply to {@code replyTo}. */
  public void resolve(ProcIncarnation asker, ProcId proc, ProcAddress replyTo) {
    routing.resolve(asker, proc, replyTo);
  }

  // Stops

  /**
   * Stops some worlds or everything.
   *
   * @param gracePeriod replaces the grace periods of the worlds
   * @param caller receives the outcome with {@link Effect.Reply}, if present
   * @return the worlds that are being stopped
   */
  public List<WorldId> stop(
      StopScope scope, Optional<Duration> gracePeriod, Optional<Consumer<ShutdownReport>> caller) {
    return shutdowns.stop(scope, gracePeriod, caller);
  }

  /** Handles a proc's reply to a stop request. */
  public void procStopped(ProcStopResult result) {
    shutdowns.procReplied(result);
  }

  /**
   * Handles a deadline of {@link Effect.StartDeadline} that has expired. After a takeover, it is
   * postponed until hosts and procs have reported and received their requests again.
   */
  public void deadlineExpired(Deadline deadline, Instant now) {
    if (!takeover.isOver()) {
      state.emit(new Effect.StartDeadline(deadline, state.limits().retry()));
      return;
    }
    Optional<WorldState> world = state.converging(deadline.world());
    switch (deadline) {
      case Deadline.StopTimeout _ -> shutdowns.deadlineExpired(deadline.world());
      case Deadline.Declarations _ -> services.deadlineExpired(deadline.world());
      case Deadline.Rebalance _ -> services.moves().resume();
      case Deadline.Planning _ -> services.plan(now);
      case Deadline.Confirmations _ -> services.moves().reconsider();
      case Deadline.Switches _ -> services.moves().switchesTimedOut();
      case Deadline.ProgramsKilled _ -> hosts.hold(deadline.world(), false);
      case Deadline.Stalled _ when deadline.world().equals(WorldId.SYSTEM) -> drains.stalled();
      case Deadline.Stalled _ -> world.ifPresent(this::changesStalled);
      case Deadline.Return timeout ->
          wakeService(world, service -> service.absences().timedOut(timeout.absence()));
      case Deadline.Rescues _ -> wakeService(world, service -> service.rescues().pauseEnded());
      case Deadline.NewReplicas added ->
          wakeService(world, service -> service.replicas().onKnownToSenders(added.ranks()));
      case Deadline.Rejoin _ -> world.ifPresent(takeover::giveUp);
      case Deadline.Eviction _ -> world.ifPresent(it -> evictions.deadlineExpired(it, now));
    }
  }

  private void changesStalled(WorldState world) {
    changes.stalled(world);
    state.wake(world);
  }

  /** Does nothing if another kind of world has taken the service's name meanwhile. */
  private void wakeService(Optional<WorldState> world, Consumer<ServiceWorkload> change) {
    world
        .filter(ServiceWorkload::isService)
        .ifPresent(service -> {
          change.accept(ServiceWorkload.of(service));
          state.wake(service);
        });
  }

  /**
   * Handles an expired subscription to world events, and evicts the worlds that stop with that
   * subscriber. After a takeover, this is postponed until hosts and procs have reported.
   */
  public void creatorLost(ProcAddress subscriber, String how) {
    if (takeover.isOver()) {
      evictions.creatorLost(subscriber, how);
    } else {
      state.emit(new Effect.AwaitCreator(subscriber));
    }
  }

  // Queries

  /** Returns the subscriber whose loss evicts the world, even if the world is already stopping. */
  public Optional<ProcAddress> creatorOf(WorldId world) {
    return state.world(world).flatMap(WorldState::request).flatMap(WorldRequest::creator);
  }

  /** Returns whether the loss of this subscriber would evict any world. */
  public boolean isCreator(ProcAddress subscriber) {
    return state.worlds().stream().anyMatch(world -> world.stopsWith(subscriber));
  }

  /** Returns the matching worlds, ordered by name. */
  public List<WorldSnapshot> snapshot(SnapshotFilter filter) {
    return snapshots.matching(filter);
  }

  /** Returns the hosts of the selected worlds. */
  Map<WorldId, List<HostInfo>> hostsOf(Predicate<WorldId> selected) {
    return state.worlds().stream()
        .filter(world -> selected.test(world.id()))
        .collect(Collectors.toMap(WorldState::id, Snapshots::hosts));
  }

  public List<EndedWorld> ended(SnapshotFilter filter) {
    return state.ended().matching(filter);
  }

  /**
   * Returns the nodes of hosts that no world uses, in order; empty unless the filter selects all
   * worlds.
   */
  public List<String> idleHosts(SnapshotFilter filter) {
    return filter.equals(SnapshotFilter.all()) ? state.hosts().idle() : List.of();
  }

  /** Returns the nodes of the hosts that are being drained, in order. */
  public List<String> drainingHosts() {
    return state.hosts().drains().keySet().stream().map(HostNode::node).sorted().toList();
  }

  /** Returns the unhealthy procs of a world. */
  public WorldSupervisionReply supervision(WorldId world) {
    return state.ledger().query(world);
  }

  /** Returns the address of a proc, if it has joined. */
  public Optional<ProcAddress> lookup(ProcId proc) {
    return routing.find(proc).map(JoinRequest::address);
  }
}
