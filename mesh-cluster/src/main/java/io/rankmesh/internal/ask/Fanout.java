package io.rankmesh.internal.ask;

import io.rankmesh.internal.messaging.SessionHeader;
import java.util.function.IntFunction;

/**
 * Decides which receivers of a {@link Gather} get its request, and when. The gather calls it one
 * event at a time.
 */
public interface Fanout {
  /** Sends the request to all receivers at once. */
  Fanout ALL = outlet -> outlet.send(outlet.positions());

  /** Sends the first requests. */
  void start(Outlet outlet);

  /**
   * Sends the requests that the latest event has made necessary.
   *
   * @return true if the result needs none of the replies that are still outstanding
   */
  default boolean advance() {
    return false;
  }

  /** Returns whether the gather stays open after its result, for the outstanding replies. */
  default boolean awaitsLateReplies() {
    return true;
  }

  /** Notes that the service has other replicas now, or requires other ones. */
  default void onReplicasChanged() {}

  /** Gives up the outstanding requests, because the caller has cancelled or thrown. */
  default void abort() {}

  /**
   * The prepared request of a gather. Receivers are identified by their positions, and times are
   * monotonic, in nanoseconds. An action runs as an event of the gather.
   */
  interface Outlet {
    /** Returns the positions of all receivers. */
    int[] positions();

    long now();

    /** Returns the shorter of the request's timeout and its idle timeout. */
    long timeout();

    /** Returns whether the request has timed out, or its world has terminated. */
    boolean isOver();

    /** Sends the request to receivers that have not got it yet. */
    void send(int... positions);

    /** Runs an action if a request has to wait, because its member is missing or refuses it. */
    void whenRefused(int position, Runnable action);

    /** Returns whether a member has acknowledged that it is handling its request. */
    boolean hasBegun(int position);

    /** Returns who has sent the value at each position, as {@link SessionHeader#memberOf}. */
    IntFunction<String> members();

    /** Runs an action, on any thread, if the node of a receiver turns out to be alive. */
    void ping(int position, Runnable onAnswer);

    /** Makes a request fail instead of being handled, unless its member has begun it. */
    void withdraw(int position);

    /** Like {@link #withdraw}, but also tells a member that has begun that another has answered. */
    void withdrawAsOvertaken(int position);

    void after(long delay, Runnable action);
  }
}
