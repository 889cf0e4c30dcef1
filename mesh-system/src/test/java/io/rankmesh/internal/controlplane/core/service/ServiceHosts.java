package io.rankmesh.internal.controlplane.core.service;

import static io.rankmesh.internal.controlplane.core.Given.exitCode;
import static io.rankmesh.internal.controlplane.core.Given.joinRequest;
import static io.rankmesh.internal.controlplane.core.Scene.TRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.controlplane.core.Given;
import io.rankmesh.internal.controlplane.core.Scene;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.HostResources;
import io.rankmesh.internal.protocol.service.PerShard;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.internal.protocol.service.ServiceReport.FailedStarts;
import io.rankmesh.internal.protocol.service.ServiceReport.PlanId;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongBiFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The hosts of services in a {@link Scene}. They obey at once, unless a test makes them slow or
 * broken.
 */
public final class ServiceHosts {
  public static final String VERSION_1 = "1";
  static final String VERSION_2 = "2";

  private final Scene scene;
  private final Instant startedAt;
  private final Map<String, Map<WorldId, Shape>> declared = new TreeMap<>();
  private final Map<String, Effect.PlanServices> plans = new HashMap<>();
  private final Map<String, PlanId> followed = new HashMap<>();
  private final Map<String, Long> followedAtNanos = new HashMap<>();
  private final Map<String, Set<ProcId>> failed = new HashMap<>();
  private final Map<ProcId, String> running = new HashMap<>();
  private final Map<String, Map<WorldId, ServiceReport>> reported = new HashMap<>();
  private final Map<ProcId, String> blocked = new HashMap<>();
  private final Set<List<?>> provenHosts = new HashSet<>();
  private final Map<List<?>, Set<Integer>> disks = new HashMap<>();
  final Map<Effect.Deadline, Duration> returnDeadlines = new HashMap<>();
  private boolean isPostponed;

  /** Lets a test declare what a shape can't say. See {@link Declaration#of}. */
  BiFunction<String, Shape, Declaration> declaration = (node, shape) -> Declaration.of(shape);

  /** Selects the hosts that get no plans, as after a crash that is not detected yet. */
  Predicate<String> isSilent = node -> false;

  boolean hasPreparation;
  boolean awaitsDownedHosts;
  boolean haveMembersJustStarted;
  boolean isBackingOff = true;
  boolean areFailuresOfMembers;
  BiPredicate<String, Integer> isStillLoading = (node, rank) -> false;
  BiPredicate<String, Integer> failsToLoad = (node, rank) -> false;
  BiPredicate<String, Integer> memberHangs = (node, rank) -> false;
  BiPredicate<String, WorldId> loadsForEver = (node, service) -> false;
  BiPredicate<String, WorldId> isBroken = (node, service) -> false;
  Set<ProcId> membersThatIgnoreStops = Set.of();
  Function<String, Optional<String>> zone = node -> Optional.empty();
  ToLongFunction<String> capacityBytes = node -> 0;
  ToLongBiFunction<String, WorldId> rankBytes = (node, service) -> 0;

  /** The services whose shards have their own sizes, instead of {@link #rankBytes}. */
  final Map<WorldId, PerShard> shardBytes = new HashMap<>();

  /** Selects the slow loads that have not even begun. */
  BiPredicate<String, Integer> isLoadQueued = (node, rank) -> false;

  /** Selects the hosts whose slow loads are overdue. */
  Predicate<String> areLoadsOverdue = node -> false;

  /** Whether the delay of a rebalance passes whenever nothing else happens. */
  boolean skipsRebalanceDelay = true;

  Duration returnTimeout = Duration.ZERO;

  /** Whether the hosts keep the shards that they have loaded, and report them. */
  boolean hasDisks;

  /** Selects the hosts that are busy with a slow deletion. */
  Predicate<String> isDeleting = node -> false;

  /** False for hosts of an older version. */
  boolean letDeletionsExpire = true;

