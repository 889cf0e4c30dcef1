package io.rankmesh.internal.controlplane.simulation;

import static java.util.Objects.requireNonNullElse;

import io.rankmesh.internal.controlplane.core.service.ServiceMembers;
import io.rankmesh.internal.controlplane.core.service.ServiceWorkload;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.service.ShardMap;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.WorldId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Checks each deletion of a shard's files, when a host begins it. All replicas of the shard must
 * have served elsewhere in the last seconds, or at least one if a load has failed on the host. The
 * control plane must not have known better, and its plan must be recent.
 */
final class DeletionChecker {
  /** The longest time from the decision to delete a shard to the start of the deletion. */
  private static final long IN_TRANSIT = Times.SLOW_WRITE + Times.TICK;

  private final Mesh mesh;

  /** Since when the newest control plane has known that a rank may not serve. */
  private final Map<ProcId, Long> doubtedSince = new HashMap<>();

  /** The replicas of each service, by the time since which it has had them. */
  private final Map<WorldId, NavigableMap<Long, ShardMap>> history = new HashMap<>();

  DeletionChecker(Mesh mesh) {
    this.mesh = mesh;
  }

  /** Called after each input of the newest control plane. */
  void decided(Plane plane) {
    for (WorldState world : ServiceWorkload.allIn(plane.state())) {
      NavigableMap<Long, ShardMap> own = history.computeIfAbsent(world.id(), _ -> new TreeMap<>());
      if (own.isEmpty() || own.lastEntry().getValue() != PlacementChecker.shards(world)) {
        own.put(mesh.clock.now(), PlacementChecker.shards(world));
      }
      for (ProcSlot slot : world.ranks().all()) {
        if (ServiceMembers.of(world).isServing(slot)
            && !plane.state().hosts().isUnreachable(slot.host().orElseThrow().clusterNode())) {
          doubtedSince.remove(slot.proc());
        } else {
          doubtedSince.putIfAbsent(slot.proc(), mesh.clock.now());
        }
      }
    }
  }

  void begins(SimulatedHost host, Application.Service service, int shard, long planSentAt) {
    long now = mesh.clock.now();
    // A replica that was added or given up while the plan was under way does not count.
    NavigableMap<Long, ShardMap> all = history.get(service.id());
    Collection<ShardMap> recent =
        all.tailMap(requireNonNullElse(all.floorKey(planSentAt - IN_TRANSIT), 0L)).values();
    List<ProcId> replicas =
        recent.stream()
            .flatMapToInt(map -> map.ranksOf(shard))
            .distinct()
            .filter(rank ->
                recent.stream().allMatch(map -> map.contains(rank))
                    || servesWithout(host, service.id().proc(rank)))
            .mapToObj(service.id()::proc)
            .toList();
    List<ProcId> missing = replicas.stream().filter(rank -> !servesWithout(host, rank)).toList();
    if (!missing.isEmpty() || replicas.isEmpty()) {
      mesh.seen.add("spare copy deleted");
      mesh.checker.check(
          missing.size() < replicas.size()
              && host.services.hasFailedSince(planSentAt - Times.HOST_REPORT),
          "%s deletes the files of %s, which have not served elsewhere for long",
          host,
          missing);
    }
    mesh.checker.check(
        now - planSentAt <= IN_TRANSIT,
        "%s deletes files by a plan that it should have got %s ms ago",
        host,
        now - planSentAt);
  }

  private boolean servesWithout(SimulatedHost host, ProcId rank) {
    long now = mesh.clock.now();
    return now - doubtedSince.getOrDefault(rank, now) <= IN_TRANSIT
        && mesh.checker.switches.hasServedSince(
            now - SwitchChecker.RECENT - IN_TRANSIT, rank, /* apartFrom= */ host);
  }
}
