package io.rankmesh.internal.controlplane.core.service;

import static java.util.Objects.requireNonNull;

import io.rankmesh.admin.Environment;
import io.rankmesh.internal.controlplane.core.reconcile.Reconciler;
import io.rankmesh.internal.controlplane.core.reconcile.WorldAdmission;
import io.rankmesh.internal.controlplane.core.shutdown.Shutdowns;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.HostPool;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.RankState;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.service.PerShard;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.protocol.host.ClusterNode;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.Recovery;
import io.rankmesh.protocol.system.StopScope;
import io.rankmesh.protocol.system.UpsertWorldReply;
import io.rankmesh.protocol.system.WorldRequest;
import io.rankmesh.service.WaitReason;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldUid;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Creates a world for each service that hosts declare, and tells these hosts what to prepare, what
 * to delete, and when they are ready. {@link ServiceMoves} starts and moves the ranks.
 *
 * <p>Declarations are not stored. Each host repeats them whenever it announces itself, so a service
 * also returns in a mesh that has lost its stores.
 */
public final class Services {
  /**
   * How long a round of planning waits for further changes. It waits 1 ms longer for each ten
   * ranks, because it looks at all.
   */
  private static final Duration PLANNING_DELAY = Duration.ofMillis(20);

  private final MeshState state;
  private final WorldAdmission admission;
  private final Shutdowns shutdowns;
  private final Reconciler reconciler;
  private final Confirmations confirmations;
  private final ServiceMoves moves;

  /** The cluster members with the host role that have not announced themselves. */
  private final Set<ClusterNode> unannounced = new HashSet<>();

  /** For each host, the worlds that no longer exist but still have procs running there. */
  private final Map<ClusterNode, List<WorldId>> leftovers = new HashMap<>();

  /** The hosts that know of a downed host that may still run ranks of a former mesh. */
  private final Set<ClusterNode> witnesses = new HashSet<>();

  /** How long each service without a world has waited for further hosts. */
  private final Map<WorldId, Duration> waited = new HashMap<>();

  /** The services that have changed since the last round of planning. */
  private final Set<WorldId> changed = new HashSet<>();

  /** The services about whose declarations an error has been logged. */
  private final Set<WorldId> refused = new HashSet<>();

  /** The latest plan that was sent to each host. */
  private final Map<ClusterNode, Effect.PlanServices> plans = new HashMap<>();

  public Services(
      MeshState state, WorldAdmission admission, Shutdowns shutdowns, Reconciler reconciler) {
    this.reconciler = reconciler;
    this.state = state;
    this.admission = admission;
    this.shutdowns = shutdowns;
    this.confirmations = new Confirmations(state);
    this.moves = new ServiceMoves(state, reconciler.launcher(), confirmations);
  }

  public ServiceMoves moves() {
    return moves;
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
    if (state.hosts().contains(host)) {
      state.hosts().hasResources(host, announcement.resources());
      Map<WorldId, ServiceReport> services = new HashMap<>(announcement.services());
      services.entrySet().removeIf(service -> refuses(service.getKey(), service.getValue()));
      if (heraldsChange(host, services.values())) {
        moves.postpone();
      }
      services.forEach((service, report) -> record(host, service, report));
      Optional.ofNullable(plans.get(host.clusterNode())).ifPresent(state::emit);
    }
  }

  /** Returns whether a host numbers its ranks in a way that this version does not know. */
  private boolean refuses(WorldId service, ServiceReport report) {
    boolean isForeign = report.layout().foreignReplicas().isPresent();
    if (isForeign && refused.add(service)) {
      String why =
          "this control plane starts and moves none of its ranks, because "
              + ServiceLayout.FOREIGN_REPLICAS;
      state.emit(new Effect.LogService(service, Level.ERROR, why));
    }
    return isForeign;
  }

  /**
   * Returns whether other nodes are likely to follow what a host has just done. After a new
   * declaration, they may make it too. When it becomes ready in an update, an old one may stop.
   */
  private boolean heraldsChange(HostNode host, Collection<ServiceReport> now) {
    List<ServiceReport> before =
        state.hosts().declarations().values().stream()
            .flatMap(hosts -> Stream.ofNullable(hosts.get(host)))
            .toList();

    return now.size() > before.size()
        || (now.stream().allMatch(ServiceReport::isReady)
            && !before.stream().allMatch(ServiceReport::isReady)
            && state.hosts().haveMixedVersions());
  }

  private void record(HostNode host, WorldId service, ServiceReport report) {
    if (report.equals(state.hosts().declarations().getOrDefault(service, Map.of()).get(host))) {
      return; // each announcement repeats the reports of all services
    }
    Optional<WorldState> world = state.converging(service).filter(ServiceWorkload::isService);
    List<ProcSlot> slots = world.map(it -> it.hosts().processesOn(host)).orElse(List.of());
    Function<ProcSlot, List<?>> shown =
        slot ->
            List.of(
                ServiceMembers.of(world.get()).isLoading(slot),
                ServiceMembers.of(world.get()).failure(slot));
    Map<ProcSlot, List<?>> before = slots.stream().collect(Collectors.toMap(slot -> slot, shown));
    state.hosts().declare(host, service, report);
    world.ifPresentOrElse(state::wake, moves::reconsider); // a stopped service may free room
    slots.stream()
        .filter(slot -> !shown.apply(slot).equals(before.get(slot)))
        .forEach(slot -> world.get().unpublished().rank(slot.rank()));
  }

