package io.rankmesh.internal.protocol;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import io.rankmesh.topology.WorldUid;
import java.util.List;
import java.util.Optional;

/**
 * An edit of the desired state. An accepted change completes or fails without the client, even
 * across a takeover.
 *
 * <p>A {@code node} is the address of a host, such as {@code akka://mesh@10.0.0.1:25520} or {@code
 * 10.0.0.1:25520}.
 */
@JsonTypeName("change")
public sealed interface Change {
  /** Returns the world whose desired state is edited; {@code system} for a change of a host. */
  default WorldRef world() {
    return new WorldRef(WorldId.SYSTEM, WorldUid.NONE);
  }

  /**
   * Restarts ranks on their hosts. A world with {@code withRestartAll()} restarts all its ranks.
   *
   * @param ranks empty for all ranks
   */
  @JsonTypeName("change.restart")
  record Restart(WorldRef world, RankSet ranks) implements Change {}

  /**
   * Restarts ranks on other hosts.
   *
   * @param ranks empty for all ranks
   * @param node the destination; empty if the control plane selects one
   */
  @JsonTypeName("change.move")
  record Move(WorldRef world, RankSet ranks, Optional<String> node) implements Change {}

  /**
   * Sets how many replicas shards of a service should have. It is complete when it is stored.
   *
   * @param shards empty for all shards
   * @param replicas empty for the numbers that the nodes declare
   */
  @Since(SetReplicas.REVISION)
  @JsonTypeName("change.set-replicas")
  record SetReplicas(WorldRef world, RankSet shards, Optional<Integer> replicas) implements Change {
    public static final int REVISION = 1;
  }

  /**
   * Moves the ranks of a host to other hosts, then shuts the host down.
   *
   * @param isForced whether ranks that cannot move are stopped; otherwise, the drain is refused
   */
  @JsonTypeName("change.drain")
  record Drain(String node, boolean isForced) implements Change {}

  /** Lets a draining host receive ranks again. Ranks that have moved stay where they are. */
  @JsonTypeName("change.cancel-drain")
  record CancelDrain(String node) implements Change {}

  /**
   * The version of the desired state that a {@link Change} has produced.
   *
   * @param world the world that was changed; {@link WorldId#SYSTEM} for a change of a host
   * @param value grows with each change. A later world of the same name does not reuse it.
   */
  @JsonTypeName("change.generation")
  record Generation(WorldId world, long value) {}

  /** Reply to GetProgress: how far the control plane has come towards a {@link Generation}. */
  @JsonTypeName("change.progress")
  sealed interface Progress extends ProtocolMessage {
    /**
     * The change is in progress.
     *
     * @param remaining a line for each rank or host that it waits for, cut to {@link #MAX_LINES}.
     *     The lines change if and only if there is progress.
     */
    @JsonTypeName("change.progress.pending")
    record Pending(List<String> remaining) implements Progress {
      /** Maximum number of lines, which limits the size of the message. */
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
    @JsonTypeName("change.progress.reached")
    record Reached(RankSet ranks) implements Progress {}

    /**
     * The change will not complete: it was cancelled, a rank was given up, or the world has
     * terminated.
     *
     * @param reason the whole error for the user, which starts with the world or the host
     */
    @JsonTypeName("change.progress.failed")
    record Failed(String reason) implements Progress {}
  }
}
