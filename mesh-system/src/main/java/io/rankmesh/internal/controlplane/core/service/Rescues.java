package io.rankmesh.internal.controlplane.core.service;

import io.rankmesh.internal.controlplane.core.service.allocation.Plan;
import io.rankmesh.internal.controlplane.core.service.model.Phase;
import io.rankmesh.internal.controlplane.core.service.model.Snapshot;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.controlplane.core.state.Effect.Deadline;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.time.Backoff;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;

/**
 * Paces the attempts to start the failing ranks of one service on other hosts. Each host has a
 * backoff of its own, but in a large cluster, some host would always be free to try a broken shard.
 *
 * <p>A rank tries two other hosts at once. Further attempts come in rounds, with a pause that
 * doubles. Nothing of this is stored, so a takeover only causes a few early attempts.
 */
public final class Rescues {
  private static final int PROMPT_ATTEMPTS = 2;

  private final MeshState mesh;
  private final WorldState world;

  /** The attempts of each rank since it last served. */
  private final Map<Integer, Attempts> attempts = new HashMap<>();

  private final Backoff pauses = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(5));
  private boolean isPausing;

  private static final class Attempts {
    /** Each host once, the latest last. */
    final SequencedSet<HostNode> hosts = new LinkedHashSet<>();

    int count;
    boolean isForLoad;
  }

  Rescues(MeshState mesh, WorldState world) {
    this.mesh = mesh;
    this.world = world;
  }

  Snapshot.RescueInfo of(int rank) {
    Attempts own = attempts.get(rank);
    return own == null
        ? Snapshot.RescueInfo.NONE
        : new Snapshot.RescueInfo(
            List.copyOf(own.hosts), isPausing && own.count >= PROMPT_ATTEMPTS, own.isForLoad);
  }

  /**
   * Notes the rescues of a plan. Forgets the ranks that serve, or start anew for another reason.
   */
  void planned(Plan plan) {
    ServiceMembers members = ServiceMembers.of(world);
    attempts
        .keySet()
        .removeIf(rank ->
            !world.hasRank(rank) || world.ranks().get(rank).filter(members::isServing).isPresent());
    if (attempts.isEmpty()) {
      pauses.reset();
    }
    plan.placed()
        .forEach((rank, place) -> {
          if (place.phase() == Phase.RESCUE) {
            Attempts own = attempts.computeIfAbsent(rank, first -> new Attempts());
            own.isForLoad = hasFailedToLoad(rank);
            add(own, place.host());
          } else if (place.phase() == Phase.PLACE) {
            attempts.remove(rank);
          }
        });
  }

  private boolean hasFailedToLoad(int rank) {
    return world
        .ranks()
        .get(rank)
        .flatMap(ProcSlot::host)
        .flatMap(ServiceMembers.of(world)::on)
        .filter(report -> report.failing().contains(rank) && !report.failed().hasCausedOutage())
        .isPresent();
  }

  private void add(Attempts own, HostNode host) {
    own.hosts.removeIf(old -> !mesh.hosts().contains(old));
    own.hosts.addLast(host);
    own.count++;
    if (own.count >= PROMPT_ATTEMPTS && !isPausing) {
      isPausing = true;
      mesh.emit(new Effect.StartDeadline(new Deadline.Rescues(world.id()), pauses.next()));
    }
  }

  /** Handles the expiry of {@link Deadline.Rescues}. */
  public void pauseEnded() {
    isPausing = false;
  }
}
