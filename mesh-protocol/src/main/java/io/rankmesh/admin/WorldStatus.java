package io.rankmesh.admin;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.time.Instant;

/** The status of a world. */
@JsonTypeName("world-status")
public sealed interface WorldStatus {
  /** Hosts or procs have joined, but the world has not been created yet. */
  @JsonTypeName("world-status.awaiting-creation")
  record AwaitingCreation() implements WorldStatus {
    @Override
    public String toString() {
      return "AWAITING_CREATION";
    }
  }

  /** All procs of the world have joined and are healthy. In a service, all members serve. */
  @JsonTypeName("world-status.live")
  record Live() implements WorldStatus {
    @Override
    public String toString() {
      return "LIVE";
    }
  }

  /**
   * Ranks are stopping or starting for a restart, move or drain, and nothing has failed since the
   * world was LIVE.
   */
  @JsonTypeName("world-status.updating")
  record Updating() implements WorldStatus {
    @Override
    public String toString() {
      return "UPDATING";
    }
  }

  /**
   * A service runs fewer replicas than it declares, because the others have no place, or wait for
   * their nodes to return. Each shard has a replica, and all members serve.
   */
  @JsonTypeName("world-status.degraded")
  record Degraded() implements WorldStatus {
    @Override
    public String toString() {
      return "DEGRADED";
    }
  }

  /**
   * Returns whether the world is LIVE, DEGRADED or UPDATING, so that it has recovered from all
   * failures.
   */
  default boolean isUp() {
    return this instanceof Live || this instanceof Degraded || this instanceof Updating;
  }

  /** The programs of all ranks have exited with code 0. */
  @JsonTypeName("world-status.completed")
  record Completed() implements WorldStatus {
    @Override
    public String toString() {
      return "COMPLETED";
    }
  }

  /** The programs of all ranks have exited, at least one of them with a failure. */
  @JsonTypeName("world-status.failed")
  record Failed() implements WorldStatus {
    @Override
    public String toString() {
      return "FAILED";
    }
  }

  /** Returns whether all programs of the world have exited. The state of such a world is final. */
  default boolean isOver() {
    return this instanceof Completed || this instanceof Failed;
  }

  /** Procs are missing or unhealthy since the given time. */
  @JsonTypeName("world-status.unhealthy")
  record Unhealthy(Instant since) implements WorldStatus {
    @Override
    public String toString() {
      return "UNHEALTHY";
    }
  }
}
