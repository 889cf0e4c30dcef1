package io.rankmesh.internal.controlplane.core.health;

import io.rankmesh.admin.FailedActor;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.internal.controlplane.core.state.MeshState;
import io.rankmesh.internal.controlplane.core.state.ProcSlot;
import io.rankmesh.internal.controlplane.core.state.WorldState;
import io.rankmesh.internal.protocol.PendingRuns;
import io.rankmesh.internal.protocol.WorldUpdate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Publishes what an input has changed, as one delta per world. Its cost depends on the number of
 * changed ranks, not on the size of the world.
 */
public final class Publisher {
  private final MeshState state;
  private final Map<WorldState, Captured> captured = new HashMap<>();

  private record Captured(List<ProcInfo> procs, List<PendingRanks> pending) {}

  public Publisher(MeshState state) {
    this.state = state;
  }

  /**
   * Adds the changed ranks to the next delta as they are now. Call it before the reconciler, which
   * may replace the exit of a rank by its next incarnation.
   */
  public void capture() {
    state.unpublished().forEach(this::capture);
  }

  private Captured capture(WorldState world) {
    Captured ranks =
        captured.computeIfAbsent(
            world, first -> new Captured(new ArrayList<>(), new ArrayList<>()));
    world
        .unpublished()
        .takeRanks()
        .forEach((rank, failed) ->
            world.ranks().get(rank).ifPresent(slot -> capture(world, slot, failed, ranks)));
    return ranks;
  }

  private void capture(WorldState world, ProcSlot slot, List<FailedActor> failed, Captured into) {
    if (slot.listed().isPresent()) {
      into.procs().add(new Snapshots(state).joined(world, slot, failed));
    } else {
      PendingRuns.append(into.pending(), Snapshots.pending(slot));
    }
  }

  /** Emits the deltas. */
  public void publish() {
    for (WorldState world : state.takeUnpublished()) {
      Captured ranks = capture(world);
      Optional<WorldSnapshot> status =
          world.unpublished().takeStatus()
              ? Optional.of(new Snapshots(state).summary(world))
              : Optional.empty();
      world.publish(new WorldUpdate.Changed(world.ref(), ranks.procs(), ranks.pending(), status));
    }
    captured.clear();
  }
}
