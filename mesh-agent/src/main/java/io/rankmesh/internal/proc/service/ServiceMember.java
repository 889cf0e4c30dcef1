package io.rankmesh.internal.proc.service;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import io.rankmesh.actor.SpawnContext;
import io.rankmesh.actor.Status;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.messaging.OrphanedRequests;
import io.rankmesh.internal.proc.ProcAgentCommand;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.addressing.ProcMessaging;
import io.rankmesh.internal.proc.core.ActorLedger;
import io.rankmesh.internal.proc.lifecycle.ActorGuard;
import io.rankmesh.internal.proc.lifecycle.ActorGuard.Failure;
import io.rankmesh.internal.proc.lifecycle.ActorLifecycle;
import io.rankmesh.internal.proc.lifecycle.ActorLifecycle.GuardedActor;
import io.rankmesh.internal.proc.lifecycle.UserCode;
import io.rankmesh.internal.proc.service.MemberSetup.State;
import io.rankmesh.internal.telemetry.service.ServiceTelemetry;
import io.rankmesh.internal.time.Backoff;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.proc.ResourceMessage.RankStatus;
import io.rankmesh.protocol.proc.ResourceMessage.ResourceName;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.ValueOverlay;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
 * <p>A member that keeps failing gets a new prepared value, because the old one may be the cause.
 *
 * <p>It also tells the host the {@link State} of the member.
 */
