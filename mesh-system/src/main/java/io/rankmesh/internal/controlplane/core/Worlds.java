package io.rankmesh.internal.controlplane.core;

import io.rankmesh.admin.ProcExit;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.controlplane.core.health.Evictions;
import io.rankmesh.internal.controlplane.core.health.Snapshots;
import io.rankmesh.internal.controlplane.core.reconcile.Admission;
import io.rankmesh.internal.controlplane.core.reconcile.ChangeTracker;
import io.rankmesh.internal.controlplane.core.reconcile.Drains;
import io.rankmesh.internal.controlplane.core.reconcile.Launcher;
import io.rankmesh.internal.controlplane.core.reconcile.Reconciler;
import io.rankmesh.internal.controlplane.core.reconcile.WorldAdmission;
import io.rankmesh.internal.controlplane.core.routing.Routing;
import io.rankmesh.internal.controlplane.core.shutdown.Shutdowns;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.internal.controlplane.core.state.Limits;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.RankState.Transition;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.FindPortReply;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.protocol.system.Change;
import io.rankmesh.protocol.system.ChangeReply;
import io.rankmesh.protocol.system.Generation;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.ProcSupervisionState;
import io.rankmesh.protocol.system.Progress;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldComparison;
import io.rankmesh.protocol.system.WorldRecord;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.protocol.system.WorldSupervisionReply;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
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
  private final Routing routing;
  private final Shutdowns shutdowns;
  private final Evictions evictions;
  private final Launcher launcher;
  private final ChangeTracker changes;
  private final Drains drains;
  private final WorldAdmission creation;
  private final Admission admission;
  private final Reconciler reconciler;
  private final Supervision supervision;
  private final Joining joining;
  private final Takeover takeover;
  private final HostEvents hosts;

  public Worlds(Epoch epoch, Limits limits) {
    this(epoch, limits, transition -> {});
  }

  /**
   * @param onTransition is told each transition of a rank
   */
  Worlds(Epoch epoch, Limits limits, Consumer<Transition> onTransition) {
    this.state = new MeshState(epoch, limits, onTransition);
    this.snapshots = new Snapshots(state);
    this.routing = new Routing(state);
    this.shutdowns = new Shutdowns(state, routing);
    this.evictions = new Evictions(state, shutdowns);
    this.launcher = new Launcher(state);
    this.changes = new ChangeTracker(state, evictions);
    this.drains = new Drains(state, launcher, shutdowns);
    this.creation = new WorldAdmission(state);
    this.admission = new Admission(state, changes, drains);
    this.reconciler = new Reconciler(state, launcher, changes, drains, evictions);
    this.supervision = new Supervision(state, shutdowns, routing);
    this.joining = new Joining(state, routing, shutdowns, evictions);
    this.takeover = new Takeover(state, shutdowns);
    this.hosts =
        new HostEvents(
            state,
            takeover,
            creation,
            launcher,
            drains,
            supervision,
            evictions,
            shutdowns,
            routing);
  }

  // Results

  /** Reconciles what the last input has changed, and returns the effects since the last call. */
  public List<Effect> takeEffects(Instant now) {
    if (takeover.isClusterKnown()) {
      reconciler.run(takeover.isOver(), now);
    }
    return state.takeEffects();
  }

  /**
   * Returns the records that changed since the last call. Store them before running any effect, so
   * that the next control plane knows what was decided.
   */
  public List<WorldRecord> takeRecords(Instant now) {
    return new WorldRecords(state).take(now);
  }

  // Takeover

  /** Restores the state that the previous control plane has stored. Must be the first call. */
  public void restore(List<WorldRecord> records, Instant now) {
    takeover.restore(records, now);
    drains.restartDeadline();
    for (WorldState world : state.worlds()) {
      if (world.group().isHeld()) {
        hosts.hold(world);
      }
      if (!world.changes().open().isEmpty()) {
        changes.restartDeadline(world);
      }
    }
  }

  /**
   * Returns whether all hosts and procs of the previous control plane have reported, or the restore
   * timeout has expired.
   */
  public boolean isRestored() {
    return takeover.isOver();
  }

  /** Completes the restoration. Procs that have not reported by now count as unreachable. */
  public void restoreTimedOut(Instant now) {
    takeover.timedOut();
  }

  // Nodes and hosts

  /** Returns the nodes of all known hosts. */
  public Set<ClusterNode> hostNodes() {
    return state.hosts().all().stream().map(HostNode::clusterNode).collect(Collectors.toSet());
  }

  /**
   * Sets the current members of the cluster. Removes all other hosts before anything starts on
   * them.
   */
  public void nodesPresent(Set<ClusterNode> present, Instant now) {
    state.hosts().all().stream()
        .map(HostNode::clusterNode)
        .filter(node -> !present.contains(node))
        .forEach(node -> nodeRemoved(node, now));
    takeover.clusterIsKnown();
  }

  /** Sets the version of a host. Ranks move to hosts of the newest version first. */
  public void hostHasVersion(ClusterNode node, String version) {
    state.hosts().hasVersion(node, version);
  }

  /**
   * Handles the announcement of a host. A repeated announcement changes nothing. A new incarnation
   * of the host on the same node replaces the old one.
   *
   * @return the reason why the host is not used, or empty if it is
   */
  public Optional<Refusal> hostArrived(HostNode host, Instant now) {
    return hosts.arrived(host, now);
  }

  /** Handles a node that the failure detector reports as unreachable. */
  public void nodeUnreachable(ClusterNode node, Instant now) {
    hosts.unreachable(node, now);
  }

  /**
   * Handles a node that is reachable again. Requests to its host are resent because messages in
   * both directions may have been lost.
   */
  public void nodeReachable(ClusterNode node, Instant now) {
    hosts.reachable(node, now);
  }

  /**
   * Handles a node that was removed from the cluster: its procs are lost. A host on the node is
   * forgotten, and the processes that the host started are terminated with it.
   */
  public void nodeRemoved(ClusterNode node, Instant now) {
    hosts.removed(node, now);
  }

  // Worlds and procs

  /** Creates a world. */
  public UpsertWorldReply upsert(WorldRequest request, Instant now) {
    return creation.upsert(request, now);
  }

  /** Compares a request with the existing world of its name. */
  public WorldComparison compare(WorldRequest wanted) {
    if (state.isStopping(wanted.world())) {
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

  /** Handles the refusal of a host to start these procs. */
  public void spawnRefused(Effect.SpawnProcs spawn, Refusal refusal, Instant now) {
    supervision.spawnRefused(spawn.procs(), refusal, now);
  }

  /** Handles a request to start procs that has timed out. */
  public void spawnTimedOut(Effect.SpawnProcs spawn) {
    launcher.timedOut(spawn);
  }

  /** Starts the programs that have waited for a port on the first host, or fails them. */
  public void portReplied(Effect.FindPort request, FindPortReply reply, Instant now) {
    if (reply instanceof FindPortReply.Found found) {
      launcher.portFound(request, found.port());
    } else if (reply instanceof FindPortReply.Refused refused) {
      launcher
          .waitingStarts(request)
          .forEach(starts -> supervision.spawnRefused(starts, refused.refusal(), now));
    }
  }

  /** Handles a request for a port that has timed out. */
  public void portTimedOut(Effect.FindPort request) {
    launcher.timedOut(request);
  }

  /** Handles a report that a host is loading the code of a proc. */
  public void procLoading(ProcId proc, long start, String hostNode, String progress, Instant now) {
    supervision.procLoading(proc, start, progress);
  }

  /** Publishes a host's warning about a program. */
  public void procWarning(ProcId proc, long start, String warning) {
    supervision.procWarning(proc, start, warning);
  }

  /** Records that a host has started the process of a proc. */
  public void procStarted(ProcId proc, long start, String hostNode, long pid) {
    supervision.procStarted(proc, start, hostNode, pid);
  }

  /** Handles a report on whether the process of a proc responds to its host's heartbeats. */
  public void procResponsiveness(ProcId proc, long start, boolean isResponsive, Instant now) {
    supervision.procResponsiveness(proc, start, isResponsive, now);
  }

  /** Handles the exit of a proc's process. */
  public void procExited(ProcId proc, long start, ProcExit exit, Instant now) {
    supervision.lateJoin(proc, start).ifPresent(request -> joining.join(request, now));
    supervision.procExited(proc, start, exit, now);
    shutdowns.procExited(proc, start, exit);
  }

  /**
   * Handles the supervision report of a proc's agent.
   *
   * @return the reason why the report was ignored, or empty if it was used
   */
  public Optional<Refusal> reported(ProcSupervisionState report, Instant now) {
    return supervision.reported(report, now);
  }

  /** Handles a request to terminate procs that has timed out. */
  public void terminateTimedOut(Effect.TerminateProcs end) {
    launcher.timedOut(end);
  }

  // Changes

  /** Checks a change and, if it is admitted, edits the desired state. */
  public ChangeReply apply(String id, Change change, Instant now) {
    return admission.apply(id, change, now);
  }

  /** Returns the progress towards a generation. */
  public Progress progress(Generation generation) {
    return admission.progress(generation);
  }

  // Messages

  /** Resolves the address of a proc and sends the reply to {@code replyTo}. */
  public void resolve(ProcId asker, ProcId proc, ProcAddress replyTo) {
    routing.resolve(asker, proc, replyTo);
  }

  /**
   * Checks a proc that another one could not reach. That alone is no evidence of a loss: the
   * sender's link may be broken, or the proc slow. Its host reports again if it has exited.
   */
  public void unreachableReported(ProcId proc) {
    state
        .world(proc.world())
        .filter(world -> world.request().isPresent() && !state.isStopping(world.id()))
        .ifPresent(world -> launcher.repeat(world, world.slot(proc).stream().toList()));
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
   * Handles a host's reply to a stop request.
   *
   * @param world the world whose procs the host was asked to stop; empty if the host itself was
   *     asked to stop
   */
  public void hostStopped(Optional<WorldId> world, HostStopResult result, Instant now) {
    shutdowns.hostReplied(world, result);
    if (world.isEmpty() && result.ignored().isEmpty()) {
      state
          .hosts()
          .on(result.node())
          .filter(state.drains()::containsKey)
          .ifPresent(drained -> hosts.gone(drained, now)); // its node may have other roles
    }
  }

  /** Handles a request to stop a world's procs that has timed out. */
  public void stopTimedOut(Effect.StopWorldOnHost stop) {
    shutdowns.stopTimedOut(stop);
  }

  /** Handles a request to stop a host that has timed out. */
  public void stopTimedOut(Effect.StopHost stop) {
    shutdowns.stopTimedOut(stop);
  }

  /**
   * Handles a deadline of {@link Effect.StartDeadline} that has expired. After a takeover, it is
   * postponed until hosts and procs have reported and received their requests again.
   */
  public void deadlineExpired(Deadline deadline, Instant now) {
    if (!takeover.isOver()) {
      state.emit(new Effect.StartDeadline(deadline, state.limits().retry()));
    } else if (deadline instanceof Deadline.StopTimeout) {
      shutdowns.deadlineExpired(deadline.world());
    } else if (deadline.world().equals(WorldId.SYSTEM)) {
      drains.stalled();
    } else if (!state.isStopping(deadline.world())) {
      state.world(deadline.world()).ifPresent(world -> deadlineExpired(deadline, world, now));
    }
  }

  private void deadlineExpired(Deadline deadline, WorldState world, Instant now) {
    if (deadline instanceof Deadline.ProgramsKilled) {
      world.group(world.group().withHold(false));
    } else if (deadline instanceof Deadline.Stalled) {
      changes.stalled(world, now);
    } else if (!changes.rollBackBeforeEviction(world, now)) {
      evictions.deadlineExpired(world.id(), now);
    }
  }

  /**
   * Handles an expired subscription to world events, and evicts the worlds that the subscriber
   * owns. After a takeover, this is postponed until hosts and procs have reported.
   */
  public void ownerLost(ProcAddress subscriber, String how) {
    if (takeover.isOver()) {
      evictions.ownerLost(subscriber, how);
    } else {
      state.emit(new Effect.AwaitOwner(subscriber));
    }
  }

  // Queries

  /** Returns whether a world stops with this subscriber. */
  public boolean hasOwner(ProcAddress subscriber) {
    return state.worlds().stream().anyMatch(world -> world.owner().equals(Optional.of(subscriber)));
  }

  /** Returns the matching worlds, ordered by name. */
  public List<WorldSnapshot> snapshot(SnapshotFilter filter) {
    return snapshots.matching(filter);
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
    return state.drains().keySet().stream().map(HostNode::node).sorted().toList();
  }

  /** Returns the unhealthy procs of a world. */
  public WorldSupervisionReply supervision(WorldId world) {
    return state.ledger().query(world);
  }

  /** Returns the address of a proc, if it has joined. */
  public Optional<ProcAddress> lookup(ProcId proc) {
    return state.addresses().find(proc).map(JoinRequest::address);
  }
}
