package io.rankmesh.internal.controlplane.core;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.controlplane.core.reconcile.Drains;
import io.rankmesh.internal.controlplane.core.reconcile.Launcher;
import io.rankmesh.internal.controlplane.core.reconcile.WorldAdmission;
import io.rankmesh.internal.controlplane.core.routing.Routing;
import io.rankmesh.internal.controlplane.core.service.Services;
import io.rankmesh.internal.controlplane.core.shutdown.Shutdowns;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.HostVersion;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.WorldShutdown;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Handles hosts and nodes that report, become unreachable or are removed. */
public record HostEvents(
    MeshState state,
    Takeover takeover,
    WorldAdmission admission,
    Launcher launcher,
    Drains drains,
    Services services,
    Supervision supervision,
    Shutdowns shutdowns,
    Routing routing) {
  /**
   * How long to wait until a lost host's programs are dead. Its guard process kills them within 4
   * s; JVM procs exit immediately.
   */
  private static final Duration PROGRAMS_KILLED_WITHIN = Duration.ofSeconds(5);

  /** Returns the nodes of all hosts that may be running procs. */
  public Set<ClusterNode> nodes() {
    return Stream.concat(
            state.hosts().all().stream().map(HostNode::clusterNode),
            state.unconfirmedStops().values().stream().flatMap(remains -> remains.hosts().stream()))
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  public boolean areMostUnreachable() {
    return state.hosts().areMostUnreachable();
  }

  /** Sets the members of the cluster. Removes all other hosts before anything starts on them. */
  public void present(Set<ClusterNode> inCluster, Instant now) {
    nodes().stream().filter(node -> !inCluster.contains(node)).forEach(node -> removed(node, now));
    takeover.clusterIsKnown();
    state.shutdown(WorldId.SYSTEM).ifPresent(WorldShutdown::membersAreKnown);
  }

  /** Handles a member with the host role. A shutdown waits for it, even before it has reported. */
  public void expect(ClusterNode node) {
    shutdowns.expectHost(node);
  }

  /** Sets why a host can't start processes, or that it can. */
  public void hasFault(HostNode host, Optional<String> fault) {
    state.hostFault(host, fault);
  }

  /** Sets the version of a host. Ranks move to hosts of the newest version first. */
  public void hasVersion(ClusterNode node, HostVersion version) {
    state.hosts().hasVersion(node, version);
  }

  /**
   * Handles the announcement of a host, and stops whatever should not be running there. A new
   * incarnation of the host on the same node replaces the old one.
   */
  public void reported(HostNode host, List<ProcIncarnations> procs, Instant now) {
    Optional<HostNode> known = state.hosts().on(host.node());
    if (state.isRemoved(host.clusterNode())) {
      return;
    }
    if (takeover.confirm(host.clusterNode())) {
      returned(host);
    }
    shutdowns.repeatTo(host);
    procs.forEach(some -> launcher.terminateUnwanted(host, some));
    if (!shutdowns.isShuttingDown(host)
        && known.stream().allMatch(old -> host.incarnation().isNewerThan(old.incarnation()))) {
      known.ifPresent(old -> removed(old.clusterNode(), now));
      arrived(host);
    }
    if (state.hosts().contains(host)) {
      shutdowns.hostReported(host);
    }
  }

  private void arrived(HostNode host) {
    if (state.isShuttingDown()) {
      state.hosts().add(host);
    } else {
      admission.hostArrived(host);
    }
  }

  /** Handles a member that leaves the cluster. Returns whether its restartable ranks have left. */
  public boolean leaving(ClusterNode node) {
    if (state.isRemoved(node)) {
      return true;
    }
    services.leaving(node);
    return drains.leave(node);
  }

  /**
   * Handles a host's report that its node shuts down in order, which precedes its leave. Returns
   * whether it need not wait any longer.
   */
  public boolean reportsLeaving(ClusterNode node) {
    return isKnownHost(node) ? leaving(node) : takeover.isClusterKnown();
  }

  /**
   * Returns whether a host is a member, or may still run ranks, so that {@link #removed} will be
   * called for it. What any other node reports must not be recorded, because nothing would ever
   * undo it. Such a node is gone, or repeats its report until its membership is known.
   */
  private boolean isKnownHost(ClusterNode node) {
    return state.hosts().on(node).isPresent() || shutdowns.expects(node);
  }

  /**
   * Handles a host that serves until others have prepared its ranks. Returns whether it need not
   * wait any longer.
   */
  public boolean aboutToLeave(ClusterNode node) {
    if (!isKnownHost(node)) {
      return takeover.isClusterKnown();
    }
    if (!state.hosts().isLeaving(node)) {
      state.hosts().leaving(node);
      state.hosts().on(node).ifPresent(state::hostUnusable);
      state.hostUsable(); // a service without ranks on the host must stop counting on it
    }
    return takeover.isOver() && !state.hosts().on(node).map(services::gainsByWaiting).orElse(false);
  }

  /** Handles a node that the failure detector reports as unreachable. */
  public void unreachable(ClusterNode node, Instant now) {
    state.hosts().unreachable(node, now);
    state.hosts().on(node).ifPresent(state::hostUnusable);
    review(node);
    supervision.nodeReported(node, state.hosts().unreachableHealth(node), now);
  }

  /**
   * Resends the requests to the node's host, because messages in both directions may have been
   * lost. A host that has not announced itself since a takeover gets them when it does.
   */
  public void reachable(ClusterNode node, Instant now) {
    if (state.hosts().isUnreachable(node) && !takeover.awaits(node)) {
      state.hosts().on(node).ifPresent(this::returned);
      state.hosts().on(node).ifPresent(shutdowns::repeatTo);
    }
    if (state.hosts().isUnreachable(node)) {
      review(node);
    }
    state.hosts().reachable(node);
    supervision.nodeReported(node, new ProcHealth.Alive(), now);
    state.hostUsable();
  }

  /**
   * Marks the worlds on a node for review. Their causes and eviction deadlines depend on whether
   * their hosts are reachable.
   */
  private void review(ClusterNode node) {
    for (WorldState world : state.hosts().on(node).map(state::worldsOn).orElse(List.of())) {
      world.unpublished().status();
      state.wake(world);
    }
  }

  /**
   * Resends the requests to a host that is back, and restarts the deadlines of its worlds. The host
   * ignores duplicates, and reports its procs again.
   */
  private void returned(HostNode host) {
    for (WorldState world : state.worldsOn(host)) {
      if (world.isConverging()) {
        launcher.repeat(world, world.hosts().processesOn(host));
        takeover.restartDeadline(world);
      } else if (world.request().isPresent()) {
        shutdowns.restartDeadlines(world.id());
      }
    }
  }

  /** Handles a host's reply to a stop request. */
  public void stopped(Effect.StopRequest request, HostStopResult result, Instant now) {
    shutdowns.hostReplied(request, result);
    Optional<HostNode> drained = state.hosts().on(result.node()).filter(state.hosts()::isDraining);
    if (drained.isPresent() && request instanceof Effect.StopHost && result.ignored().isEmpty()) {
      gone(drained.get(), false, now); // don't wait for the node to leave; it may have other roles
    }
  }

  /**
   * Handles a removed host whose ActorSystem has stopped, while its child processes may still run.
   * Its restartable local procs are lost, and can start elsewhere.
   */
  public void localProcsLost(ClusterNode node, Instant now) {
    Optional<HostNode> host = state.hosts().on(node);
    ProcHealth health = new ProcHealth.Expired(Optional.of(node.address()), wasSilent(node, now));
    host.ifPresent(state::hostUnusable);
    for (WorldState world : host.map(state::worldsOn).orElse(List.of())) {
      if (world.isConverging() && world.respawns() && world.hasLocalProcs()) {
        supervision.ended(world.hosts().processesOn(host.get()), health, now);
        world.hosts().remove(host.get());
      }
    }
    if (host.map(state::worldsOn).filter(List::isEmpty).isPresent()) {
      takeover.confirm(node);
    }
  }

  private boolean wasSilent(ClusterNode node, Instant now) {
    return state
        .hosts()
        .unreachableSince(node)
        .filter(since -> takeover.awaits(node) || state.limits().isSilence(since, now))
        .isPresent();
  }

  /** Handles a node that was removed from the cluster. Its procs and its host are lost. */
  public void removed(ClusterNode node, Instant now) {
    boolean wasSilent = wasSilent(node, now);
    takeover.confirm(node);
    state.removed(node);
    review(node);
    state.hosts().on(node).ifPresent(host -> gone(host, wasSilent, now));
    state.hosts().forget(node);
    services.forget(node);
    supervision.nodeReported(node, new ProcHealth.Expired(Optional.empty(), wasSilent), now);
    routing.detachedLost(node);
    for (WorldId world : state.unconfirmedStopsOn(node)) {
      hold(world, true);
      state.unconfirmedStop(world, state.unconfirmedStop(world).without(node));
    }
    shutdowns.nodeGone(node);
  }

  /** Handles a host that was removed or has shut down. The procs that it started are lost. */
  private void gone(HostNode host, boolean wasSilent, Instant now) {
    drains.limitWaits(host);
    state.hostUnusable(host);
    List<ProcSlot> procs = new ArrayList<>();
    for (WorldState world : state.worldsOn(host)) {
      List<ProcSlot> own = world.hosts().processesOn(host);
      procs.addAll(own);
      if (world.runsPrograms() && !own.isEmpty()) {
        hold(world.id(), true);
      }
    }
    supervision.ended(procs, new ProcHealth.Expired(Optional.of(host.node()), wasSilent), now);
    state.worldsOn(host).forEach(world -> world.hosts().remove(host));
    state.removeHost(host);
    drains.hostGone(host);
  }

  /**
   * Blocks or unblocks the start of ranks in any world of this name. The block lasts while the
   * programs of a lost host are being killed.
   */
  void hold(WorldId id, boolean isHeld) {
    Optional.ofNullable(state.unconfirmedStops().get(id))
        .ifPresentOrElse(
            remains -> state.unconfirmedStop(id, remains.withHold(isHeld)),
            () -> state.world(id).ifPresent(world -> world.group(world.group().withHold(isHeld))));
    if (isHeld) {
      state.emit(new Effect.StartDeadline(new Deadline.ProgramsKilled(id), PROGRAMS_KILLED_WITHIN));
    }
  }
}
