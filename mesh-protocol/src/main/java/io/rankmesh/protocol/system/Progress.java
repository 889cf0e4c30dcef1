package io.rankmesh.protocol.system;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.topology.RankSet;
import java.util.List;

/** Reply to GetProgress: how far the control plane has come towards a {@link Generation}. */
public sealed interface Progress extends MeshSerializable {
  /**
   * The change is in progress.
   *
   * @param remaining a line for each rank or host that it waits for, cut to {@link #MAX_LINES}. The
   *     lines change if and only if there is progress.
   */
  record Pending(List<String> remaining) implements Progress {
    /** Limits the size of the message. */
    public static final int MAX_LINES = 50;

    public Pending {
      remaining = List.copyOf(remaining.subList(0, Math.min(remaining.size(), MAX_LINES)));
    }
  }

  /**
   * The change is complete.
   *
   * @param ranks the ranks that it has restarted, moved or added; empty for a change of a host
   */
  record Reached(RankSet ranks) implements Progress {}

  /**
   * The change will not complete: it was cancelled, a rank was given up, or the world has
   * terminated.
   *
   * @param reason the whole error for the user, which starts with the world or the host
   */
  record Failed(String reason) implements Progress {}
}