  /** Forgets a node that was removed from the cluster. */
  public void forget(ClusterNode node) {
    unannounced.remove(node);
    leftovers.remove(node);
    plans.remove(node);
    confirmations.forget(node);
    witnesses.remove(node);
    moves.nodeGone();
    state.hostUsable(); // a rebalance may have waited for this node to leave
  }

  private boolean exists(WorldId world) {
    return state.world(world).flatMap(WorldState::request).isPresent();
  }

  /** Creates the worlds of the declared services that have none. */
  public void createMissing(Instant now) {
    for (WorldId service : state.hosts().declaredWithoutWorld(this::exists)) {
      if (!state.isStopping(service) && state.unconfirmedHosts(service).isEmpty()) {
        create(service, requireNonNull(state.hosts().declarations().get(service)), now);
      }
    }
  }

  /**
   * Creates a service with the layout that most hosts have declared. First waits briefly for
   * further declarations, so that its ranks need not move right after their start.
   */
  private void create(WorldId service, Map<HostNode, ServiceReport> reports, Instant now) {
    List<ServiceLayout> declared = reports.values().stream().map(ServiceReport::layout).toList();
    ServiceLayout layout =
        declared.stream()
            .distinct()
            .max(Comparator.comparingInt(each -> Collections.frequency(declared, each)))
            .orElseThrow();
    int ranks =
        reports.values().stream()
            .filter(report -> report.layout().equals(layout))
            .mapToInt(
                report -> (int) report.replicas().orElse(PerShard.all(1)).sum(layout.shards()))
            .min()
            .orElseThrow();
    Duration soFar = waited.getOrDefault(service, Duration.ZERO);
    boolean awaitsHosts =
        soFar.compareTo(state.limits().rebalanceDelay().dividedBy(2)) < 0
            && declared.size() < ranks
            && mayOthersDeclare(reports.keySet());
    if (!awaitsHosts && !mayStillRun(service, soFar)) {
      if (admission.upsert(request(service, layout, now), now)
          instanceof UpsertWorldReply.Accepted) {
        ServiceWorkload.of(state.world(service).orElseThrow()).replicas().begin();
      }
    } else if (!waited.containsKey(service)) {
      await(service, Duration.ZERO);
    }
  }

  /** Returns whether further hosts have the version of one of these, and so probably its code. */
  private boolean mayOthersDeclare(Set<HostNode> hosts) {
    HostPool pool = state.hosts();
    Set<String> versions = hosts.stream().map(pool::versionOf).collect(Collectors.toSet());
    return pool.all().stream()
        .anyMatch(other -> !hosts.contains(other) && versions.contains(pool.versionOf(other)));
  }

