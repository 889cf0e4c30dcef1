package io.rankmesh.benchmarks;

import static io.rankmesh.benchmarks.Results.require;
import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.controlplane.core.Worlds;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.JoinRequest;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.protocol.HostResources;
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
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A control plane's core with one service of two replicas, on hosts in three zones that have room
 * for a quarter more than their shares.
 */
final class PlannedService {
  private static final WorldId INDEX = new WorldId("index");
  private static final Instant NOW = Instant.EPOCH;
  private static final int ZONES = 3;

  private final Worlds worlds = new Worlds(new Epoch(1), LiveWorld.LIMITS);
  private final List<HostNode> hosts;
  private final ServiceLayout layout;
  private final Map<HostNode, Set<Integer>> serving = new HashMap<>();
  private final List<Effect.SpawnProcs> spawned = new ArrayList<>();

  /** Lets the hosts declare the service. No rank has been placed yet. */
  PlannedService(List<HostNode> hosts, int shards) {
    this.hosts = hosts;
    this.layout =
        new ServiceLayout(Shape.parse("shard=" + shards + ",replica=2"), Optional.of("replica"));
    hosts.forEach(host -> worlds.hosts().reported(host, List.of(), NOW));
    hosts.forEach(this::announce);
    worlds.deadlineExpired(new Deadline.Rebalance(WorldId.SYSTEM), NOW);
    worlds.takeEffects(NOW);
  }

  /** Returns the duration of the round of planning that starts all ranks. */
  Duration planAll() {
    return plan(layout.shape().size());
  }

  /** Removes a host, and returns the duration of the round of planning that replaces its ranks. */
  Duration planLossOf(HostNode host) {
    serve();
    worlds.hosts().removed(host.clusterNode(), NOW);
    worlds.takeEffects(NOW);
    return plan(requireNonNull(serving.remove(host)).size());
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
    require(starts == expectedStarts, starts + " ranks start instead of " + expectedStarts);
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
            /* rankBytes= */ 1,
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
    HostResources resources =
        new HostResources(
            Optional.of("zone" + hosts.indexOf(host) % ZONES),
            layout.shape().size() / hosts.size() * 5L / 4);
    worlds
        .services()
        .announced(
            new HostMessage.Announcement(
                host, List.of(), Optional.empty(), resources, Map.of(INDEX, report), false, false));
  }
}
