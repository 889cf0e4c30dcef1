package io.rankmesh.internal.controlplane.simulation;

import io.rankmesh.internal.controlplane.core.service.ServiceMembers;
import io.rankmesh.internal.controlplane.core.service.ServiceWorkload;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.topology.ProcId;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks each deletion of a shard's files, when a host begins it. All replicas of the shard must
 * have served elsewhere in the last seconds, the control plane must not have known better, and its
 * plan must be recent.
 */
final class DeletionChecker {
  /** The longest time from the decision to delete a shard to the start of the deletion. */
  private static final long IN_TRANSIT = Times.SLOW_WRITE + Times.TICK;

  private final Mesh mesh;

  /** Since when the newest control plane has known that a rank may not serve. */
  private final Map<ProcId, Long> doubtedSince = new HashMap<>();

  DeletionChecker(Mesh mesh) {
    this.mesh = mesh;
  }

  /** Called after each input of the newest control plane. */
  void decided(Plane plane) {
    for (WorldState world : ServiceWorkload.allIn(plane.state())) {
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
    for (ProcId replica : service.layout().ranksOf(shard).mapToObj(service.id()::proc).toList()) {
      long doubted = now - doubtedSince.getOrDefault(replica, now);
      mesh.checker.check(
          doubted <= IN_TRANSIT,
          "%s deletes the files of %s, whose loss has been known for %s ms",
          host,
          replica,
          doubted);
      mesh.checker.check(
          mesh.checker.switches.hasServedSince(
              now - SwitchChecker.RECENT - IN_TRANSIT, replica, /* apartFrom= */ host),
          "%s deletes the files of %s, which has not served elsewhere for long",
          host,
          replica);
    }
    mesh.checker.check(
        now - planSentAt <= IN_TRANSIT,
        "%s deletes files by a plan that it should have got %s ms ago",
        host,
        now - planSentAt);
  }
}
