package io.rankmesh.internal.controlplane.core;

import io.rankmesh.admin.ProcHealth;
import io.rankmesh.internal.controlplane.core.health.Evictions;
import io.rankmesh.internal.controlplane.core.reconcile.Drains;
import io.rankmesh.internal.controlplane.core.reconcile.Launcher;
import io.rankmesh.internal.controlplane.core.reconcile.WorldAdmission;
import io.rankmesh.internal.controlplane.core.routing.Routing;
import io.rankmesh.internal.controlplane.core.shutdown.Shutdowns;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Handles hosts and nodes that arrive, become unreachable or are removed. */
record HostEvents(
    MeshState state,
    Takeover takeover,
    WorldAdmission admission,
    Launcher launcher,
    Drains drains,
    Supervision supervision,
    Evictions evictions,
    Shutdowns shutdowns,
    Routing routing) {
  /** The guard of a lost host kills its programs within 4 s. JVM procs exit immediately. */
  private static final Duration PROGRAMS_KILLED_WITHIN = Duration.ofSeconds(5);

  private static final ProcHealth GONE = new ProcHealth.Expired(true);

  Optional<Refusal> arrived(HostNode host, Instant now) {
    Optional<HostNode> known = state.hosts().on(host.node());
    if (state.isRemoved(host.clusterNode())
        || known.filter(k -> !host.incarnation().isNewerThan(k.incarnation())).isPresent()) {
      if (takeover.confirm(host.clusterNode())) {
        repeatRequests(host);
      }
      return Optional.empty();
    }
    known.ifPresent(before -> removed(before.clusterNode(), now));
    if (state.isShuttingDown()) {
      shutdowns.hostArrivedDuringShutdown(host);
      return Optional.empty();
    }
    return admission.hostArrived(host);
  }

  void unreachable(ClusterNode node, Instant now) {
    state.hosts().reachable(node, false);
    state.hosts().on(node).ifPresent(state::hostUnusable);
    supervision.nodeReported(node, new ProcHealth.Expired(false), now);
  }

  /** A host that has not announced itself since a takeover gets its requests when it does. */
  void reachable(ClusterNode node, Instant now) {
    state.hosts().reachable(node, true);
    if (state.ledger().isUnreachable(node) && !takeover.awaits(node)) {
      state.hosts().on(node).ifPresent(this::repeatRequests);
    }
    supervision.nodeReported(node, new ProcHealth.Alive(), now);
    state.hostUsable();
  }

  /** The host ignores duplicate requests, and reports the state of its procs again. */
  private void repeatRequests(HostNode host) {
    for (WorldState world : state.worldsOn(host)) {
      if (world.request().isPresent() && state.isStopping(world.id())) {
        shutdowns.repeatToHost(world.id(), host);
      } else if (world.request().isPresent()) {
        launcher.repeat(world, startedBy(world, host));
      }
    }
  }

  void removed(ClusterNode node, Instant now) {
    takeover.confirm(node);
    state.removed(node);
    state.hosts().on(node).ifPresent(host -> gone(host, now));
    supervision.nodeReported(node, GONE, now);
    routing.detachedLost(node);
    shutdowns.nodeGone(node);
  }

  /** Handles a host that was removed or has shut down. The procs that it started are lost. */
  void gone(HostNode host, Instant now) {
    state.hostUnusable(host);
    List<ProcSlot> procs = new ArrayList<>();
    for (WorldState world : state.worldsOn(host)) {
      List<ProcSlot> own = startedBy(world, host);
      procs.addAll(own);
      if (world.runsPrograms() && !own.isEmpty()) {
        hold(world);
      }
      evictions.hostGone(world, now);
    }
    supervision.ended(procs, GONE, now);
    state.worldsOn(host).forEach(world -> world.hosts().remove(host));
    state.hosts().remove(host.node());
    drains.hostGone(host);
  }

  /** Lets no rank of the world start until the programs of a lost host have been killed. */
  void hold(WorldState world) {
    world.group(world.group().withHold(true));
    state.emit(
        new Effect.StartDeadline(new Deadline.ProgramsKilled(world.id()), PROGRAMS_KILLED_WITHIN));
  }

  private static List<ProcSlot> startedBy(WorldState world, HostNode host) {
    return world.hosts().rankOf(host).stream()
        .flatMap(hostRank -> world.ranks().on(hostRank).stream())
        .filter(slot -> slot.hasProcess() && slot.host().equals(Optional.of(host)))
        .toList();
  }
}