  /** Whether the test itself ends the time in which senders may not know a new replica. */
  boolean doSendersLag;

  /**
   * Returns the name of a node's disk. Two nodes have the same if one returns with a new address.
   */
  Function<String, String> diskOf = node -> node;

  /** How many loads have begun on a host that did not have the files. */
  int coldLoads;

  int memberStarts;

  /** How many loads have begun, for members or ahead of a move. */
  int loadsBegun;

  /** The loads that have begun. */
  final List<Load> loads = new ArrayList<>();

  record Load(String node, WorldId service, int shard, boolean isCold) {}

  /** The pauses between the attempts of failing ranks, as their deadlines were started. */
  final List<Duration> rescuePauses = new ArrayList<>();

  /** All warnings that the control plane has published. */
  final List<String> warnings = new ArrayList<>();

  /** All that the control plane has logged about whole services. */
  final List<Effect.LogService> log = new ArrayList<>();

  public ServiceHosts(Scene scene) {
    this.scene = scene;
    this.startedAt = scene.now;
  }

  void nodeDeclares(String node, Map<WorldId, Shape> services, ProcIncarnation... leftovers) {
    declared.put(node, services);
    Map<WorldId, ServiceReport> before = reported.getOrDefault(node, Map.of());
    reported.put(node, reports(node));
    countLoads(node, before);
    HostNode host = Given.poolHost(node);
    List<ProcIncarnations> procs = ProcIncarnations.of(List.of(leftovers));
    scene.effectsOf(core -> {
      core.hosts().reported(host, procs, scene.now);
      core.services()
          .announced(
              new HostMessage.Announcement(
                  host,
                  procs,
                  Optional.empty(),
                  new HostResources(zone.apply(node), capacityBytes.applyAsLong(node)),
                  reported.get(node),
                  awaitsDownedHosts,
                  /* isStopped= */ false));
    });
  }

  /** Also stores the loaded shards, and checks that the ranks of a host fit into its capacity. */
  private void countLoads(String node, Map<WorldId, ServiceReport> before) {
    long used = 0;
    for (WorldId id : declared.get(node).keySet()) {
      ServiceReport report = reported.get(node).get(id);
      Set<Integer> old = before.containsKey(id) ? before.get(id).loads().held() : Set.of();
      for (int rank : report.loads().held()) {
        if (!old.contains(rank)) {
          loadsBegun++;
          int shard = report.layout().shardOf(rank);
          coldLoads += report.localShards().contains(shard) ? 0 : 1;
          loads.add(new Load(node, id, shard, !report.localShards().contains(shard)));
        }
      }
      if (hasDisks) {
        Stream.concat(report.serving().stream(), report.prepared().stream())
            .forEach(rank -> shardsOnDisk(node, id).add(report.layout().shardOf(rank)));
      }
      used +=
          report.loads().held().stream()
              .map(report.layout()::shardOf)
              .mapToLong(report::bytesOf)
              .sum();
    }
    assertThat(used)
        .as("the memory of %s", node)
        .isLessThanOrEqualTo(capacityBytes.applyAsLong(node));
  }

  /** Returns the shards on a node's disk, which a test may change. */
  Set<Integer> shardsOnDisk(String node) {
    return shardsOnDisk(node, TRAIN);
  }

  Set<Integer> shardsOnDisk(String node, WorldId service) {
    return disks.computeIfAbsent(List.of(diskOf.apply(node), service), first -> new TreeSet<>());
  }

  /** Returns the times after which the waits for nodes end, as their deadlines were started. */
  Collection<Duration> returnDeadlines() {
    return returnDeadlines.values();
  }

  void returnTimeoutExpires() {
    for (Effect.Deadline deadline : List.copyOf(returnDeadlines.keySet())) {
      scene.deadlineExpires(deadline);
    }
    runUntilIdle();
  }

  void rescuePauseEnds() {
    scene.deadlineExpires(new Effect.Deadline.Rescues(TRAIN));
    runUntilIdle();
  }

