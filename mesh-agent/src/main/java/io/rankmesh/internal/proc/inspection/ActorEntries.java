package io.rankmesh.internal.proc.inspection;

import io.rankmesh.actor.ActorRuntime.PeerProgress;
import io.rankmesh.actor.ActorRuntime.PeerWait;
import io.rankmesh.internal.diagnostics.Activity;
import io.rankmesh.internal.diagnostics.Activity.State;
import io.rankmesh.internal.diagnostics.RankActivity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Chooses the entries that describe one actor, from those of its handlers and its tasks. */
final class ActorEntries {
  private ActorEntries() {}

  static List<RankActivity> of(
      RankActivity handlers, List<RankActivity> tasks, List<PeerProgress> reports) {
    Optional<Duration> peerWait =
        reports.stream()
            .flatMap(report -> report.waits().stream())
            .map(PeerWait::age)
            .max(Comparator.naturalOrder());
    List<RankActivity> entries = new ArrayList<>(tasks);
    if (peerWait.isPresent() && isWaitingOrFree(handlers)) {
      // Omit waiting tasks without user code. They only wait on behalf of the handlers, whose entry
      // shows the call.
      entries.removeIf(task -> actor(task).frames().isEmpty() && isWaitingOrFree(task));
    }
    boolean hasLiveTask =
        entries.stream().anyMatch(task -> !actor(task).task().orElseThrow().isCancelled());
    if (!hasLiveTask || !isFree(handlers) || handlers.hasLongQueue()) {
      entries.add(handlers);
    }
    peerWait.ifPresent(
        age -> entries.replaceAll(entry -> isWaitingOrFree(entry) ? waiting(entry, age) : entry));
    return entries;
  }

  private static Activity.Actor actor(RankActivity entry) {
    return (Activity.Actor) entry.activity();
  }

  private static boolean isFree(RankActivity entry) {
    return actor(entry).state() == State.IDLE || actor(entry).state() == State.WORKING;
  }

  private static boolean isWaitingOrFree(RankActivity entry) {
    return actor(entry).state() == State.WAITING || isFree(entry);
  }

  /**
   * Marks an actor's entry as waiting. Shows the age of the wait, because its task may have run for
   * hours.
   */
  private static RankActivity waiting(RankActivity entry, Duration age) {
    Activity.Actor actor = actor(entry);
    return new RankActivity(
        entry.ranks(),
        new Activity.Actor(
            actor.name(),
            State.WAITING,
            actor.message(),
            actor.frames(),
            actor.waitsFor(),
            actor.lockedBy(),
            actor.blocksOthers(),
            actor.pendingAsk(),
            actor.task()),
        age,
        age,
        entry.minMessages(),
        entry.maxMessages());
  }
}
