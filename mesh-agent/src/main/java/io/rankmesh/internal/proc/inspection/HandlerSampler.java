package io.rankmesh.internal.proc.inspection;

import io.rankmesh.internal.proc.lifecycle.ActorThread;
import io.rankmesh.internal.proc.lifecycle.ActorThread.Observation;
import io.rankmesh.internal.stacks.ThreadStacks;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * Samples the stacks of actors whose handlers finish faster than a full thread dump. Dumps only
 * their threads a few times, until it has seen each actor in the user's code.
 */
final class HandlerSampler {
  private static final int ROUNDS = 10;
  private static final long PAUSE_NANOS = 1_000_000;

  private HandlerSampler() {}

  /**
   * Samples the actors' threads, and returns the stack frames of each actor seen in the user's
   * code.
   */
  static Map<ActorThread, List<String>> frames(List<ActorThread> actors, boolean allFrames) {
    Map<ActorThread, List<String>> frames = new HashMap<>();
    for (int round = 0; round < ROUNDS && frames.size() < actors.size(); round++) {
      LockSupport.parkNanos(round == 0 ? 0 : PAUSE_NANOS);
      List<Observation> running =
          actors.stream()
              .filter(actor -> !frames.containsKey(actor))
              .map(ActorThread::observe)
              .filter(observed -> observed.thread().isPresent())
              .toList();
      long[] ids =
          running.stream().mapToLong(one -> one.thread().orElseThrow().threadId()).toArray();
      ThreadInfo[] threads =
          ManagementFactory.getThreadMXBean().getThreadInfo(ids, Integer.MAX_VALUE);
      for (int i = 0; i < threads.length; i++) {
        Observation before = running.get(i);
        // A very short handler ends before the thread dump does. In the second half of the rounds,
        // a dump is therefore accepted if the actor last ran on that thread, even for another
        // message.
        boolean isSameActor =
            round < ROUNDS / 2
                ? before.isCurrent()
                : before.source().observe().threadId() == ids[i];
        if (threads[i] != null && isSameActor) {
          List<String> list = ThreadStacks.frames(threads[i].getStackTrace(), allFrames);
          if (!list.isEmpty()) {
            frames.put(before.source(), list);
          }
        }
      }
    }
    return frames;
  }
}