  /** Lets the delay of a rebalance pass. */
  void rebalanceDelayPasses() {
    isPostponed = false;
    scene.deadlineExpires(new Effect.Deadline.Rebalance(WorldId.SYSTEM));
    runUntilIdle();
  }

  public void nodesJoin(Map<WorldId, Shape> services, String version, String... nodes) {
    for (String node : nodes) {
      scene.hostHasVersion(node, version);
      scene.hostsArrive(node);
    }
    Stream.of(nodes).forEach(node -> nodeDeclares(node, services));
    runUntilIdle();
  }

  /** Adds a node as a rolling update does, which waits only until the node is ready. */
  void nodeJoinsAndBecomesReady(Map<WorldId, Shape> services, String version, String node) {
    skipsRebalanceDelay = false;
    nodesJoin(services, version, node);
    if (!services.keySet().stream().allMatch(service -> isReady(node, service))) {
      rebalanceDelayPasses();
    }
    assertThat(services.keySet()).allMatch(service -> isReady(node, service));
  }

  /** Shuts a node down in order, and checks that it need not wait for its leave timeout. */
  void nodeShutsDown(String node) {
    assertThat(asksToShutDown(node))
        .as(() ->
            node
                + " may leave: "
                + scene.snapshots().stream().map(WorldSnapshot::problems).toList())
        .isTrue();
    nodeLeaves(node);
  }

  /** Returns whether the node may go on with its shutdown. */
  boolean asksToShutDown(String node) {
    scene.effectsOf(core -> core.hosts().aboutToLeave(Given.node(node)));
    runUntilIdle();
    return scene.worlds.hosts().aboutToLeave(Given.node(node));
  }

  void nodeLeaves(String node) {
    scene.nodeAsksToLeave(node);
    runUntilIdle();
    assertThat(scene.nodeAsksToLeave(node)).isTrue();
    nodeIsRemoved(node);
  }

  void nodeIsRemoved(String node) {
    declared.remove(node);
    running.values().removeIf(node::equals);
    scene.nodeIsRemoved(node);
    runUntilIdle();
  }

  /** Reports the hosts and their procs to a control plane that has just taken over. */
  void allReportToNewControlPlane() {
    declared.forEach(this::nodeDeclares);
    running.forEach((proc, node) -> scene.procJoinsFrom(proc, node));
    runUntilIdle();
  }

  /** Lets the silent hosts receive their plans again. */
  void endSilence() {
    isSilent = node -> false;
    declared.forEach(this::nodeDeclares);
    runUntilIdle();
  }

  /** Follows the plans that were sent so far, and reports the results. Ignores other requests. */
  public void followPlans() {
    scene.effects(Effect.PlanServices.class).forEach(this::obey);
    declared.forEach(this::nodeDeclares);
  }

  /** Returns the moves that the subscribers know to be waiting. */
  List<WorldCause> delayedMoves() {
    return scene.subscribersCopy().toSnapshot().problems().others().stream()
        .filter(WorldCause.MoveDelayed.class::isInstance)
        .toList();
  }

  /** Follows all requests and reports the results, until nothing changes. */
  void runUntilIdle() {
    do {
      List<Effect> requests = scene.effects();
      for (WorldEvent event : scene.events()) {
        if (event instanceof WorldEvent.ProcWarning some) {
          warnings.add(some.warning());
        }
      }
      scene.forgetEffects();
      requests.forEach(this::obey);
      for (String node : declared.keySet()) {
        if (!reports(node).equals(reported.get(node))) {
          nodeDeclares(node, declared.get(node));
        }
      }
      assertThat(memberStarts).as("starts, which must come to an end").isLessThan(1000);
    } while (!scene.effects().isEmpty());
    if (isPostponed && skipsRebalanceDelay) {
      rebalanceDelayPasses();
    }
  }

