package io.rankmesh.internal.proc.inspection;

import io.rankmesh.admin.StackTrace;
import io.rankmesh.internal.diagnostics.Activity.State;
import io.rankmesh.internal.proc.lifecycle.ActorThread.Observation;
import io.rankmesh.internal.stacks.ThreadStacks;
import io.rankmesh.topology.ActorId;
import java.lang.management.LockInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The threads of this JVM at one moment, and who holds the locks that they wait for. */
final class ThreadDump {
  private final Map<Long, ThreadInfo> threads = new HashMap<>();
  private final Map<Long, Observation> actorOn;
  private final Function<ThreadInfo, String> ranOn;

  /**
   * Maps the ID of each thread that holds a lock which actors wait for to the time at which the
   * earliest of these actors became busy.
   */
  private final Map<Long, Long> holders = new HashMap<>();

  /**
   * Takes the dump.
   *
   * @param actorOn the actors that were running just before, by thread
   * @param ranOn names the idle actors whose last message was handled on a thread
   */
  ThreadDump(Map<Long, Observation> actorOn, Function<ThreadInfo, String> ranOn) {
    this.actorOn = actorOn;
    this.ranOn = ranOn;
    for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false)) {
      threads.put(thread.getThreadId(), thread);
    }
  }

  Collection<ThreadInfo> threads() {
    return threads.values();
  }

  /** Returns the thread of an actor that is still doing the same as before the dump. */
  Optional<ThreadInfo> thread(Observation observed) {
    return observed
        .thread()
        .filter(thread -> observed.isCurrent())
        .map(thread -> threads.get(thread.threadId()));
  }

  /** Returns the stack of an actor; empty if it is idle or has moved on. */
  List<String> frames(Observation observed, boolean allFrames) {
    return thread(observed)
        .map(thread -> ThreadStacks.frames(thread.getStackTrace(), allFrames))
        .orElse(List.of());
  }

  /** Notes the holder of the lock that an actor waits for, if any. */
  void addWaiter(Observation waiting) {
    thread(waiting)
        .ifPresent(info -> holders.merge(info.getLockOwnerId(), waiting.since(), Math::min));
  }

  /** Returns whether a thread holds a lock that a {@linkplain #addWaiter waiter} needs. */
  boolean isHolder(ThreadInfo thread) {
    return holders.containsKey(thread.getThreadId());
  }

  static boolean hasFrame(ThreadInfo thread, String className) {
    return Arrays.stream(thread.getStackTrace())
        .anyMatch(frame -> frame.getClassName().equals(className));
  }

  static State state(ThreadInfo thread) {
    boolean isSleeping =
        thread.getThreadState() == Thread.State.TIMED_WAITING && thread.getLockInfo() == null;
    if (thread.getThreadState() == Thread.State.RUNNABLE || isSleeping) {
      return State.BUSY;
    }
    return thread.getLockOwnerId() == -1 ? State.WAITING : State.BLOCKED;
  }

  /** Describes the lock that a thread waits for, and what its holder is doing. */
  Optional<String> waitsFor(ThreadInfo thread) {
    LockInfo lock = thread.getLockInfo();
    ThreadInfo holder = threads.get(thread.getLockOwnerId());
    if (lock == null || holder == null) {
      return Optional.empty();
    }
    Observation actor = actorOn.get(holder.getThreadId());
    String name =
        actor == null ? "thread " + holder.getThreadName() : actor.source().actor().toString();
    Optional<String> place = StackTrace.userFrame(holder.getStackTrace());
    // An explicit lock may have been left locked by an earlier message on the holder's thread. A
    // monitor can't, because it is released when its synchronized block ends.
    boolean isMonitor = thread.getThreadState() == Thread.State.BLOCKED;
    boolean mayBeOlder = place.isEmpty() || (actor != null && isYoungerThanWaiters(holder, actor));
    String earlier = isMonitor || !mayBeOlder ? "" : ranOn.apply(holder);
    String why;
    if (place.isPresent()) {
      String before = ", or not released by " + earlier + ", which was on this thread before";
      why = " at " + place.get() + (earlier.isEmpty() ? "" : before);
    } else {
      why =
          earlier.isEmpty()
              ? ", which has not released it and is not running application code"
              : ", not released by " + earlier;
    }
    String type = lock.getClassName().replaceFirst("^(java\\.util\\.concurrent\\..*)\\$.*", "$1");
    return Optional.of(type + " held by " + name + why);
  }

  /** Returns the actor that holds the lock for which a thread waits, if this is certain. */
  Optional<ActorId> lockedBy(ThreadInfo thread) {
    return Optional.ofNullable(threads.get(thread.getLockOwnerId()))
        .flatMap(holder ->
            Optional.ofNullable(actorOn.get(holder.getThreadId()))
                .filter(actor ->
                    thread.getThreadState() == Thread.State.BLOCKED
                        || !isYoungerThanWaiters(holder, actor)))
        .map(actor -> actor.source().actor());
  }

  /**
   * Returns whether a lock's holder began its current message well after others began to wait. An
   * earlier message on that thread may then have left the lock held.
   */
  private boolean isYoungerThanWaiters(ThreadInfo holder, Observation actor) {
    Long waiting = holders.get(holder.getThreadId());
    return waiting != null && actor.source().observe().since() - waiting >= StackReader.LONG_NANOS;
  }
}
