package io.rankmesh.internal.controlplane.core.service.allocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.internal.controlplane.core.service.Declaration;
import io.rankmesh.internal.controlplane.core.service.model.Host;
import io.rankmesh.internal.controlplane.core.service.model.Ruling;
import io.rankmesh.internal.controlplane.core.service.model.ServiceRank;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.Availability;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.NodeInfo;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.ProcState;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.RankInfo;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot.ServiceInfo;
import io.rankmesh.internal.controlplane.core.service.rollout.Rollout;
import io.rankmesh.internal.controlplane.core.service.rules.Purpose;
import io.rankmesh.internal.controlplane.core.service.rules.Rules;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.HostResources;
import io.rankmesh.internal.protocol.service.PerShard;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.internal.protocol.service.ServiceReport.FailedStarts;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Builds snapshots for tests. Nodes are named by letters, and start in the order in which they are
 * added. They are ready, have declared all services, and have finished a load.
 */
final class Fleet {
  static final WorldId INDEX = new WorldId("index");

  private final Map<String, Node> nodes = new LinkedHashMap<>();
  private final Map<WorldId, Declared> services = new LinkedHashMap<>();
  boolean isJoining;

  /** The nodes to which {@link #converge} has taken each rank, after the one that it began on. */
  final Map<ProcId, List<String>> journeys = new HashMap<>();

  /** What a test can change about a node. */
  static final class Node {
    final HostNode id;
    String version = "1";
    Availability availability = Availability.USABLE;
    Optional<String> zone = Optional.empty();
    long capacity;
    boolean isReady = true;
    boolean isProven = true;
    boolean hasReported = true;
    boolean declaresReplicas = true;
    FailedStarts failed = FailedStarts.NONE;

    /** Ranks that take memory although the control plane has not assigned them. */
    Set<Integer> closing = Set.of();

    /** The shards whose close or deletion is stuck. */
    Set<Integer> blocked = Set.of();

    /** Its ranks whose loads wait for their turn. */
    Set<Integer> queued = Set.of();

    /** The ranks whose loads are overdue. */
    Set<Integer> overdue = Set.of();

    /** The shards on its disk. */
    Set<Integer> files = Set.of();

    /** Its ranks whose members can't start. */
    Set<Integer> failing = Set.of();

    Node(String name, int number, long capacity) {
      this.id =
          new HostNode(
              name,
              new Incarnation(number, number),
              Optional.empty(),
              new ProcAddress("akka://test/user/" + name));
      this.capacity = capacity;
    }
  }

  /** What a test can change about a service. */
  static final class Declared {
    final ServiceLayout layout;
    final SortedMap<Integer, RankInfo> ranks = new TreeMap<>();
    Optional<PerShard> replicas;
    PerShard bytes;

    Declared(Declaration declaration, long rankBytes) {
      this.layout = declaration.layout();
      this.replicas = declaration.replicas();
      this.bytes = PerShard.all(rankBytes);
    }
  }

  /** Adds a node for each letter. */
  Fleet nodes(String names, long capacity) {
    for (String name : names.split("")) {
      nodes.put(name, new Node(name, nodes.size() + 1, capacity));
    }
    return this;
  }

  Node node(String name) {
    return nodes.get(name);
  }

  Declared service(WorldId id) {
    return services.get(id);
  }

  Fleet index(String shape, long rankBytes, String layout) {
    return service(INDEX, shape, rankBytes, layout);
  }

  /**
   * @param shape see {@link Declaration#of}
   * @param layout a character for each rank: the node on which it serves, {@code -} if it has never
   *     run, or {@code ?} if it is lost. Further ranks have never run.
   */
  Fleet service(WorldId id, String shape, long rankBytes, String layout) {
    Shape parsed = Shape.parse(shape);
    services.put(id, new Declared(Declaration.of(parsed), rankBytes));
    Map<Integer, RankInfo> ranks = services.get(id).ranks;
    IntStream.range(0, parsed.size()).forEach(rank -> ranks.put(rank, RankInfo.NEW));
    for (int rank = 0; rank < layout.length(); rank++) {
      String place = layout.substring(rank, rank + 1);
      if (place.equals("?")) {
        ranks.put(
            rank,
            new RankInfo(
                ProcState.LOST,
                Optional.empty(),
                Optional.empty(),
                false,
                Snapshot.RescueInfo.NONE));
      } else if (!place.equals("-")) {
        ranks.put(rank, serving(node(place).id));
      }
    }
    return this;
  }

  private static RankInfo serving(HostNode host) {
    return new RankInfo(
        ProcState.RUNNING, Optional.of(host), Optional.empty(), false, Snapshot.RescueInfo.NONE);
  }

  /** Begins to move a rank of the index. */
  Fleet moving(int rank, String to) {
    Map<Integer, RankInfo> ranks = services.get(INDEX).ranks;
    ranks.put(
        rank,
        new RankInfo(
            ProcState.RUNNING,
            ranks.get(rank).host(),
            Optional.of(node(to).id),
            false,
            Snapshot.RescueInfo.NONE));
    return this;
  }