  private void obey(Effect request) {
    if (request instanceof Effect.PlanServices plan) {
      if (!isSilent.test(plan.host().node())) {
        plans.put(plan.host().node(), plan);
        follow(plan.host().node(), plan.toMessage(scene.epoch()));
      }
    } else if (request instanceof Effect.StartDeadline timer
        && (timer.deadline() instanceof Effect.Deadline.Planning
            || (timer.deadline() instanceof Effect.Deadline.NewReplicas && !doSendersLag))) {
      scene.deadlineExpires(timer.deadline());
    } else if (request instanceof Effect.StartDeadline timer) {
      isPostponed |= timer.deadline() instanceof Effect.Deadline.Rebalance;
      if (timer.deadline() instanceof Effect.Deadline.Rescues) {
        rescuePauses.add(timer.after());
      } else if (timer.deadline() instanceof Effect.Deadline.Return) {
        returnDeadlines.put(timer.deadline(), timer.after());
      }
    } else if (request instanceof Effect.LogService line) {
      log.add(line);
    } else if (request instanceof Effect.CancelDeadline timer) {
      returnDeadlines.remove(timer.deadline());
    } else if (request instanceof Effect.TerminateProcs stop) {
      stop.procs().stream().forEach(this::stop);
    } else if (request instanceof Effect.SpawnProcs spawn) {
      for (ProcIncarnation proc : spawn.procs().stream().toList()) {
        memberStarts++;
        running.put(proc.id(), spawn.host().node());
        scene.procJoins(joinRequest(proc.id(), proc.incarnation(), spawn.host().node()));
      }
    }
  }

  private void follow(String node, HostMessage.ServicePlan plan) {
    long nowNanos = Duration.between(startedAt, scene.now).toNanos();
    PlanId id = new PlanId(plan.epoch(), plan.number());
    if (!id.equals(followed.put(node, id))) {
      followedAtNanos.put(node, nowNanos);
    }
    plan.obsolete()
        .forEach((service, shards) -> {
          if (!letDeletionsExpire || plan.allowsDeletion(service, nowNanos)) {
            shardsOnDisk(node, service).removeAll(shards);
          }
        });
  }

  private void stop(ProcIncarnation proc) {
    String node = running.remove(proc.id());
    if (membersThatIgnoreStops.contains(proc.id())) {
      blocked.put(proc.id(), node);
    } else {
      scene.procExitsAs(proc.id(), proc.incarnation(), exitCode(0));
    }
  }

  private Map<WorldId, ServiceReport> reports(String node) {
    return declared.get(node).keySet().stream()
        .collect(Collectors.toMap(id -> id, id -> report(node, id)));
  }

