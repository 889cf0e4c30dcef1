package io.rankmesh.actor;

import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import java.time.Duration;
import java.util.List;

/**
 * The lifecycle stage of a resource. The stages are ordered: NotExist &lt; Initializing &lt;
 * Running &lt; Stopping &lt; Stopped &lt; Failed &lt; Timeout. Unknown is outside that order.
 */
@JsonTypeName("status")
public sealed interface Status {
  /**
   * Returns the position of this status in the lifecycle, for comparisons. Unknown is the lowest.
   *
   * @hidden
   */
  @InternalApi
  default int stage() {
    return List.of(
            NotExist.class,
            Initializing.class,
            Running.class,
            Stopping.class,
            Stopped.class,
            Failed.class,
            Timeout.class)
        .indexOf(getClass());
  }

  /** No resource of this name was ever created. */
  @JsonTypeName("status.not-exist")
  record NotExist() implements Status {
    @Override
    public String toString() {
      return "NotExist";
    }
  }

  /** The resource was created, but its actor is not running yet. */
  @JsonTypeName("status.initializing")
  record Initializing() implements Status {
    @Override
    public String toString() {
      return "Initializing";
    }
  }

  /** The actor is running. */
  @JsonTypeName("status.running")
  record Running() implements Status {
    @Override
    public String toString() {
      return "Running";
    }
  }

  /** The actor was asked to stop, but has not stopped yet. */
  @JsonTypeName("status.stopping")
  record Stopping() implements Status {
    @Override
    public String toString() {
      return "Stopping";
    }
  }

  /** The actor stopped gracefully. */
  @JsonTypeName("status.stopped")
  record Stopped() implements Status {
    @Override
    public String toString() {
      return "Stopped";
    }
  }

  /** The actor failed or could not be started. */
  @JsonTypeName("status.failed")
  record Failed(String reason) implements Status {
    @Override
    public String toString() {
      return "Failed: " + reason;
    }
  }

  /** No reply arrived within this time. */
  @JsonTypeName("status.timeout")
  record Timeout(Duration after) implements Status {
    @Override
    public String toString() {
      return "Timeout after " + after.toMillis() + " ms";
    }
  }

  /** No status is available. */
  @JsonTypeName("status.unknown")
  record Unknown() implements Status {
    @Override
    public String toString() {
      return "Unknown";
    }
  }
}
