package io.rankmesh.protocol.system;

import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.SystemSnapshot.EndedWorld;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.admin.WorldSnapshot.PendingRanks;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.topology.WorldId.WorldRef;
import java.util.List;
import java.util.Optional;

/**
 * What the control plane sends in reply to {@link SystemMessage.Subscribe}: the {@link State}, and
 * then each change of it, as in a list and watch of Kubernetes. If an update can't be delivered,
 * the subscription ends, and its next renewal gets the state again.
 */
public sealed interface WorldUpdate extends ProtocolMessage {
  /** Returns the version of the subscriber's copy after this update. */
  Version version();

  /**
   * Identifies a state of the control plane.
   *
   * @param revision increases with each change of any world, and starts again in each epoch
   */
  record Version(long epoch, long revision) {}

  /** The whole state of the matching worlds. */
  record State(Version version, SystemSnapshot snapshot) implements WorldUpdate {}

  /** A change, which applies only to a copy that has the version {@code previous}. */
  record Next(Version previous, Version version, Delta delta) implements WorldUpdate {}

  /**
   * Answers a {@link SystemMessage.Subscribe}, after all changes that preceded it.
   *
   * @param request the number of that message
   */
  record Bookmark(Version version, long request) implements WorldUpdate {}

  /** A change of one world. */
  sealed interface Delta {}

  /**
   * The new state of the ranks that one input has changed. A rank that has passed through several
   * states is listed with each, those in {@code procs} first.
   *
   * @param procs they list only the failures of actors that are new, with their whole causes
   * @param status the world without its hosts and ranks, if its status or problems have changed
   */
  record Changed(
      WorldRef world,
      List<ProcInfo> procs,
      List<PendingRanks> pending,
      Optional<WorldSnapshot> status)
      implements Delta {
    public Changed {
      procs = List.copyOf(procs);
      pending = List.copyOf(pending);
    }
  }

  /** A world was removed. This is the only change after its stop has begun. */
  record Removed(EndedWorld world) implements Delta {}

  /** An event that is not part of any state: a warning or a checkpoint. */
  record Notice(WorldEvent.Change event) implements Delta {}
}
