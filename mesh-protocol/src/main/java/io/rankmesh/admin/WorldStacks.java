package io.rankmesh.admin;

import akka.actor.DeadLetterSuppression;
import akka.annotation.ApiMayChange;
import io.rankmesh.actor.ActorRuntime.PeerProgress;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What the ranks of a world are doing at one moment.
 *
 * @param activities one entry for all ranks that are doing the same. The ranks that most likely
 *     hold up the others come first.
 * @param asks the outstanding asks and the most recent completed ones, oldest first
 * @param progress what actors report about their collectives and the peers that they wait for
 */
@ApiMayChange
public record WorldStacks(
    WorldId world,
    List<RankActivity> activities,
    List<AskProgress> asks,
    List<ActorProgress> progress)
    implements MeshSerializable, DeadLetterSuppression {
  public WorldStacks {
    activities = List.copyOf(activities);
    asks = List.copyOf(asks);
    progress = List.copyOf(progress);
  }

  /** Creates a report without the progress of actors. */
  public WorldStacks(WorldId world, List<RankActivity> activities, List<AskProgress> asks) {
    this(world, activities, asks, List.of());
  }

  /**
   * Ranks that are doing the same thing.
   *
   * @param ranks for a {@link Activity.UserThread}, the ranks that it may belong to
   * @param shortest the shortest time that one of the ranks has been doing this; for an idle actor,
   *     the time since its last message; zero if unknown
   * @param longest the longest such time
   * @param minMessages length of the shortest mailbox of these actors
   * @param maxMessages length of the longest mailbox
   */
  public record RankActivity(
      RankSet ranks,
      Activity activity,
      Duration shortest,
      Duration longest,
      int minMessages,
      int maxMessages) {
    /** Mailbox length at which an actor is considered to be falling behind. */
    public static final int LONG_QUEUE = 100;

    /** Creates the activity of ranks without mailboxes, whose duration is unknown. */
    public RankActivity(RankSet ranks, Activity activity) {
      this(ranks, activity, Duration.ZERO, Duration.ZERO, 0, 0);
    }

    /** Returns whether an actor has so many messages in its mailbox that it cannot keep up. */
    public boolean hasLongQueue() {
      return maxMessages >= LONG_QUEUE;
    }
  }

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
     * @param message type of the message that it is handling or handled last; empty before the
     *     first, for a task, and for the messages of a compute job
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
     * @param isCancelled whether its code runs although it was cancelled or its actor has
     *     terminated
     * @param details what it works on, such as {@code item 17}; at most one for each rank, and at
     *     most {@link #MAX_DETAILS}
     */
    record Task(String name, boolean isCancelled, List<String> details) {
      public static final int MAX_DETAILS = 4;

      public Task {
        details = details.stream().limit(MAX_DETAILS).toList();
      }
    }

    /** A thread that runs the user's code outside actors, or a secondary thread of a program. */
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
    record Other(String what, boolean needsAttention) implements Activity {}

    /** Returns whether another thread waits for a lock that is held here. */
    default boolean isBlockingOthers() {
      return (this instanceof Actor actor && actor.blocksOthers())
          || (this instanceof UserThread thread && thread.blocksOthers());
    }
  }

  /**
   * The progress of an ask to the members of an actor mesh.
   *
   * @param id identifies the ask across the whole mesh
   * @param actor name of the actors that were asked
   * @param message type of the request
   * @param asked number of members that were asked, as far as known
   * @param missing ranks that have not replied
   * @param isOpen false once all replies have arrived or the ask has timed out
   * @param age time since the request reached the members
   * @param slowest the rank that replied last; -1 if none has replied
   * @param slowestTime reply time of that rank
   * @param medianTime approximate median reply time
   * @param caller the actor that is waiting for the replies, if known
   */
  public record AskProgress(
      String id,
      String actor,
      String message,
      int asked,
      RankSet missing,
      boolean isOpen,
      Duration age,
      int slowest,
      Duration slowestTime,
      Duration medianTime,
      Optional<ActorId> caller) {

    /** Merges the reports of several nodes about one ask. */
    public static AskProgress merge(List<AskProgress> parts) {
      AskProgress first = parts.get(0);
      AskProgress last =
          parts.stream().max(Comparator.comparing(AskProgress::slowestTime)).orElseThrow();
      List<AskProgress> byMedian =
          parts.stream()
              .filter(part -> part.slowest >= 0)
              .sorted(Comparator.comparing(AskProgress::medianTime))
              .toList();
      return new AskProgress(
          first.id,
          first.actor,
          first.message,
          parts.stream().mapToInt(AskProgress::asked).sum(),
          RankSet.of(parts.stream().flatMapToInt(part -> part.missing.stream())),
          parts.stream().anyMatch(AskProgress::isOpen),
          parts.stream().map(AskProgress::age).max(Duration::compareTo).orElseThrow(),
          last.slowest,
          last.slowestTime,
          byMedian.isEmpty() ? Duration.ZERO : byMedian.get((byMedian.size() - 1) / 2).medianTime,
          first.caller);
    }
  }

  /** One report of an actor on its collectives, and on the peers that it waits for. */
  public record ActorProgress(ActorId actor, PeerProgress progress) {}
}
