package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.EndedWorld;
import io.rankmesh.admin.PendingRanks;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.SystemSnapshot;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.protocol.system.SystemMessage.Subscribe;
import io.rankmesh.topology.WorldRef;
import java.util.List;
import java.util.Optional;

/**
 * What the control plane sends in reply to {@link Subscribe}: the {@link State}, and then each
 * change of it, as in a list and watch of Kubernetes. If an update can't be delivered, the
 * subscription ends, and its next renewal gets the state again.
 */
@JsonTypeName("update")
public sealed interface WorldUpdate extends Notification {
  /** Returns the version of the subscriber's copy after this update. */
  Version version();

  /**
   * Identifies a state of the control plane.
   *
   * @param revision increases with each change of any world, and starts again in each epoch
   */
  @JsonTypeName("update.version")
  record Version(long epoch, long revision) {}

  /**
   * The whole state of the matching worlds.
   *
   * @param isConfirmed whether it replaces the subscriber's state even if that has a later epoch;
   *     see {@link Subscribe}
   */
  @JsonTypeName("update.state")
  record State(Version version, SystemSnapshot snapshot, boolean isConfirmed)
      implements WorldUpdate {}

  /** A change, which applies only to a copy that has the version {@code previous}. */
  @JsonTypeName("update.next")
  record Next(Version previous, Version version, Delta delta) implements WorldUpdate {}

  /**
   * Acknowledges a {@link Subscribe}. It is sent after all changes that preceded that request, so
   * the subscriber knows that it has caught up with them.
   *
   * @param request the number in that Subscribe
   */
  @JsonTypeName("update.bookmark")
  record Bookmark(Version version, long request) implements WorldUpdate {}

  /** A change of one world. */
  @JsonTypeName("update.delta")
  sealed interface Delta {}

  /**
   * The new state of the ranks that the control plane has changed in one step. A rank that has
   * passed through several states is listed once for each. The states in {@code procs} precede
   * those in {@code pending}.
   *
   * @param procs the changed procs. Each lists only its new actor failures, with their full causes.
   * @param status the world without its hosts and ranks, if its status or problems have changed
   */
  @JsonTypeName("update.changed")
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
  @JsonTypeName("update.removed")
  record Removed(EndedWorld world) implements Delta {}

  /** An event that is not part of any state: a warning or a checkpoint. */
  @JsonTypeName("update.notice")
  record Notice(WorldEvent.Change event) implements Delta {}
}
