package io.rankmesh.actor;

import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.Optional;

/**
 * Why a message was returned to its sender, a member did not reply to an ask with a value, or a
 * member has failed. {@code toString} returns readable text.
 */
@JsonTypeName("failure-cause")
public sealed interface FailureCause {
  /**
   * Returns true for a proc that was stopped for a restart, move or drain, which is not a crash.
   */
  default boolean isPlanned() {
    return false;
  }

  /**
   * The actor has terminated, before or after it had begun to handle the message.
   *
   * @param how continues a sentence about the actor, such as {@code failed: ...}
   */
  @JsonTypeName("failure.actor-terminated")
  record ActorTerminated(String how) implements FailureCause {
    @Override
    public String toString() {
      return how;
    }
  }

  /**
   * The world was stopped or evicted.
   *
   * @param how continues a sentence about the world, such as {@code was stopped}
   */
  @JsonTypeName("failure.world-terminated")
  record WorldTerminated(String how) implements FailureCause {
    @Override
    public String toString() {
      return "the world " + how;
    }
  }

  /**
   * The member did not reply before a timeout of the ask. It may have begun to handle the request,
   * and may still finish it.
   *
   * @param how continues a sentence about the actor, and names the timeout
   */
  @JsonTypeName("failure.no-reply")
  record NoReply(String how) implements FailureCause {
    @Override
    public String toString() {
      return how;
    }
  }

  /**
   * The member has answered {@code askWithStatus} with {@code StatusReply.error}.
   *
   * @param message the text of the error, or the message of its exception; empty if there is none
   * @param exceptionClass the name of the exception's class; empty for a text
   */
  @JsonTypeName("failure.error-reply")
  record ErrorReply(String message, Optional<String> exceptionClass) implements FailureCause {
    @Override
    public String toString() {
      return "replied with "
          + exceptionClass.orElse("an error")
          + (message.isEmpty() ? "" : ": " + message);
    }
  }

  /** The reply cannot be serialized or deserialized, is too large, or has the wrong type. */
  @JsonTypeName("failure.invalid-reply")
  record InvalidReply(String error) implements FailureCause {
    @Override
    public String toString() {
      return "invalid reply: " + error;
    }
  }

  /** The member has replied, but its reply could not be delivered to the caller. */
  @JsonTypeName("failure.reply-lost")
  record ReplyLost(String why) implements FailureCause {
    @Override
    public String toString() {
      return "its reply could not be delivered: " + why;
    }
  }

  /**
   * The destination does not exist. {@code name} is the outermost part that is missing: the world,
   * the proc, the actor or the port.
   */
  @JsonTypeName("failure.no-such-name")
  record NoSuchName(MeshName name) implements FailureCause {
    @Override
    public String toString() {
      return name + " does not exist";
    }
  }

  /** The actor was stopped, because its owner had sent no keepalive for this long. */
  @JsonTypeName("failure.owner-timed-out")
  record OwnerTimedOut(ActorId actor, Duration timeout) implements FailureCause {
    /** Returns text that continues a sentence about the actor. */
    public String how() {
      String length =
          timeout.toSeconds() > 0 ? timeout.toSeconds() + " s" : timeout.toMillis() + " ms";
      return "was stopped because its owner had sent no keepalive for " + length;
    }

    @Override
    public String toString() {
      return actor + " " + how() + "; spawn it again";
    }
  }

  /** The message was addressed to an earlier incarnation of the proc. */
  @JsonTypeName("failure.stale-incarnation")
  record StaleIncarnation(Incarnation current) implements FailureCause {
    @Override
    public String toString() {
      return "the proc was restarted";
    }
  }

  /** The node of the destination is currently unreachable. */
  @JsonTypeName("failure.node-unreachable")
  record NodeUnreachable(String node) implements FailureCause {
    @Override
    public String toString() {
      return "node " + node + " is unreachable";
    }
  }

  /** The node of the destination was removed from the cluster and will not return. */
  @JsonTypeName("failure.node-removed")
  record NodeRemoved(String node) implements FailureCause {
    @Override
    public String toString() {
      return "node " + node + " was removed from the cluster";
    }
  }

