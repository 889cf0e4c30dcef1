package io.rankmesh.protocol.proc;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.topology.ActorId;
import java.time.Instant;
import java.util.Optional;

/**
 * An event that the owner of an actor should know about: the actor failed or stopped, or one of its
 * messages was returned. Sent by the runtime of a proc, or by another proc that the message was
 * returned to. There is no reply. A duplicate is recorded again.
 */
@JsonTypeName("actor-supervision-event")
public record ActorSupervisionEvent(ActorId actor, Cause cause, Instant occurredAt)
    implements ProcMessage {
  /**
   * Returns true if the actor has failed. The proc then creates no further resources. A graceful
   * stop is not an error. Nor is a returned message, because the loss of one proc would otherwise
   * affect others.
   */
  public boolean isError() {
    return cause instanceof Cause.Failed;
  }

  /** The kind of event. */
  @JsonTypeName("supervision-event.cause")
  public sealed interface Cause {
    /**
     * The actor's behaviour threw an exception.
     *
     * @param error the root cause, in one line
     * @param thrown a summary of the exception, with its location in the user's code
     */
    @JsonTypeName("supervision-event.failed")
    record Failed(String error, StackTrace thrown) implements Cause {
      /** Creates a failure without a location in the code. */
      public Failed(String error) {
        this(error, new StackTrace(error, Optional.empty()));
      }

      @Override
      public String toString() {
        return "failed: " + error;
      }
    }

    /** The actor stopped gracefully. */
    @JsonTypeName("supervision-event.stopped")
    record Stopped(String reason) implements Cause {
      @Override
      public String toString() {
        return "stopped: " + reason;
      }
    }

    /** A message from the actor was returned. */
    @JsonTypeName("supervision-event.message-returned")
    record MessageReturned(String destination, String why) implements Cause {
      @Override
      public String toString() {
        return "could not send a message to " + destination + ": " + why;
      }
    }
  }
}
