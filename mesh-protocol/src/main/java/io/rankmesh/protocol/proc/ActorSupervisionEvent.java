package io.rankmesh.protocol.proc;

import io.rankmesh.topology.ActorId;
import java.time.Instant;

/**
 * An event that the owner of an actor should know about: the actor failed or stopped, or one of its
 * messages was returned. Sent by the runtime of a proc, or by another proc that the message was
 * returned to. There is no reply. A duplicate is recorded again.
 */
public record ActorSupervisionEvent(ActorId actor, Cause cause, Instant occurredAt)
    implements ProcMessage {
  /**
   * Returns true for a failure, which poisons the proc. A graceful stop does not. Nor does a
   * returned message, because the loss of one proc would otherwise affect others.
   */
  public boolean isError() {
    return cause instanceof Cause.Failed;
  }

  /** The kind of event. */
  public sealed interface Cause {
    /**
     * The actor's behaviour threw an exception.
     *
     * @param error the root cause, in one line
     * @param stackTrace where it was thrown
     */
    record Failed(String error, String stackTrace) implements Cause {
      @Override
      public String toString() {
        return "failed: " + error;
      }
    }

    /** The actor stopped gracefully. */
    record Stopped(String reason) implements Cause {
      @Override
      public String toString() {
        return "stopped: " + reason;
      }
    }

    /** A message from the actor was returned. */
    record MessageReturned(String destination, String why) implements Cause {
      @Override
      public String toString() {
        return "could not send a message to " + destination + ": " + why;
      }
    }
  }
}