  private ServiceReport report(String node, WorldId id) {
    Declaration own = declaration.apply(node, declared.get(node).get(id));
    ServiceLayout layout = own.layout();
    Optional<PerShard> sizes = Optional.ofNullable(shardBytes.get(id));
    Set<ProcId> failures = failed.computeIfAbsent(node, first -> new HashSet<>());
    Set<Integer> prepared = new HashSet<>();
    Set<Integer> serving = new HashSet<>();
    Set<Integer> failing = new HashSet<>();
    Map<Integer, String> handlers = new HashMap<>();
    Map<Integer, String> hung = new HashMap<>();
    Set<Integer> held = new HashSet<>();
    Set<Integer> queued = new HashSet<>();
    Set<Integer> overdue = new HashSet<>();
    for (int rank : ranksKnownTo(node, id)) {
      ProcId proc = id.proc(rank);
      boolean isHere = node.equals(running.get(proc));
      boolean isWanted = isHere || ranksPreparingOn(node, id).contains(rank);
      boolean hasLoaded =
          isWanted && !isStillLoading.test(node, rank) && !loadsForEver.test(node, id);
      if (isWanted && !hasLoaded && isLoadQueued.test(node, rank)) {
        queued.add(rank);
      } else if (isWanted) {
        held.add(rank);
        if (!hasLoaded && areLoadsOverdue.test(node)) {
          overdue.add(rank);
        }
      }
      if (node.equals(blocked.get(proc))) {
        (memberHangs.test(node, rank) ? hung : handlers).put(rank, "handling Query");
      } else if (hasLoaded && (failsToLoad.test(node, rank) || isBroken.test(node, id))) {
        failures.add(proc);
        if (isHere) {
          failing.add(rank);
        }
      } else if (hasLoaded && isHere) {
        serving.add(rank);
        if (memberHangs.test(node, rank)) {
          hung.put(rank, "handling Query");
        }
        failures.removeIf(other ->
            other.world().equals(id)
                && layout.shardOf(other.rank().value()) == layout.shardOf(rank));
      } else if (hasLoaded) {
        prepared.add(rank);
      }
    }
    Set<Integer> ranks =
        failures.stream()
            .filter(proc -> proc.world().equals(id))
            .map(proc -> proc.rank().value())
            .collect(Collectors.toSet());
    if (!serving.isEmpty() || !prepared.isEmpty()) {
      provenHosts.add(List.of(node, id));
    }
    return new ServiceReport(
        layout,
        List.copyOf(declared.get(node).keySet()).indexOf(id),
        Optional.of(Duration.ofMinutes(1)).filter(any -> hasPreparation),
        sizes.map(PerShard::max).orElse(rankBytes.applyAsLong(node, id)),
        sizes,
        own.replicas(),
        returnTimeout,
        Set.copyOf(shardsOnDisk(node, id)),
        Optional.of(
                new ServiceReport.Deletable(
                    isDeleting.test(node) ? Set.of() : Set.copyOf(shardsOnDisk(node, id)),
                    followedAtNanos.getOrDefault(node, 0L)))
            .filter(any -> letDeletionsExpire),
        followed.getOrDefault(node, PlanId.NONE),
        isReady(node, id),
        new ServiceReport.Loads(
            held, queued, overdue, provenHosts.contains(List.of(node, id)), Optional.empty()),
        prepared,
        serving,
        hung,
        haveMembersJustStarted && !serving.isEmpty(),
        failing,
        ranks.isEmpty()
            ? FailedStarts.NONE
            : new FailedStarts(
                ranks, "disk full", !hasPreparation || areFailuresOfMembers, isBackingOff),
        handlers);
  }

  private Set<Integer> ranksKnownTo(String node, WorldId service) {
    Set<Integer> ranks = new TreeSet<>();
    ranksPreparingOn(node, service).stream().forEach(ranks::add);
    Stream.concat(running.entrySet().stream(), blocked.entrySet().stream())
        .filter(proc -> proc.getValue().equals(node) && proc.getKey().world().equals(service))
        .forEach(proc -> ranks.add(proc.getKey().rank().value()));
    return ranks;
  }

  RankSet ranksPreparingOn(String node, WorldId service) {
    return plans.containsKey(node)
        ? plans.get(node).arriving().getOrDefault(service, RankSet.none())
        : RankSet.none();
  }

  boolean isReady(String node, WorldId service) {
    ServiceReport last = reported.getOrDefault(node, Map.of()).get(service);
    return (last != null && last.isReady())
        || (plans.containsKey(node) && plans.get(node).ready().contains(service));
  }

  /** Returns the nodes on which the replicas of a shard run, in the order of their numbers. */
  String nodesOf(int shard) {
    return scene.snapshot(TRAIN).service().orElseThrow().shards().get(shard).replicas().stream()
        .map(replica -> replica.node().orElse("-"))
        .collect(Collectors.joining());
  }

  /** Returns how many ranks of all services run on a node. */
  long ranksOn(String node) {
    return running.values().stream().filter(node::equals).count();
  }

  /**
   * Returns the host of each running rank, as one letter per rank: "aab" means that ranks 0 and 1
   * run on host a, and rank 2 on host b. Several services are ordered by name.
   */
  String hostOfEachRank() {
    return scene.snapshots().stream()
        .flatMap(world -> world.procs().stream())
        .map(ProcInfo::node)
        .collect(Collectors.joining());
  }
}