public final class ServiceMember<M> {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceMember.class);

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

  /** How often the member is checked within the hang timeout. */
  private static final int CHECKS_PER_HANG_TIMEOUT = 5;

  private final MemberSetup<M> member;
  private final ActorRef<ProcAgentCommand> agent;
  private final ServiceSpec<M> service;
  private final ActorId id;
  private final String name;
  private final Timers<ProcAgentCommand> timers;
  private final ProcSetup setup;
  private final ActorLedger ledger;
  private final ActorLifecycle actors;
  private final ProcMessaging messaging;
  private final ServiceTelemetry telemetry;
  private final ValueHealth health = new ValueHealth();
  private final HangDetector hangs;
  private final Backoff backoff = new Backoff(Duration.ofMillis(200), Duration.ofSeconds(3));
  private final List<OrphanedRequests> orphans = new ArrayList<>();
  private boolean isReloadDue;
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
      ActorRef<ProcAgentCommand> agent,
      Timers<ProcAgentCommand> timers,
      ProcSetup setup,
      ActorLedger ledger,
      ActorLifecycle actors,
      ProcMessaging messaging,
      ServiceTelemetry telemetry) {
    this.member = member;
    this.agent = agent;
    this.service = member.service();
    this.id = setup.proc().actor(service.id().name(), 0);
    this.name = messaging.nameOf(id);
    this.timers = timers;
    this.setup = setup;
    this.ledger = ledger;
    this.actors = actors;
    this.messaging = messaging;
    this.telemetry = telemetry;
    this.hangs = new HangDetector(setup.settings().hangTimeout());
    this.startedAt = setup.awakeTime();
  }

  /** Starts a member when its value is prepared. Messages wait at their senders until then. */
  public void startWhenPrepared() {
    phase = Phase.PREPARING;
    CompletableFuture<?> due = CompletableFuture.allOf(value(), member.admission());
    if (due.isDone()) {
      start();
    } else {
      Futures.always(due, () -> agent.tell(new ProcAgentCommand.StartMember()));
    }
    timers.startTimerWithFixedDelay(
        new ProcAgentCommand.CheckMember(),
        setup.settings().hangTimeout().dividedBy(CHECKS_PER_HANG_TIMEOUT));
  }

  public void on(ProcAgentCommand.ForService command) {
    switch (command) {
      case ProcAgentCommand.StartMember _ -> start();
      case ProcAgentCommand.MemberSettled _ -> onSettled();
      case ProcAgentCommand.CheckMember _ -> check();
      case ProcAgentCommand.ReloadDue _ -> onReloadDue();
      case ProcAgentCommand.OrphansLate late -> late.requests().freePlaces();
      case ProcAgentCommand.OrphansOverdue overdue -> overdue.requests().fail();
      case ProcAgentCommand.SummarizeFailures _ -> summarizeFailures();
    }
  }

  private CompletableFuture<Optional<?>> value() {
    return member
        .prepared()
        .map(PreparedValue::value)
        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()));
  }

  /** Starts the member, unless the proc is stopping. */
  private void start() {
    if (isReloadDue && !ledger.isStopping()) {
      reload();
      return;
    }
    CompletableFuture<Optional<?>> prepared = value();
    phase = Phase.STARTING;
    startedAt = setup.awakeTime();
    Shape shape = service.shape();
    actors.startMember(
        service,
        service.preparation().flatMap(any -> member.prepared()).map(PreparedValue::work),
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
                prepared.join()));
  }

  private void reload() {
    LOG.warn("{}: keeps failing, so its prepared value is closed, and prepared again", name);
    isReloadDue = false;
    health.onReload();
    member.prepared().orElseThrow().reload();
    startWhenPrepared();
  }

  /**
   * Lets the next member start with a new value. One that runs with an unusable value must stop.
   */
  private void onReloadDue() {
    isReloadDue = true;
    if (health.isUnusable() && !ledger.isStopping()) {
      actors.stop(id, "its prepared value is unusable");
    }
  }

  /** Returns the status of the member with this name, unless that of its actor says it all. */
  public Optional<RankStatus> status(ResourceName name) {
    return status()
        .filter(any -> name.value().equals(id.name()))
        .map(status -> new RankStatus(ValueOverlay.of(setup.proc().rank().value(), status)));
  }

  private Optional<Status> status() {
    if (phase == Phase.PREPARING) {
      Optional<String> error = member.prepared().flatMap(PreparedValue::error);
      return Optional.of(error.<Status>map(Status.Failed::new).orElseGet(Status.Initializing::new));
    } else if (state instanceof State.Hung hung) {
      return Optional.of(new Status.Failed("seems to hang, " + hung.activity()));
    } else if (state instanceof State.Failing failing && health.isUnusable()) {
      return Optional.of(new Status.Failed(failing.error()));
    }
    return Optional.empty();
  }

  /** Looks for a member that hangs, and for its recovery. */
  private void check() {
    if (ledger.isStopping() || phase == Phase.PREPARING || phase == Phase.STARTING) {
      return;
    }
    Optional<ActorGuard<?>> guard =
        actors.running().stream()
            .filter(it -> it.id().equals(id))
            .findAny()
            .map(GuardedActor::guard);
    boolean wasUnusable = health.isUnusable();
    if (phase == Phase.SETTLED) { // until then, its start may still fail
      guard.flatMap(ActorGuard::handled).ifPresent(this::onHandled);
    }
    Optional<String> hang =
        hangs.hangsInHandler(guard.map(it -> it.thread().observe()), setup.awakeTime())
            ? actors.activity(id).or(() -> Optional.of("in a handler"))
            : hangs.hangsInAsks(messaging.silence(id));
    if (hang.isPresent() && state instanceof State.Serving) {
      String activity = hang.get();
      LOG.warn(
          "{}: seems to hang, {}; restart its rank, or raise mesh.proc.hang-timeout if that is normal",
          name,
          activity);
      report(new State.Hung(activity));
    } else if (wasUnusable || (hang.isEmpty() && state instanceof State.Hung)) {
      report(new State.Serving(/* isSettled= */ true));
    }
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

  private void onSettled() {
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
          name,
          lastActivity);
      report(new State.Stuck(lastActivity));
    }
  }

  /** The successor of a member that has thrown may hand its asks to the same pool. */
  private boolean staysHung() {
    return state instanceof State.Hung && hangs.hangsInAsks(messaging.silence(id)).isPresent();
  }

  private void report(State next) {
    if (next instanceof State.Serving && (health.isUnusable() || staysHung())) {
      return;
    }
    ProcAgentCommand reload = new ProcAgentCommand.ReloadDue();
    if (!(next instanceof State.Failing)) {
      isReloadDue = false;
      timers.cancel(reload);
    } else if (service.preparation().isPresent() && !isReloadDue && !timers.isTimerActive(reload)) {
      timers.startSingleTimer(
          reload, health.reloadDelay(member.prepared().orElseThrow().loadTime()));
    }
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
    if (signal instanceof ChildFailed) {
      messaging.orphanRequests(id).ifPresent(this::awaitReplies);
    }
    if (!ledger.isStopping()) {
      boolean hasFailedToStart = hasFailedToStart(signal, failure);
      // Messages handled before a failed start don't show that the prepared value works.
      if (!hasFailedToStart) {
        ended.get().guard().handled().ifPresent(this::onHandled);
      }
      judgeValue(ended.get().guard(), signal);
      judgeStart(signal, hasFailedToStart);
      telemetry.of(id.world()).forEach(observer -> observer.onRestart(id.owner().rank().value()));
    }
    boolean isSuppressed =
        failure.isPresent() && signal instanceof ChildFailed failed && !tryLog(failed.getCause());
    boolean restartsNow =
        failure.equals(Optional.of(Failure.IN_MESSAGE)) && !ledger.isStopping() && !isReloadDue;
    boolean continues =
        actors.onActorTerminated(signal, restartsNow, isSuppressed ? event -> true : supervise);
    if (restartsNow) {
      start();
    } else {
      timers.startSingleTimer(new ProcAgentCommand.StartMember(), backoff.next());
    }
    return continues;
  }

  private void awaitReplies(OrphanedRequests requests) {
    orphans.removeIf(earlier -> !earlier.isAnyOpen());
    orphans.add(requests);
    timers.startSingleTimer(new ProcAgentCommand.OrphansLate(requests), requests.expectedTime());
    timers.startSingleTimer(
        new ProcAgentCommand.OrphansOverdue(requests), setup.settings().stopActorTimeout());
  }

  /** Returns whether work of a member that has failed may still reply. */
  public boolean hasOrphans() {
    orphans.removeIf(requests -> !requests.isAnyOpen());
    return !orphans.isEmpty();
  }

  private void onHandled(ActorGuard.Handled message) {
    health.onHandled(message.fingerprint(), message.isRepetition());
  }

  /** Decides whether the member that has just terminated has shown its value to be unusable. */
  private void judgeValue(ActorGuard<?> guard, Terminated signal) {
    if (!health.isUnusable()
        && guard.failedMessage().isPresent()
        && signal instanceof ChildFailed failed) {
      health.onThrown(
          guard.failedMessage().getAsInt(),
          failed.getCause(),
          value().join().orElseThrow().getClass(),
          setup.awakeTime());
      if (health.isUnusable()) {
        String error = UserCode.failed(failed.getCause()).error();
        LOG.warn(
            "{}: its prepared value seems unusable, because each message fails with {}",
            name,
            error);
        report(
            new State.Failing(
                "its prepared value seems unusable, because each message fails with " + error));
      }
    }
  }

  /** Returns whether the member that has just terminated counts as a failed start. */
  private boolean hasFailedToStart(Terminated signal, Optional<Failure> failure) {
    return phase == Phase.STARTING
        || (phase == Phase.STARTED
            && !messaging.hasReplied(id)
            && signal instanceof ChildFailed
            && failure.orElse(Failure.BY_ITSELF) == Failure.BY_ITSELF);
  }

  private void judgeStart(Terminated signal, boolean hasFailedToStart) {
    boolean hasLasted = setup.awakeTime().isAfter(startedAt.plus(SETTLING_TIME));
    if (hasLasted || messaging.hasReplied(id)) {
      backoff.reset();
    }
    if (!hasFailedToStart) {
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
    LOG.error("{}: has thrown an exception, which loses what it had stashed", name, failure);
    return true;
  }

  /** Logs how many exceptions were only counted, and lets the next ones be logged again. */
  private void summarizeFailures() {
    lastUnlogged.ifPresent(last ->
        LOG.error(
            "{}: has failed {} more times within a minute; the last exception follows",
            name,
            failuresInInterval - LOGGED_FAILURES,
            last));
    lastUnlogged = Optional.empty();
    failuresInInterval = 0;
  }

  /** Called when the proc has terminated. */
  public void close() {
    summarizeFailures();
    orphans.forEach(OrphanedRequests::fail);
  }
}
