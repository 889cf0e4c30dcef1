package io.rankmesh.benchmarks;

import static io.rankmesh.benchmarks.Results.require;
import static java.util.Objects.requireNonNull;

import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldCause;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.controlplane.core.Worlds;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.internal.protocol.Change;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.HostResources;
import io.rankmesh.internal.protocol.service.PerShard;
import io.rankmesh.internal.protocol.service.ServiceLayout;
import io.rankmesh.internal.protocol.service.ServiceReport;
import io.rankmesh.internal.protocol.service.ServiceReport.FailedStarts;
import io.rankmesh.internal.protocol.service.ServiceReport.Loads;
import io.rankmesh.internal.protocol.service.ServiceReport.PlanId;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.ProcIncarnation;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** A control plane's core with one service, on hosts in three zones. */
final class PlannedService {
  private static final WorldId INDEX = new WorldId("index");
  private static final Instant NOW = Instant.EPOCH;
  private static final int ZONES = 3;
  private static final long GIB = 1L << 30;

  private final Worlds worlds = new Worlds(new Epoch(1), LiveWorld.LIMITS);
  private final List<HostNode> hosts;
  private final ServiceLayout layout;
  private final int replicas;
  private final Sizes sizes;
  private final PerShard bytes;
  private final long meanCapacity;
  private final Map<HostNode, Set<Integer>> serving = new HashMap<>();
  private final List<Effect.SpawnProcs> spawned = new ArrayList<>();

  /**
   * @param shardsDiffer whether each shard has its own size, from 1 to 5 GiB
   * @param hostsDiffer whether the hosts have a half, one, and one and a half of the mean capacity
   * @param room the capacity of all hosts, as a multiple of what the ranks need
   */
  record Sizes(boolean shardsDiffer, boolean hostsDiffer, double room) {
    static final Sizes EQUAL = new Sizes(false, false, 1.25);
    static final Sizes UNEQUAL = new Sizes(true, true, 1.25);
    static final Sizes TOO_LITTLE_ROOM = new Sizes(true, true, 0.9);
  }

  /** Lets the hosts declare the service. No rank has been placed yet. */
  PlannedService(List<HostNode> hosts, int shards, int replicas, Sizes sizes) {
    this.hosts = hosts;
    this.layout = ServiceLayout.of(Shape.parse("shard=" + shards));
    this.replicas = replicas;
    this.sizes = sizes;
    Random random = new Random(shards);
    this.bytes = PerShard.of(shards, _ -> sizes.shardsDiffer ? random.nextLong(GIB, 5 * GIB) : GIB);
    this.meanCapacity = (long) (bytes.sum(shards) * replicas * sizes.room / hosts.size());
    hosts.forEach(host -> worlds.hosts().reported(host, List.of(), NOW));
    hosts.forEach(this::announce);
    worlds.deadlineExpired(new Deadline.Rebalance(WorldId.SYSTEM), NOW);
    worlds.takeEffects(NOW);
  }

  /** Returns the duration of the round of planning that starts all ranks. */
  Duration planAll() {
    return plan(layout.shards() * replicas);
  }

  /** Removes a host, and returns the duration of the round of planning that replaces its ranks. */
  Duration planLossOf(HostNode host) {
    serve();
    worlds.hosts().removed(host.clusterNode(), NOW);
    worlds.takeEffects(NOW);
    return plan(requireNonNull(serving.remove(host)).size());
  }

  /** Returns the duration of the round of planning in which each shard gives up a replica. */
  Duration planOneReplicaLess() {
    serve();
    WorldRef world = new WorldRef(INDEX, snapshot().uid());
    worlds.apply("", new Change.SetReplicas(world, RankSet.none(), Optional.of(replicas - 1)), NOW);
    worlds.takeEffects(NOW);
    Duration time = plan(/* expectedStarts= */ 0);
    require(
        snapshot().problems().others().stream().anyMatch(WorldCause.MoveDelayed.class::isInstance),
        "no replica is about to stop");
    return time;
  }

  private WorldSnapshot snapshot() {
    return worlds.snapshot(SnapshotFilter.all()).getFirst();
  }

  private Duration plan(int expectedStarts) {
    Duration time =
        Results.time(() -> {
          worlds.deadlineExpired(new Deadline.Planning(WorldId.SYSTEM), NOW);
          for (Effect effect : worlds.takeEffects(NOW)) {
            if (effect instanceof Effect.SpawnProcs spawn) {
              spawned.add(spawn);
            }
          }
        });
    int starts = spawned.stream().mapToInt(spawn -> spawn.procs().ranks().size()).sum();
    require(
        sizes.room < 1 ? starts >= layout.shards() : starts == expectedStarts,
        starts + " ranks start instead of " + expectedStarts);
    return time;
  }

  /** Lets the ranks that were started join and serve. */
  private void serve() {
    for (Effect.SpawnProcs spawn : spawned) {
      HostNode host = spawn.host();
      for (ProcIncarnation proc : spawn.procs().stream().toList()) {
        serving.computeIfAbsent(host, first -> new HashSet<>()).add(proc.id().rank().value());
        worlds.join(
            new JoinRequest(
                proc.id(),
                new Incarnation(proc.incarnation(), host.incarnation().nodeUid()),
                host.node(),
                1,
                new ProcAddress(host.node() + "/system/proc-" + proc.id().rank().value()),
                Labels.none(),
                ProcLifecycle.MANAGED_BY_SYSTEM),
            NOW);
      }
      announce(host);
    }
    spawned.clear();
    worlds.takeEffects(NOW);
  }

  private void announce(HostNode host) {
    Set<Integer> ranks = Set.copyOf(serving.getOrDefault(host, Set.of()));
    ServiceReport report =
        new ServiceReport(
            layout,
            /* position= */ 0,
            Optional.of(Duration.ofMinutes(1)),
            /* rankBytes= */ bytes.max(),
            Optional.of(bytes).filter(_ -> sizes.shardsDiffer),
            Optional.of(PerShard.all(replicas)),
            /* returnTimeout= */ Duration.ZERO,
            /* localShards= */ Set.of(),
            /* deletable= */ Optional.empty(),
            PlanId.NONE,
            /* isReady= */ !ranks.isEmpty(),
            new Loads(ranks, Set.of(), Set.of(), !ranks.isEmpty(), Optional.empty()),
            /* prepared= */ Set.of(),
            /* serving= */ ranks,
            /* hung= */ Map.of(),
            /* isSettling= */ false,
            /* failing= */ Set.of(),
            FailedStarts.NONE,
            /* stuck= */ Map.of());
    int index = hosts.indexOf(host);
    HostResources resources =
        new HostResources(
            Optional.of("zone" + index % ZONES),
            sizes.hostsDiffer ? meanCapacity * (1 + index / ZONES % 3) / 2 : meanCapacity);
    worlds
        .services()
        .announced(
            new HostMessage.Announcement(
                host, List.of(), Optional.empty(), resources, Map.of(INDEX, report), false, false));
  }
}
