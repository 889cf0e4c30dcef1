package io.rankmesh.internal.proc.agent;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import io.rankmesh.actor.ServiceSpec;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.actor.Status;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.proc.MemberSetup;
import io.rankmesh.internal.proc.MemberSetup.State;
import io.rankmesh.internal.proc.ProcAgentCommand;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.addressing.ProcMessaging;
import io.rankmesh.internal.proc.core.ActorLedger;
import io.rankmesh.internal.proc.lifecycle.ActorGuard.Failure;
import io.rankmesh.internal.proc.lifecycle.ActorLifecycle;
import io.rankmesh.internal.proc.lifecycle.ActorLifecycle.GuardedActor;
import io.rankmesh.internal.proc.lifecycle.UserCode;
import io.rankmesh.internal.telemetry.ServiceTelemetry;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.proc.ResourceMessage.RankStatus;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceName;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.ValueOverlay;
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
 *
 * <p>It also tells the host the {@link State} of the member.
 */
public final class ServiceMember<M> {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceMember.class);
  private static final Duration MIN_BACKOFF = Duration.ofMillis(200);

  private static final Duration MAX_BACKOFF = Duration.ofSeconds(3);

  /**
   * A member that has run for this long counts as successfully started. A member whose restart
   * takes longer than this is reported as loading.
   */
  private static final Duration SETTLING_TIME = Duration.ofSeconds(3);

  /**
   * The number of consecutive failed starts after which a member is reported as failing. A single
   * failed start is enough if it has taken longer than the settling time.
   */
  private static final int MAX_FAILED_STARTS = 3;

  /**
   * How many exceptions of a running member are logged and reported in each {@link #LOG_INTERVAL}.
   */
  private static final int LOGGED_FAILURES = 3;

  private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

  private final MemberSetup<M> member;
  private final ServiceSpec<M> service;
  private final ActorId id;
  private final Timers<ProcAgentCommand> timers;
  private final ProcSetup setup;
  private final ActorLedger ledger;
  private final ActorLifecycle actors;
  private final ProcMessaging messaging;
  private final ServiceTelemetry telemetry;
  private Duration backoff = MIN_BACKOFF;
  private State state = new State.Loading();
  private Phase phase = Phase.PREPARING;
  private int failedStarts;
  private String lastActivity = "in a child actor";
  private Instant startedAt;
  private long failuresInInterval;
  private Optional<Throwable> lastUnlogged = Optional.empty();

  private enum Phase {
    PREPARING,
    STARTING,
    STARTED,
    SETTLED
  }

  public ServiceMember(
      MemberSetup<M> member,
      Timers<ProcAgentCommand> timers,
      ProcSetup setup,
      ActorLedger ledger,
      ActorLifecycle actors,
      ProcMessaging messaging,
      ServiceTelemetry telemetry) {
    this.member = member;
    this.service = member.service();
    this.id = setup.proc().actor(service.id().name(), 0);
    this.timers = timers;
    this.setup = setup;
    this.ledger = ledger;
    this.actors = actors;
    this.messaging = messaging;
    this.telemetry = telemetry;
    this.startedAt = setup.awakeTime();
  }

  /**
   * Starts the first member when its value is prepared. Messages wait at their senders until then.
   */
  public void startWhenPrepared(ActorRef<ProcAgentCommand> agent) {
    if (member.prepared().isDone()) {
      start();
    } else {
      Futures.always(member.prepared(), () -> agent.tell(new ProcAgentCommand.StartMember()));
    }
  }

  /** Starts the member, unless the proc is stopping. */
  public void start() {
    phase = Phase.STARTING;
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
                    runtime),
                member.prepared().join()));
  }

  /**
   * Returns the status of the member with this name while it waits for its preparation, and so has
   * no actor.
   */
  public Optional<RankStatus> statusWhilePreparing(ResourceName name) {
    if (phase != Phase.PREPARING || !name.value().equals(id.name())) {
      return Optional.empty();
    }
    Status status =
        member
            .preparationError()
            .get()
            .<Status>map(Status.Failed::new)
            .orElseGet(Status.Initializing::new);
    return Optional.of(new RankStatus(ValueOverlay.of(setup.proc().rank().value(), status)));
  }

  /**
   * Handles the start of an actor, and ignores it unless it is the service's member. A member that
   * was loading is reported as serving at once. One that was failing must first run for the
   * settling time.
   */
  public void onBegan(ProcAgentCommand.ActorBegan began) {
    if (began.actor().equals(id) && actors.find(began.ref()).isPresent()) {
      phase = Phase.STARTED;
      timers.startSingleTimer(new ProcAgentCommand.MemberSettled(), SETTLING_TIME);
      if (state instanceof State.Loading) {
        report(new State.Serving(/* isSettled= */ false));
      }
    }
  }

  public void onSettled() {
    if (phase == Phase.STARTED) {
      phase = Phase.SETTLED;
      failedStarts = 0;
      report(new State.Serving(/* isSettled= */ true));
    } else if (state instanceof State.Serving) {
      report(new State.Loading());
    }
  }

  /**
   * Notes what the member is doing. Call it before the interrupt, which ends the tracking of its
   * thread.
   */
  public void onStopTimeout() {
    lastActivity = actors.activity(id).orElse(lastActivity);
  }

  /** Reports a member that has outlasted its interrupt. */
  public void onAbortTimeout() {
    if (ledger.running().contains(id)) {
      LOG.warn(
          "{}: ignores its interrupt ({}), so its rank can't start again; if that code does not return, restart this JVM",
          id,
          lastActivity);
      report(new State.Stuck(lastActivity));
    }
  }

  private void report(State next) {
    if (!next.equals(state)) {
      state = next;
      member.host().accept(next);
    }
  }

  /**
   * Handles the termination of any actor of the proc, as {@link ActorLifecycle#onActorTerminated}
   * does. If it is the member, also starts or schedules its successor.
   */
  public boolean onTerminated(Terminated signal, Predicate<ActorSupervisionEvent> supervise) {
    Optional<GuardedActor> ended = actors.find(signal.getRef()).filter(it -> it.id().equals(id));
    if (ended.isEmpty()) {
      return actors.onActorTerminated(signal, /* keepsInbox= */ false, supervise);
    }
    Optional<Failure> failure = ended.get().guard().unloggedFailure();
    if (!ledger.isStopping()) {
      judgeStart(signal, failure);
      telemetry.of(id.world()).forEach(observer -> observer.onRestart(id.owner().rank().value()));
    }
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

  /** Decides whether the member that has just terminated counts as a failed start. */
  private void judgeStart(Terminated signal, Optional<Failure> failure) {
    boolean hasLasted = setup.awakeTime().isAfter(startedAt.plus(SETTLING_TIME));
    boolean hasReplied = messaging.hasReplied(id);
    if (hasReplied || hasLasted) {
      backoff = MIN_BACKOFF;
    }
    boolean hasFailedEarly =
        phase == Phase.STARTED
            && !hasReplied
            && signal instanceof ChildFailed
            && !failure.equals(Optional.of(Failure.IN_MESSAGE));
    if (phase != Phase.STARTING && !hasFailedEarly) {
      failedStarts = 0;
      report(new State.Serving(/* isSettled= */ true));
    } else if (++failedStarts >= MAX_FAILED_STARTS || hasLasted) {
      report(
          new State.Failing(
              signal instanceof ChildFailed failed
                  ? UserCode.failed(failed.getCause()).error()
                  : "it has stopped itself while starting"));
    }
    phase = Phase.STARTING;
    timers.startSingleTimer(new ProcAgentCommand.MemberSettled(), SETTLING_TIME);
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
