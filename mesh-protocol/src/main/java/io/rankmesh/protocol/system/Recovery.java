package io.rankmesh.protocol.system;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.time.Duration;

/** The policy for a world that has lost procs. */
@JsonTypeName("recovery")
public sealed interface Recovery {
  /** Evicts the world unless the lost procs return in time. */
  @JsonTypeName("recovery.evict")
  record Evict() implements Recovery {
    @Override
    public String toString() {
      return "evict";
    }
  }

  /**
   * Restarts lost ranks, on the same host if it is alive and otherwise on a spare one. The world is
   * evicted if it does not become LIVE again in time.
   *
   * @param maxRestarts maximum number of restarts of one rank within {@code window}; at least 1
   * @param window period in which restarts are counted; positive
   * @param isJoint whether the loss of a rank restarts all ranks. {@code maxRestarts} then limits
   *     the restarts of the world.
   */
  @JsonTypeName("recovery.respawn")
  record Respawn(int maxRestarts, Duration window, boolean isJoint) implements Recovery {
    public Respawn {
      if (maxRestarts < 1 || window.isZero() || window.isNegative()) {
        throw new IllegalArgumentException(
            "respawn needs at least 1 restart in a window > 0, was %s in %s"
                .formatted(maxRestarts, window));
      }
    }

    @Override
    public String toString() {
      return (isJoint ? "restart-all" : "respawn")
          + ", with a restart limit of "
          + maxRestarts
          + " in "
          + window;
    }
  }
}
