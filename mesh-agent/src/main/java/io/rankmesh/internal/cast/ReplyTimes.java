package io.rankmesh.internal.cast;

import io.rankmesh.admin.AskProgress;
import io.rankmesh.protocol.time.AwakeClock;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.RankSet;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.Optional;

/**
 * How the members on this node have replied to an ask. Times are in nanoseconds; {@code arrived} is
 * a value of {@link AwakeClock#nanos}.
 *
 * @param id identifies the ask in the whole mesh
 * @param slowest the rank that replied last; -1 if some have not replied
 * @param asker the actor that sent the ask; empty if it is not an actor of a proc
 */
record ReplyTimes(
    String id,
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
        id,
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