  /**
   * Returns whether hosts may still be running ranks of a service that were started before the mesh
   * lost its stores. A host that has not announced itself counts as such a host while it is
   * unreachable, or until the wait has lasted for the tolerated silence.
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
  private WorldRequest request(WorldId service, ServiceLayout layout, Instant now) {
    return new WorldRequest(
        new WorldUid(state.epoch().value() + "-" + state.nextNumber(now)),
        service,
        layout.shape(),
        /* procsPerHost= */ 1,
        new Environment.Service(),
        Environment.Service.LABEL,
        Labels.none(),
        new Recovery.Respawn(Integer.MAX_VALUE, state.limits().retry(), false),
        ProcLifecycle.DETACHED,
        state.limits().gracePeriod(),
        Optional.empty());
  }

  /**
   * Reconciles a service that has changed. Its starts and moves need a view of all ranks, so they
   * wait for the next round of planning.
   *
   * @param areHostsKnown whether all hosts have reported their declarations after a takeover
   */
  public void reconcile(WorldState service, boolean areHostsKnown, Instant now) {
    state.needsHosts(service, true);
    if (!areHostsKnown) {
      return;
    }
    planSoon(service);
    if (service.isConverging()) {
      reconciler.drains().stopForcedRanks(service);
      reconciler.converge(service, ranks -> moves.proceed(service, ranks, now), now);
      reconciler.evictions().review(service, now);
      review(service, now);
    }
  }

  /** Stops a service that no longer runs anywhere, and that no host declares. */
  private void review(WorldState world, Instant now) {
    if (ServiceMembers.of(world).hosts().findAny().isEmpty()
        && world.ranks().all().stream().noneMatch(ProcSlot::hasProcess)) {
      shutdowns.stop(
          new StopScope.Worlds(List.of(world.ref())), Optional.empty(), Optional.empty());
      createMissing(now); // other hosts may have declared the name with another shape
    }
  }

  private void planSoon(WorldState service) {
    if (changed.isEmpty()) {
      state.emit(
          new Effect.StartDeadline(new Deadline.Planning(WorldId.SYSTEM), planningDelay(state)));
    }
    changed.add(service.id());
  }

  static Duration planningDelay(MeshState state) {
    int ranks = ServiceWorkload.allIn(state).stream().mapToInt(WorldState::size).sum();
    return PLANNING_DELAY.plusMillis(ranks / 10);
  }

  /**
   * Handles the expiry of {@link Deadline.Planning}. Also tells subscribers what the services wait
   * for.
   */
  public void plan(Instant now) {
    changed.forEach(id -> state.converging(id).ifPresent(world -> world.unpublished().status()));
    changed.clear();
    moves.advance(unannounced.size(), now);
    sendPlans();
  }

  /** Sends each host of a service its plan, if that has changed. */
  private void sendPlans() {
    Map<HostNode, Effect.PlanServices> next = new LinkedHashMap<>();
    for (Map<HostNode, ServiceReport> hosts : state.hosts().declarations().values()) {
      for (HostNode host : hosts.keySet()) {
        next.put(
            host,
            new Effect.PlanServices(
                host,
                confirmations.numberFor(host),
                new HashMap<>(),
                new HashMap<>(),
                new HashMap<>(),
                new HashSet<>()));
      }
    }
    for (WorldState world : ServiceWorkload.allIn(state)) {
      for (HostNode host : ServiceMembers.of(world).hosts().toList()) {
        Effect.PlanServices plan = requireNonNull(next.get(host));
        RankSet arriving =
            state.hosts().isGivingUpRanks(host) ? RankSet.none() : arriving(world, host);
        if (!arriving.isEmpty()
            && ServiceMembers.of(world).on(host, ServiceReport::hasPreparation)) {
          plan.arriving().put(world.id(), arriving);
        }
        Optional.ofNullable(LastPlan.of(world).deletions().get(host))
            .ifPresent(permit -> {
              plan.obsolete().put(world.id(), permit.shards());
              permit.expiryNanos().ifPresent(at -> plan.deleteBeforeNanos().put(world.id(), at));
            });
        if (requireNonNull(LastPlan.of(world).nodes().get(host)).whyNotReady().isEmpty()) {
          plan.ready().add(world.id());
        }
      }
    }
    next.forEach((host, plan) -> {
      if (!plan.equals(plans.put(host.clusterNode(), plan))) {
        state.emit(plan);
      }
    });
  }

  /** Returns the ranks whose next proc will be on the host, or is starting there. */
  private static RankSet arriving(WorldState world, HostNode host) {
    Optional<Integer> own = world.hosts().rankOf(host);
    if (own.isEmpty()) {
      return RankSet.none();
    }
    IntStream starting =
        world.ranks().on(own.get()).stream()
            .filter(slot -> slot.state() instanceof RankState.Starting)
            .mapToInt(ProcSlot::rank);
    return RankSet.of(IntStream.concat(world.goal().reservedOn(own.get()).stream(), starting));
  }

  /**
   * Returns whether a host that is shutting down should keep serving for now. It should if it
   * serves a rank of a service with a preparation or replicas, and that rank or another replica of
   * its shard may still come to serve elsewhere.
   */
  public boolean gainsByWaiting(HostNode host) {
    return ServiceWorkload.allIn(state).stream()
        .filter(world ->
            ServiceMembers.of(world).on(host, ServiceReport::hasPreparation)
                || world.replicas().isPresent())
        .filter(world ->
            !unannounced.isEmpty()
                || !ServiceMembers.of(world).hosts().allMatch(state.hosts()::isGivingUpRanks))
        .anyMatch(world ->
            world.hosts().processesOn(host).stream()
                .filter(ServiceMembers.of(world)::isServing)
                .anyMatch(slot ->
                    mayFindPlace(world, slot)
                        || isRoomForReplicaComing(world, slot)
                        || ServiceMembers.of(world).awaitsReplica(slot, Set.of())));
  }

  /** The only place for a shard may be kept for another replica, which has no member to lose. */
  private static boolean isRoomForReplicaComing(WorldState world, ProcSlot slot) {
    return ServiceMembers.of(world).steadyReplicas(slot, Set.of()).findAny().isEmpty()
        && ServiceMembers.of(world)
            .shards()
            .otherReplicas(slot.rank())
            .mapToObj(LastPlan.of(world)::whyUnplaced)
            .anyMatch(Optional.of(WaitReason.FREEING_ROOM)::equals);
  }

  /**
   * Returns whether a rank may still get another host. The last plan's refusal does not count if
   * anything has changed since, or if hosts that are silent or unannounced may turn out to have
   * room.
   */
  private boolean mayFindPlace(WorldState world, ProcSlot slot) {
    return !unannounced.isEmpty()
        || !changed.isEmpty()
        || LastPlan.of(world).refused().getOrDefault(slot.rank(), WaitReason.NO_HOST)
            == WaitReason.NO_HOST;
  }
}
