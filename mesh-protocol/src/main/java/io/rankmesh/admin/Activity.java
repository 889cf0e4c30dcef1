package io.rankmesh.admin;

import io.rankmesh.topology.ActorId;
import java.util.List;
import java.util.Optional;

/** What an actor, a thread or a program is doing. Frames are formatted as in a stack trace. */
public sealed interface Activity {
  /** What a thread or an actor is doing. */
  enum State {
    /**
     * Running code, doing I/O or sleeping. For an actor: has been handling one message for 1 s or
     * longer.
     */
    BUSY,
    /** Waiting for another thread or actor, for example on a future or in a collective. */
    WAITING,
    /** Waiting for a lock that another thread holds. */
    BLOCKED,
    /** Handling messages that each take less than 1 s. */
    WORKING,
    /** Waiting for messages. */
    IDLE
  }

  /**
   * The handlers of an actor, or one of its blocking tasks.
   *
   * @param message type of the message that it is handling or handled last; empty before the first,
   *     and for a task
   * @param frames innermost frame, then those of the user's code; empty for an idle actor
   * @param waitsFor the lock or condition that its thread waits for, and who holds the lock
   * @param lockedBy the actor that holds this lock, if known for certain
   * @param blocksOthers whether it holds a lock that other threads wait for
   * @param pendingAsk type of a request that it has not replied to
   * @param task empty for the handlers
   */
  record Actor(
      String name,
      State state,
      String message,
      List<String> frames,
      Optional<String> waitsFor,
      Optional<ActorId> lockedBy,
      boolean blocksOthers,
      Optional<String> pendingAsk,
      Optional<Task> task)
      implements Activity {
    public Actor {
      frames = List.copyOf(frames);
    }
  }

  /**
   * A call of {@link io.rankmesh.actor.ActorRuntime#runBlocking}.
   *
   * @param isCancelled whether its code runs although it was cancelled or its actor has terminated
   */
  record Task(String name, boolean isCancelled) {}

  /** A thread that runs the user's code outside the actors of a mesh. */
  record UserThread(
      String name,
      State state,
      List<String> frames,
      Optional<String> waitsFor,
      boolean blocksOthers)
      implements Activity {
    public UserThread {
      frames = List.copyOf(frames);
    }
  }

  /**
   * A process, as seen by the operating system of its host.
   *
   * @param command name of the process, or of the child that it is waiting for
   * @param activity for example {@code reads /data/part-7}
   * @param isSuspended whether a signal or debugger has stopped it
   * @param lastLine the last line of its output; empty if there is none
   */
  record Program(String command, String activity, boolean isSuspended, String lastLine)
      implements Activity {}

  /**
   * Any other state of a rank, such as {@code has no actors}.
   *
   * @param needsAttention whether the state needs attention
   */
  record Other(String what, boolean needsAttention) implements Activity {}

  /** Returns whether another thread waits for a lock that is held here. */
  default boolean isBlockingOthers() {
    return this instanceof Actor actor && actor.blocksOthers()
        || this instanceof UserThread thread && thread.blocksOthers();
  }
}