  /**
   * The proc has terminated, or was lost with its host.
   *
   * @param how one line that continues a sentence about the proc: {@code was killed by signal 9}
   * @param isPlanned whether the proc was stopped for a restart, move or drain. The rank then
   *     returns, and the message can be sent again when its actor has been restarted.
   */
  @JsonTypeName("failure.proc-lost")
  record ProcLost(ProcId proc, String how, boolean isPlanned) implements FailureCause {

    /** Creates the cause for an unplanned loss of a proc. */
    public ProcLost(ProcId proc, String how) {
      this(proc, how, false);
    }

    @Override
    public String toString() {
      return "proc " + proc + " " + how;
    }
  }

  /**
   * A member that was starting, moving or restarting could not take the message in time. The
   * message was certainly not delivered, so it is safe to send it again.
   *
   * @param why what the rank is waiting for, or why the message can't wait any longer
   */
  @JsonTypeName("failure.member-unavailable")
  record MemberUnavailable(String why) implements FailureCause {
    @Override
    public String toString() {
      return why;
    }
  }

  /**
   * The member has skipped the request, because it can't answer all requests in time. It has
   * certainly not handled it. Sending it again at once would add to the overload.
   *
   * @param waited how long the request had waited for its turn
   */
  @JsonTypeName("failure.overloaded")
  record Overloaded(Duration waited) implements FailureCause {
    @Override
    public String toString() {
      return "is overloaded, and has skipped the request after "
          + waited.toMillis()
          + " ms without handling it; send fewer requests, or add capacity";
    }
  }

  /** The sender's ActorSystem terminated before it had sent the message. */
  @JsonTypeName("failure.sender-terminated")
  record SenderTerminated() implements FailureCause {
    @Override
    public String toString() {
      return "its sender terminated first; wait for the outcome of each deliver or ask";
    }
  }

  /** The transfer of the message made no progress for the delivery timeout. */
  @JsonTypeName("failure.timed-out")
  record TimedOut(Duration after) implements FailureCause {
    @Override
    public String toString() {
      return "not accepted within " + after.toMillis() + " ms";
    }
  }

  /**
   * A bounded queue on the route to the destination, or in front of the destination, is full.
   *
   * @param what the limit that was reached, with its setting
   */
  @JsonTypeName("failure.overflow")
  record Overflow(String what) implements FailureCause {
    @Override
    public String toString() {
      return what;
    }
  }

  /** The receiving process has no room for the message. It needs twice the message's size. */
  @JsonTypeName("failure.too-large")
  record TooLarge(long sizeBytes, long heapBytes) implements FailureCause {
    @Override
    public String toString() {
      return "its %s bytes do not fit into the receiver's heap of %s bytes; raise the receiver's -Xmx"
          .formatted(sizeBytes, heapBytes);
    }
  }

  /** The receiver could not deserialize the message. */
  @JsonTypeName("failure.cannot-deserialize")
  record CannotDeserialize(String error) implements FailureCause {
    @Override
    public String toString() {
      return "the receiver could not read it: " + error;
    }
  }

  /**
   * The link failed while the message was in flight. The message may have been delivered before
   * that, but is never delivered afterwards.
   *
   * @param loss why the link failed, if the proc of the destination is known to be lost
   */
  @JsonTypeName("failure.unknown")
  record Unknown(Optional<ProcLost> loss) implements FailureCause {
    /** Creates the cause for a failed link whose destination proc is not known to be lost. */
    public Unknown() {
      this(Optional.empty());
    }

    /**
     * Returns the cause for a message that may have been delivered before the failure {@code why}.
     * The result keeps {@code why} if that is the loss of a proc.
     *
     * @hidden
     */
    @InternalApi
    public static Unknown after(FailureCause why) {
      if (why instanceof Unknown unknown) {
        return unknown;
      }
      return new Unknown(why instanceof ProcLost loss ? Optional.of(loss) : Optional.empty());
    }

    @Override
    public String toString() {
      return loss.map(lost -> lost + " while the message").orElse("the link failed while it")
          + " was in flight; it may have been delivered";
    }
  }

  /**
   * A cause that a node with a newer Rankmesh has reported, and that this version does not know.
   * The message may have been handled.
   */
  @JsonTypeName("failure.unrecognized")
  record Unrecognized() implements FailureCause {
    @Override
    public String toString() {
      return "has failed for a reason that only a newer Rankmesh can show";
    }
  }
}
