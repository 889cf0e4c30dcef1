package io.rankmesh.internal.cast;

import akka.actor.ActorPath;
import io.rankmesh.admin.AskProgress;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Optional;

/**
 * How the members on this node have answered a question. Times are in nanoseconds; {@code arrived}
 * is a value of {@link System#nanoTime}.
 *
 * @param caller the receiver of the answers, which is a different one for each question
 * @param slowest the rank that has answered last; -1 if some have not answered
 * @param asker the actor that has asked; empty if it is no actor of a proc
 */
record ReplyTimes(
    ActorPath caller,
    WorldId world,
    String actor,
    Class<?> message,
    int asked,
    RankSet missing,
    long arrived,
    int slowest,
    long slowestTime,
    long medianTime,
    Optional<ActorId> asker) {

  AskProgress progress(boolean isOpen, long now) {
    return new AskProgress(
        caller.toStringWithoutAddress() + "#" + caller.uid(),
        actor,
        message.getSimpleName(),
        asked,
        missing,
        isOpen,
        Duration.ofNanos(now - arrived),
        slowest,
        Duration.ofNanos(slowestTime),
        Duration.ofNanos(medianTime),
        asker);
  }
}
