package io.rankmesh.internal.messaging;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.util.Optional;

/** What a sender knows of the actors of one world. Its methods are thread-safe, and never block. */
public interface Directory {
  Location locate(ActorId member);

  /** Returns a key under which callers may cache locations; empty if they must not. */
  default Optional<?> version() {
    return Optional.empty();
  }

  /** Returns what errors call a member. */
  default String nameOf(ActorId member) {
    return member.toString();
  }

  /** Describes what a member is doing, for a message that has waited for it in vain. */
  default String whyUnavailable(ActorId member) {
    return "its member is not running";
  }

  /**
   * Returns how long a cast waits for a member, if that is not the delivery timeout of a link. It
   * is then returned as timed out.
   */
  default Optional<Duration> patience() {
    return Optional.empty();
  }

  /** Returns whether a replica is among those whose failure fails a message to its shard. */
  default boolean isRequired(int rank) {
    return true;
  }

  /** Returns whether a replica is not required, and its shard has one that is. */
  default boolean isDispensable(int rank) {
    return false;
  }

  /** Notes a message for which nobody waits, so that the directory can limit their memory. */
  default void onDispensable(int rank, Receipt message, long sizeBytes) {}

  /** Requests the current locations from the control plane. Called while messages wait. */
  default void refresh() {}

  /** The sender's view of a member, which decides what happens to a message for it. */
  sealed interface Location {
    /**
     * The member's proc runs, so the message is sent.
     *
     * @param node {@code akka://mesh@host:port}
     */
    record Running(String node, long incarnation, boolean isReachable, Restart restart)
        implements Location {}

    /**
     * The member is starting, moving or restarting, or its address is unknown, so the message
     * waits.
     *
     * @param hasHost false if no node is known that could start it
     */
    record ComingBack(boolean hasHost) implements Location {}

    /** The member will not come back, so the message is returned. */
    record Gone(FailureCause why) implements Location {}

    /** Who starts a member again after it has ended. */
    enum Restart {
      NEVER,
      /** The sender's own node does, unless the member has stopped normally. */
      BY_OWNER,
      /** Its proc does, after any end, and without telling the sender. */
      BY_PROC
    }

    /** Returns whether a message may have to wait for the member, now or after a refusal. */
    default boolean mayComeBack() {
      return this instanceof Running proc
          ? proc.restart() != Restart.NEVER
          : this instanceof ComingBack;
    }
  }
}
