package io.rankmesh.internal.controlplane.core.reconcile;

import io.rankmesh.admin.Environment;
import io.rankmesh.internal.controlplane.core.shutdown.Shutdowns;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState;
import io.rankmesh.internal.controlplane.core.state.WorldHosts.Target;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.RankGoal.Cause;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.ProcIncarnations;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.host.HostNode.ClusterNode;
import io.rankmesh.protocol.system.SystemMessage.StopScope;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldId.WorldUid;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Derives goals from the services that hosts declare: a world for each service, with its ranks
 * spread over these hosts. The {@link Reconciler} does the rest.
 *
 * <p>Declarations are not stored. Each host repeats them whenever it announces itself, so a service
 * also returns in a mesh that has lost its stores.
 */
public final class Services {
  private final MeshState state;
  private final WorldAdmission admission;
  private final Shutdowns shutdowns;

  /** The cluster members with the host role that have not announced themselves. */
  private final Set<ClusterNode> unannounced = new HashSet<>();

  /** The worlds of which each host still runs procs, although these worlds do not exist. */
  private final Map<ClusterNode, List<WorldId>> leftovers = new HashMap<>();

  /** The hosts that know of a downed host that may still run ranks of a former mesh. */
  private final Set<ClusterNode> witnesses = new HashSet<>();

  /** How long each service without a world has waited for further hosts. */
  private final Map<WorldId, Duration> waited = new HashMap<>();

  private boolean isRebalancePostponed;

  public Services(MeshState state, WorldAdmission admission, Shutdowns shutdowns) {
    this.state = state;
    this.admission = admission;
    this.shutdowns = shutdowns;
  }

  /** Notes a host that is up, and will announce itself. */
  public void expect(ClusterNode node) {
    unannounced.add(node);
  }

  /**
   * Makes new services wait for a leaving node that has not reported its procs. It may still run
   * their ranks for a former mesh.
   */
  public void leaving(ClusterNode node) {
    if (!leftovers.containsKey(node)) {
      expect(node);
    }
  }

  /**
   * Restarts the wait for a rebalance, because a host is joining or has come up. A rank that
   * stopped now could start only when that node has caught up with the store, and might soon move
   * again.
   */
  public void postponeRebalance() {
    isRebalancePostponed = true;
    state.emit(
        new Effect.StartDeadline(
            new Deadline.Rebalance(WorldId.SYSTEM), state.limits().rebalanceDelay()));
  }

  /** Handles the expiry of {@link Deadline.Rebalance}. */
  public void resumeRebalance() {
    isRebalancePostponed = false;
    state.hostUsable();
  }

  /** Records the procs that a host runs, and the services that it has declared. */
  public void announced(HostMessage.Announcement announcement) {
    HostNode host = announcement.host();
    unannounced.remove(host.clusterNode());
    leftovers.put(
        host.clusterNode(),
        announcement.procs().stream()
            .map(ProcIncarnations::world)
            .filter(world -> !exists(world))
            .toList());
    if (announcement.awaitsDownedHosts()) {
      witnesses.add(host.clusterNode());
    } else {
      witnesses.remove(host.clusterNode());
    }
    for (Map.Entry<WorldId, Shape> service : announcement.services().entrySet()) {
      if (state.hosts().declare(host, service.getKey(), service.getValue())) {
        state.hostUsable();
      }
    }
  }

  /** Forgets a node that was removed from the cluster. */
  public void forget(ClusterNode node) {
    unannounced.remove(node);
    leftovers.remove(node);
    witnesses.remove(node);
    state.hostUsable(); // a rebalance may have waited for this node to leave
  }

  private boolean exists(WorldId world) {
    return state.world(world).flatMap(WorldState::request).isPresent();
  }

  /** Creates the worlds of the declared services that have none. */
  void createMissing(Instant now) {
    state
        .hosts()
        .declarations()
        .forEach(
            (service, hosts) -> {
              if (!exists(service) && !state.isStopping(service)) {
                create(service, hosts.values(), now);
              }
            });
  }

  /**
   * Creates a service with the shape that most hosts have declared. First waits briefly for further
   * declarations, so that its ranks need not move right after their start.
   */
  private void create(WorldId service, Collection<Shape> declared, Instant now) {
    Shape shape =
        declared.stream()
            .distinct()
            .max(Comparator.comparingInt(each -> Collections.frequency(declared, each)))
            .orElseThrow();
    int hosts = shape.dimensions().get(0).size();
    Duration soFar = waited.getOrDefault(service, Duration.ZERO);
    boolean awaitsHosts =
        soFar.isZero() && declared.size() < Math.min(hosts, state.hosts().all().size());
    if (!awaitsHosts && !mayStillRun(service, soFar)) {
      admission.upsert(request(service, shape, shape.size() / hosts, now), now);
    } else if (!waited.containsKey(service)) {
      await(service, Duration.ZERO);
    }
  }

  /**
   * Returns whether ranks of a service may be left from before a loss of the stores. A host that
   * stays in the cluster for the tolerated silence without announcing itself runs no mesh.
   */
  private boolean mayStillRun(WorldId service, Duration soFar) {
    return leftovers.values().stream().anyMatch(worlds -> worlds.contains(service))
        || !witnesses.isEmpty()
        || (!unannounced.isEmpty() && soFar.compareTo(state.limits().toleratedSilence()) < 0)
        || unannounced.stream().anyMatch(state.hosts()::isUnreachable);
  }

  private void await(WorldId service, Duration soFar) {
    waited.put(service, soFar);
    state.emit(
        new Effect.StartDeadline(new Deadline.Declarations(service), state.limits().retry()));
  }

  /** Handles the expiry of {@link Deadline.Declarations}. */
  public void deadlineExpired(WorldId service) {
    Duration soFar = waited.remove(service);
    if (soFar != null && !exists(service) && state.hosts().declarations().containsKey(service)) {
      await(service, soFar.plus(state.limits().retry()));
    }
  }

  /** Returns the request for a world that no restart limit ends, and that is never evicted. */
  private WorldRequest request(WorldId service, Shape shape, int procsPerHost, Instant now) {
    return new WorldRequest(
        new WorldUid(state.epoch().value() + "-" + state.nextNumber(now)),
        service,
        shape,
        procsPerHost,
        new Environment.Service(),
        Environment.Service.LABEL,
        Labels.none(),
        new WorldRequest.Recovery.Respawn(Integer.MAX_VALUE, state.limits().retry(), false),
        WorldRequest.ProcLifecycle.DETACHED,
        state.limits().gracePeriod(),
        Optional.empty());
  }

  /**
   * Spreads the ranks of a service that is otherwise at rest. Stops a service that no longer runs
   * anywhere and that no host declares.
   */
  void review(WorldState world, Instant now) {
    if (world.ranks().count(RankState.Running.class) == world.shape().size()) {
      // A leaving node may run this control plane, which could stop ranks and fail to start them.
      if (!world.goal().isRestarting()
          && !state.hosts().isAnyNodeLeaving()
          && !isRebalancePostponed) {
        Map<Integer, Target> plan = Placement.ofRebalance(state, world);
        world.goal().outdate(world.ranks().get(RankSet.of(plan.keySet())), Cause.MOVE);
        plan.forEach(world.hosts()::reserve);
      }
    } else if (state.hosts().all().stream().noneMatch(host -> state.hosts().canRun(host, world))
        && world.ranks().all().stream().noneMatch(ProcSlot::hasProcess)) {
      shutdowns.stop(
          new StopScope.Worlds(List.of(world.ref())), Optional.empty(), Optional.empty());
      createMissing(now); // other hosts may have declared the name with another shape
    }
  }
}
