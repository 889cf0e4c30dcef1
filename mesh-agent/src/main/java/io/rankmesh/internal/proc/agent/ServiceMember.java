package io.rankmesh.internal.proc.agent;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.internal.proc.ProcAgentCommand;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.ServiceDeclaration;
import io.rankmesh.internal.proc.core.ActorLedger.Origin;
import io.rankmesh.internal.proc.lifecycle.ActorLifecycle;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the member of a service running on its proc. A member that fails or stops is started again
 * with exponential backoff, until the proc stops.
 */
public final class ServiceMember<M> {
  private static final Duration MIN_BACKOFF = Duration.ofMillis(200);

  /** The longest backoff. A member that has run for this long gets the shortest one again. */
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(3);

  private final ServiceDeclaration<M> service;
  private final Timers<ProcAgentCommand> timers;
  private final ProcSetup setup;
  private final ActorLifecycle actors;
  private Duration backoff = MIN_BACKOFF;
  private Instant startedAt;

  public ServiceMember(
      ServiceDeclaration<M> service,
      Timers<ProcAgentCommand> timers,
      ProcSetup setup,
      ActorLifecycle actors) {
    this.service = service;
    this.timers = timers;
    this.setup = setup;
    this.actors = actors;
    this.startedAt = setup.awakeTime();
  }

  /** Starts the member, unless the proc is stopping. */
  public void start() {
    startedAt = setup.awakeTime();
    Shape shape = service.shape();
    actors.startUnawaited(
        service.name().name(),
        new Origin("service", Optional.empty(), setup.proc().rank(), false),
        service.messages(),
        (ports, runtime) ->
            Behaviors.setup(
                context ->
                    service
                        .behavior()
                        .apply(
                            new SpawnContext(
                                ports.id(),
                                shape,
                                Slice.all(shape),
                                setup.localRank(),
                                setup.incarnation().number(),
                                ports,
                                runtime))));
  }

  /**
   * Lets the member begin no further message of the mesh, so that it has time for the replies that
   * it owes. The senders get these messages back, and send them to the member's successor.
   */
  public void skipMailbox() {
    actors.running().stream()
        .filter(actor -> actor.id().name().equals(service.name().name()))
        .forEach(actor -> actor.guard().skipDeliveries());
  }

  /** Schedules the next start if the terminated actor is the member. */
  public void onTerminated(ActorRef<?> actor) {
    if (actor.path().name().equals(service.name().name())) {
      if (setup.awakeTime().isAfter(startedAt.plus(MAX_BACKOFF))) {
        backoff = MIN_BACKOFF;
      }
      timers.startSingleTimer(new ProcAgentCommand.StartMember(), backoff);
      backoff = Collections.min(List.of(backoff.multipliedBy(2), MAX_BACKOFF));
    }
  }
}
