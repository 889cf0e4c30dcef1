package io.rankmesh.internal.diagnosis;

import io.rankmesh.MeshException;
import io.rankmesh.admin.HostInfo;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.client.ControlPlaneClient;
import io.rankmesh.internal.client.Ranks;
import io.rankmesh.internal.diagnostics.HostProcs;
import io.rankmesh.internal.diagnostics.Inspection;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcIncarnation;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Finds the host that has started the newest incarnation of a proc. */
public record HostLookup(ControlPlaneClient client, ProcId proc) {
  /** A start of the proc, and the node address of its host. */
  public record Found(ProcIncarnation proc, String node) {}

  /**
   * Returns the proc's newest incarnation and its host. Fails with {@link MeshException} if no host
   * has started the proc for a matching world.
   */
  public CompletableFuture<Found> find(SnapshotFilter worlds) {
    return client.snapshot(worlds).thenCompose(this::find);
  }

  private CompletableFuture<Found> find(SystemSnapshot system) {
    WorldSnapshot world =
        system.worlds().stream()
            .filter(candidate -> candidate.world().equals(proc.world()))
            .findFirst()
            .orElseThrow(
                () -> new MeshException("world " + proc.world() + ": there is no such world"));
    return new Inspector(client)
        .hosts(system)
        .thenApply(hosts -> at(world, hosts).orElseThrow(() -> missing(world, hosts)));
  }

  /**
   * Returns the proc's newest incarnation on these hosts. Ignores exited ones while the rank has
   * yet to join, because they are from an earlier start or world.
   */
  private Optional<Found> at(WorldSnapshot world, Map<String, HostProcs> hosts) {
    boolean isAwaited = pending(world).stream().anyMatch(rank -> rank.end().isEmpty());
    return hosts.values().stream()
        .flatMap(host ->
            host.procs().stream()
                .filter(child -> !(isAwaited && child.state().isOver()))
                .map(child -> new Found(child.proc(), host.node())))
        .filter(found -> found.proc().id().equals(proc))
        .max(Comparator.comparingLong(found -> found.proc().incarnation()));
  }

  private List<PendingRanks> pending(WorldSnapshot world) {
    return new Ranks(List.of(proc.rank().value())).pending(world);
  }

  private MeshException missing(WorldSnapshot world, Map<String, HostProcs> hosts) {
    return new MeshException(
        "proc %s: no host of its world has started it: %s".formatted(proc, reason(world, hosts)));
  }

  private String reason(WorldSnapshot world, Map<String, HostProcs> hosts) {
    if (world.shape().isKnown() && !world.ranks().contains(proc.rank().value())) {
      return Ranks.describeAll(world);
    }
    List<PendingRanks> pending = pending(world);
    if (!pending.isEmpty()) {
      return pending.get(0).activity();
    }
    List<String> silent =
        world.hosts().stream()
            .map(HostInfo::node)
            .filter(node -> !hosts.containsKey(node))
            .toList();
    Duration timeout = client.settings().inspectTimeout();
    return silent.isEmpty()
        ? "it exited too long ago, or was not started by a host"
        : Inspection.timeoutText(timeout) + " from " + String.join(", ", silent);
  }
}
