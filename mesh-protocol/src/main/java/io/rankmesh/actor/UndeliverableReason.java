package io.rankmesh.actor;

import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.MeshName;
import io.rankmesh.topology.ProcId;
import java.time.Duration;
import java.util.Optional;

/** The reason why a message was returned to its sender. {@code toString} returns readable text. */
public sealed interface UndeliverableReason {
  /**
   * Returns true if the message was certainly not delivered. Only {@link Unknown} returns false:
   * the message may have been delivered before it was returned, but is never delivered afterwards.
   */
  default boolean isCertain() {
    return true;
  }

  /**
   * The destination does not exist. {@code name} is the outermost part that is missing: the world,
   * the proc, the actor or the port.
   */
  record NoSuchName(MeshName name) implements UndeliverableReason {
    @Override
    public String toString() {
      return name + " does not exist";
    }
  }

  /** The actor was stopped, because its owner had not renewed its lease of this length. */
  record LeaseExpired(ActorId actor, Duration lease) implements UndeliverableReason {
    /** Returns text that continues a sentence about the actor. */
    public String cause() {
      String length = lease.toSeconds() > 0 ? lease.toSeconds() + " s" : lease.toMillis() + " ms";
      return "was stopped because its lease of "
          + length
          + " expired without a renewal by its owner";
    }

    @Override
    public String toString() {
      return actor + " " + cause() + "; spawn it again";
    }
  }

  /** The message was addressed to an earlier incarnation of the proc. */
  record StaleIncarnation(Incarnation current) implements UndeliverableReason {
    @Override
    public String toString() {
      return "the proc was restarted";
    }
  }

  /** The node of the destination is currently unreachable. */
  record NodeUnreachable(String node) implements UndeliverableReason {
    @Override
    public String toString() {
      return "node " + node + " is unreachable";
    }
  }

  /** The node of the destination was removed from the cluster and will not return. */
  record NodeRemoved(String node) implements UndeliverableReason {
    @Override
    public String toString() {
      return "node " + node + " was removed from the cluster";
    }
  }

  /**
   * The proc of the destination has terminated, or was lost with its host.
   *
   * @param cause one line that continues a sentence about the proc: {@code was killed by signal 9}
   * @param isPlanned whether the proc was stopped for a restart, move or drain. The rank then
   *     returns, and the message can be sent again when its actor has been restarted.
   */
  record ProcLost(ProcId proc, String cause, boolean isPlanned) implements UndeliverableReason {

    /** Creates the reason for a proc that was not stopped as planned. */
    public ProcLost(ProcId proc, String cause) {
      this(proc, cause, false);
    }

    @Override
    public String toString() {
      return "proc " + proc + " " + cause;
    }
  }

  /** The sender's ActorSystem terminated before it had sent the message. */
  record SenderTerminated() implements UndeliverableReason {
    @Override
    public String toString() {
      return "its sender terminated first; wait for the outcome with deliver";
    }
  }

  /**
   * The {@link Channel} of a member is closed, or will never be opened.
   *
   * @param cause continues a sentence about the actor, such as {@code has failed: ...}
   * @param isFailure false if the member has closed the channel or was stopped
   */
  record ChannelClosed(ActorId actor, String cause, boolean isFailure)
      implements UndeliverableReason {
    @Override
    public String toString() {
      return actor + " " + cause;
    }
  }

  /** The transfer of the message made no progress for the delivery timeout. */
  record TimedOut(Duration after) implements UndeliverableReason {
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
  record Overflow(String what) implements UndeliverableReason {
    @Override
    public String toString() {
      return what;
    }
  }

  /** The receiving process has no room for the message. It needs twice the message's size. */
  record TooLarge(long sizeBytes, long heapBytes) implements UndeliverableReason {
    @Override
    public String toString() {
      return "its %s bytes do not fit into the receiver's heap of %s bytes; raise the receiver's -Xmx"
          .formatted(sizeBytes, heapBytes);
    }
  }

  /** The receiver could not deserialize the message. */
  record CannotDeserialize(String error) implements UndeliverableReason {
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
  record Unknown(Optional<ProcLost> loss) implements UndeliverableReason {
    /** Creates the reason for a link that has failed without a known loss. */
    public Unknown() {
      this(Optional.empty());
    }

    /** Returns the reason for a message that may have been delivered before this happened. */
    public static Unknown after(UndeliverableReason why) {
      if (why instanceof Unknown unknown) {
        return unknown;
      }
      return new Unknown(why instanceof ProcLost loss ? Optional.of(loss) : Optional.empty());
    }

    @Override
    public boolean isCertain() {
      return false;
    }

    @Override
    public String toString() {
      return loss.map(lost -> lost + " while the message").orElse("the link failed while it")
          + " was in flight; it may have been delivered";
    }
  }
}