  Snapshot snapshot() {
    List<ServiceInfo> infos = new ArrayList<>();
    services.forEach((id, it) ->
        infos.add(
            new ServiceInfo(
                id,
                it.layout,
                it.ranks.values().stream().anyMatch(rank -> rank.host().isPresent()),
                new TreeMap<>(it.ranks),
                it.replicas.orElse(PerShard.all(1)),
                /* resized= */ RankSet.none(),
                /* absences= */ List.of())));
    return new Snapshot(
        nodes.values().stream().filter(node -> node.hasReported).map(this::info).toList(),
        infos,
        new Snapshot.Membership(
            nodes.size(), isJoining, /* hasShrunk= */ false, /* isAnyLeaving= */ false));
  }

  private NodeInfo info(Node node) {
    Map<WorldId, ServiceReport> reports = new HashMap<>();
    services.forEach((id, service) -> reports.put(id, report(node, service)));
    return new NodeInfo(
        node.id,
        node.version,
        node.availability,
        new HostResources(node.zone, node.capacity),
        reports);
  }

  private static ServiceReport report(Node node, Declared service) {
    Set<Integer> serving =
        service.ranks.keySet().stream()
            .filter(rank -> service.ranks.get(rank).host().equals(Optional.of(node.id)))
            .collect(Collectors.toSet());
    Set<Integer> held = new HashSet<>(serving);
    held.removeAll(node.queued);
    held.addAll(node.closing);
    serving.removeAll(node.failing);
    serving.removeAll(node.queued);
    return new ServiceReport(
        service.layout,
        /* position= */ 0,
        Optional.of(Duration.ofMinutes(1)),
        service.bytes.max(),
        Optional.of(service.bytes).filter(bytes -> bytes.min() < bytes.max()),
        service.replicas.filter(_ -> node.declaresReplicas),
        /* returnTimeout= */ Duration.ZERO,
        node.files,
        /* deletable= */ Optional.empty(),
        ServiceReport.PlanId.NONE,
        node.isReady,
        new ServiceReport.Loads(
            held, node.queued, node.overdue, node.isProven, Optional.of(node.blocked)),
        /* prepared= */ Set.of(),
        serving,
        /* hung= */ Map.of(),
        /* isSettling= */ false,
        node.failing,
        node.failed,
        /* stuck= */ Map.of());
  }

  /** Returns what all rules say to a rank of the index that needs a host, on a node. */
  Ruling ruling(int rank, String node) {
    Host host = host(node);
    return Rules.mayTake(host.service().ranks().get(rank), host, Purpose.START);
  }

  /** Returns what all rules say to the move of a rank of the index to a node. */
  Ruling ruling(int rank, String node, Purpose purpose) {
    Host host = host(node);
    ServiceRank moving = host.service().ranks().get(rank);
    Ruling ruling = Rules.mayLeave(moving, purpose);
    return ruling.isYes() ? Rules.mayTake(moving, host, purpose) : ruling;
  }

  /** Returns a node as a host of the index, before the first phase of a plan. */
  Host host(String node) {
    return Rollout.assess(snapshot())
        .hosts()
        .filter(host -> host.service().id().equals(INDEX) && host.id().node().equals(node))
        .findAny()
        .orElseThrow();
  }

  Plan plan() {
    return Allocator.plan(snapshot()).get(INDEX);
  }

  /** Carries out plans until one is empty. Returns the number of loads. */
  int converge() {
    journeys.clear();
    noteJourneys();
    for (int loads = 0, round = 0; ; round++) {
      assertThat(round).as("rounds, which must come to an end").isLessThan(100);
      Map<WorldId, Plan> plans = Allocator.plan(snapshot());
      if (plans.values().stream()
          .allMatch(plan -> plan.placed().isEmpty() && plan.preempted().isEmpty())) {
        return loads;
      }
      for (WorldId id : plans.keySet()) {
        Map<Integer, RankInfo> ranks = services.get(id).ranks;
        plans.get(id).placed().forEach((rank, place) -> ranks.put(rank, serving(place.host())));
        plans
            .get(id)
            .preempted()
            .forEach(rank ->
                ranks.put(
                    rank,
                    new RankInfo(
                        ProcState.STOPPED,
                        Optional.empty(),
                        Optional.empty(),
                        false,
                        Snapshot.RescueInfo.NONE)));
        loads += plans.get(id).placed().size();
      }
      noteJourneys();
      for (NodeInfo node : snapshot().nodes()) {
        assertThat(
                node.reports().values().stream()
                    .mapToLong(it ->
                        it.serving().stream()
                            .map(it.layout()::shardOf)
                            .mapToLong(it::bytesOf)
                            .sum())
                    .sum())
            .isLessThanOrEqualTo(node.resources().capacityBytes());
      }
    }
  }

  private void noteJourneys() {
    services.forEach((id, service) ->
        service.ranks.forEach((rank, info) -> {
          List<String> journey = journeys.computeIfAbsent(id.proc(rank), _ -> new ArrayList<>());
          info.host()
              .map(HostNode::node)
              .filter(node -> journey.isEmpty() || !journey.getLast().equals(node))
              .ifPresent(journey::add);
        }));
  }

  /** Returns the node of each rank, with {@code -} for one that has none. */
  String layout(WorldId service) {
    return services.get(service).ranks.values().stream()
        .map(rank -> rank.host().map(HostNode::node).orElse("-"))
        .collect(Collectors.joining());
  }
}
