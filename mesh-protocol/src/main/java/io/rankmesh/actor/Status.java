package io.rankmesh.actor;

import akka.annotation.InternalApi;
import java.time.Duration;
import java.util.List;

/**
 * The lifecycle stage of a resource. The stages are ordered: NotExist &lt; Initializing &lt;
 * Running &lt; Stopping &lt; Stopped &lt; Failed &lt; Timeout. Unknown is outside that order.
 */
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
  record NotExist() implements Status {
    @Override
    public String toString() {
      return "NotExist";
    }
  }

  /** The resource was created, but its actor is not running yet. */
  record Initializing() implements Status {
    @Override
    public String toString() {
      return "Initializing";
    }
  }

  /** The actor is running. */
  record Running() implements Status {
    @Override
    public String toString() {
      return "Running";
    }
  }

  /** The actor was asked to stop, but has not stopped yet. */
  record Stopping() implements Status {
    @Override
    public String toString() {
      return "Stopping";
    }
  }

  /** The actor stopped gracefully. */
  record Stopped() implements Status {
    @Override
    public String toString() {
      return "Stopped";
    }
  }

  /** The actor failed or could not be started. */
  record Failed(String reason) implements Status {
    @Override
    public String toString() {
      return "Failed: " + reason;
    }
  }

  /** No reply arrived within this time. */
  record Timeout(Duration after) implements Status {
    @Override
    public String toString() {
      return "Timeout after " + after.toMillis() + " ms";
    }
  }

  /** No status is available. */
  record Unknown() implements Status {
    @Override
    public String toString() {
      return "Unknown";
    }
  }
}
