package io.rankmesh.internal.proc.agent;

import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import io.rankmesh.actor.ServiceSpec;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.internal.proc.ProcAgentCommand;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.addressing.ProcMessaging;
import io.rankmesh.internal.proc.core.ActorLedger;
import io.rankmesh.internal.proc.lifecycle.ActorGuard.Failure;
import io.rankmesh.internal.proc.lifecycle.ActorLifecycle;
import io.rankmesh.internal.proc.lifecycle.ActorLifecycle.GuardedActor;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.proc.ProcMessage.ActorSupervisionEvent;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the member of a service running on its proc, until the proc stops.
 *
 * <p>A member that throws in a message is replaced at once, and its successor gets the rest of its
 * mailbox. That can't become a loop, because each such restart uses up a message. After any other
 * end, the mailbox goes back to the senders, and the next start follows an exponential backoff.
 */
public final class ServiceMember<M> {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceMember.class);
  private static final Duration MIN_BACKOFF = Duration.ofMillis(200);

  /** The longest backoff. A member that has run for this long gets the shortest one again. */
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(3);

  /**
   * How many exceptions of a running member are logged and reported in each {@link #LOG_INTERVAL}.
   */
  private static final int LOGGED_FAILURES = 3;

  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

  private final ServiceSpec<M> service;
  private final ActorId id;
  private final Timers<ProcAgentCommand> timers;
  private final ProcSetup setup;
  private final ActorLedger ledger;
  private final ActorLifecycle actors;
  private final ProcMessaging messaging;
  private Duration backoff = MIN_BACKOFF;
  private Instant startedAt;
  private long failuresInInterval;
  private Optional<Throwable> lastUnlogged = Optional.empty();

  public ServiceMember(
      ServiceSpec<M> service,
      Timers<ProcAgentCommand> timers,
      ProcSetup setup,
      ActorLedger ledger,
      ActorLifecycle actors,
      ProcMessaging messaging) {
    this.service = service;
    this.id = setup.proc().actor(service.id().name(), 0);
    this.timers = timers;
    this.setup = setup;
    this.ledger = ledger;
    this.actors = actors;
    this.messaging = messaging;
    this.startedAt = setup.awakeTime();
  }

  /** Starts the member, unless the proc is stopping. */
  public void start() {
    startedAt = setup.awakeTime();
    Shape shape = service.shape();
    actors.startMember(
        service,
        (ports, runtime) ->
            service.create(
                new SpawnContext(
                    id,
                    shape,
                    Slice.all(shape),
                    setup.localRank(),
                    setup.incarnation().number(),
                    ports,
                    runtime)));
  }

  /**
   * Handles the termination of any actor of the proc, as {@link ActorLifecycle#onActorTerminated}
   * does. If it is the member, also starts or schedules its successor.
   */
  public boolean onTerminated(Terminated signal, Predicate<ActorSupervisionEvent> supervise) {
    Optional<GuardedActor> member = actors.find(signal.getRef()).filter(it -> it.id().equals(id));
    if (member.isEmpty()) {
      return actors.onActorTerminated(signal, /* keepsInbox= */ false, supervise);
    }
    if (messaging.hasReplied(id) || setup.awakeTime().isAfter(startedAt.plus(MAX_BACKOFF))) {
      backoff = MIN_BACKOFF;
    }
    Optional<Failure> failure = member.get().guard().unloggedFailure();
    boolean isSuppressed =
        failure.isPresent() && signal instanceof ChildFailed failed && !tryLog(failed.getCause());
    boolean restartsNow = failure.equals(Optional.of(Failure.IN_MESSAGE)) && !ledger.isStopping();
    boolean continues =
        actors.onActorTerminated(signal, restartsNow, isSuppressed ? event -> true : supervise);
    if (restartsNow) {
      start();
    } else {
      timers.startSingleTimer(new ProcAgentCommand.StartMember(), backoff);
      backoff = Collections.min(List.of(backoff.multipliedBy(2), MAX_BACKOFF));
    }
    return continues;
  }

  /**
   * Logs an exception of the member. Returns false if there were too many, and it was only counted.
   */
  private boolean tryLog(Throwable failure) {
    if (++failuresInInterval == 1) {
      timers.startSingleTimer(new ProcAgentCommand.SummarizeFailures(), LOG_INTERVAL);
    }
    if (failuresInInterval > LOGGED_FAILURES) {
      lastUnlogged = Optional.of(failure);
      return false;
    }
    LOG.error("{}: has thrown an exception, which loses what it had stashed", id, failure);
    return true;
  }

  /** Logs how many exceptions were only counted, and lets the next ones be logged again. */
  public void summarizeFailures() {
    lastUnlogged.ifPresent(
        last ->
            LOG.error(
                "{}: has failed {} more times within a minute; the last exception follows",
                id,
                failuresInInterval - LOGGED_FAILURES,
                last));
    lastUnlogged = Optional.empty();
    failuresInInterval = 0;
  }
}
