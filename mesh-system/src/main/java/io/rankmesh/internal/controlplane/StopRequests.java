package io.rankmesh.internal.controlplane;

import akka.actor.typed.ActorRef;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.internal.controlplane.core.Worlds;
import io.rankmesh.protocol.system.StopReply;
import io.rankmesh.protocol.system.SystemMessage.Stop;
import io.rankmesh.topology.WorldId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Handles requests to stop. A caller that waits for the outcome repeats its request, and learns
 * from each reply that the stop is in progress. It therefore need not know the grace periods.
 */
final class StopRequests {
  private final BiConsumer<ActorRef<StopReply>, StopReply> sendOutcome;
  private final Map<Stop, List<WorldId>> awaited = new HashMap<>();

  /**
   * @param sendOutcome sends a reply of any size
   */
  StopRequests(BiConsumer<ActorRef<StopReply>, StopReply> sendOutcome) {
    this.sendOutcome = sendOutcome;
  }

  /** Begins a stop unless the request is a repetition. Returns what to do once it is stored. */
  Runnable handle(Stop stop, Worlds worlds) {
    if (awaited.containsKey(stop)) {
      return confirmation(stop, awaited.get(stop));
    }
    if (!stop.awaitOutcome()) {
      return confirmation(stop, worlds.stop(stop.scope(), stop.gracePeriod(), Optional.empty()));
    }
    Consumer<ShutdownReport> caller = report -> onStopped(stop, report);
    awaited.put(stop, worlds.stop(stop.scope(), stop.gracePeriod(), Optional.of(caller)));
    return () -> {};
  }

  private static Runnable confirmation(Stop stop, List<WorldId> stopping) {
    return () -> stop.replyTo().tell(new StopReply.Stopping(stopping));
  }

  private void onStopped(Stop stop, ShutdownReport report) {
    awaited.remove(stop);
    sendOutcome.accept(stop.replyTo(), new StopReply.Stopped(report));
  }
}
