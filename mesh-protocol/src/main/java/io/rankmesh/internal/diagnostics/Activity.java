package io.rankmesh.internal.diagnostics;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.topology.ActorId;
import java.util.List;
import java.util.Optional;

/** What an actor, a thread or a program is doing. Frames are formatted as in a stack trace. */
@JsonTypeName("activity")
public sealed interface Activity {
  /** What a thread or an actor is doing. */
  @JsonTypeName("activity.state")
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
   *     for a task, and for the messages of a compute job
   * @param frames innermost frame, then those of the user's code, or all on request; empty for an
   *     idle actor
   * @param waitsFor the lock or condition that its thread waits for, and who holds the lock
   * @param lockedBy the actor that holds this lock, if known for certain
   * @param blocksOthers whether it holds a lock that other threads wait for
   * @param pendingAsk type of a request that it has not replied to
   * @param task empty for the handlers
   */
  @JsonTypeName("activity.actor")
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

    /** Returns this activity with other frames, and other details of its task. */
    public Actor with(List<String> otherFrames, List<String> details) {
      return new Actor(
          name,
          state,
          message,
          otherFrames,
          waitsFor,
          lockedBy,
          blocksOthers,
          pendingAsk,
          task.map(running -> new Task(running.name(), running.isCancelled(), details)));
    }
  }

  /**
   * A call of {@link io.rankmesh.actor.ActorRuntime#runBlocking}.
   *
   * @param isCancelled whether its code runs although it was cancelled or its actor has terminated
   * @param details what it works on, such as {@code item 17}; at most one for each rank, and at
   *     most {@link #MAX_DETAILS}
   */
  @JsonTypeName("activity.task")
  record Task(String name, boolean isCancelled, List<String> details) {
    public static final int MAX_DETAILS = 4;

    public Task {
      details = details.stream().limit(MAX_DETAILS).toList();
    }
  }

  /** A thread that runs the user's code outside actors, or a secondary thread of a program. */
  @JsonTypeName("activity.user-thread")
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
   * @param stack of the main thread of a Python program
   * @param whyNoStack why a Python program has no stack, and how to get it
   */
  @JsonTypeName("activity.program")
  record Program(
      String command,
      String activity,
      boolean isSuspended,
      String lastLine,
      Optional<Stack> stack,
      Optional<String> whyNoStack)
      implements Activity {
    /** Describes a program that does not run Python. */
    public Program(String command, String activity, boolean isSuspended, String lastLine) {
      this(command, activity, isSuspended, lastLine, Optional.empty(), Optional.empty());
    }

    /** Returns this program with the reason why its stack could not be read. */
    public Program withoutStack(String why) {
      return new Program(
          command, activity, isSuspended, lastLine, Optional.empty(), Optional.of(why));
    }

    /** Returns this program with another state of its stack, if it has one. */
    public Program withState(State state) {
      Optional<Stack> next = stack.map(old -> new Stack(state, old.frames(), old.place()));
      return new Program(command, activity, isSuspended, lastLine, next, whyNoStack);
    }

    /** Returns this program with another last line. */
    public Program withLastLine(String line) {
      return new Program(command, activity, isSuspended, line, stack, whyNoStack);
    }
  }

  /**
   * The most frequent stack of a program in the samples of about one second.
   *
   * @param state {@code WAITING} if it waited here for another thread or process in nearly all
   *     samples, {@code BUSY} if it never waited, else {@code WORKING}
   * @param frames innermost first, such as {@code load(train.py:88)}
   * @param place the innermost frame of the user's code, or else the innermost one
   */
  @JsonTypeName("activity.stack")
  record Stack(State state, List<String> frames, String place) {
    public Stack {
      frames = List.copyOf(frames);
    }
  }

  /**
   * Any other state of a rank, such as {@code has no actors}.
   *
   * @param needsAttention whether the state needs attention
   */
  @JsonTypeName("activity.other")
  record Other(String what, boolean needsAttention) implements Activity {}

  /** Returns whether another thread waits for a lock that is held here. */
  default boolean isBlockingOthers() {
    return (this instanceof Actor actor && actor.blocksOthers())
        || (this instanceof UserThread thread && thread.blocksOthers());
  }
}
