package io.rankmesh.protocol.system;

import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import io.rankmesh.topology.WorldRef;
import io.rankmesh.topology.WorldUid;
import java.util.Optional;

/**
 * An edit of the desired state. Once the control plane has accepted it, it completes or fails
 * without the client, also across a takeover.
 *
 * <p>A {@code node} is the address of a host, such as {@code akka://mesh@10.0.0.1:25520} or {@code
 * 10.0.0.1:25520}.
 */
public sealed interface Change {
  /** Returns the world whose goal is edited; {@code system} for the goals of hosts. */
  default WorldRef world() {
    return new WorldRef(WorldId.SYSTEM, WorldUid.NONE);
  }

  /**
   * Restarts ranks on their hosts. A world that restarts jointly restarts all its ranks.
   *
   * @param ranks empty for all ranks
   */
  record Restart(WorldRef world, RankSet ranks) implements Change {}

  /**
   * Restarts ranks on other hosts.
   *
   * @param ranks empty for all ranks
   * @param node the destination; empty if the control plane selects one
   */
  record Move(WorldRef world, RankSet ranks, Optional<String> node) implements Change {}

  /**
   * Moves the ranks of a host to other hosts, then shuts the host down.
   *
   * @param isForced whether ranks that cannot move are stopped; otherwise, the drain is refused
   */
  record Drain(String node, boolean isForced) implements Change {}

  /** Lets a draining host receive ranks again. Those that have moved stay where they are. */
  record CancelDrain(String node) implements Change {}
}
