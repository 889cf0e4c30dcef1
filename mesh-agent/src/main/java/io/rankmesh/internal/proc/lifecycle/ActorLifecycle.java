package io.rankmesh.internal.proc.lifecycle;

import static java.util.Objects.requireNonNull;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.actor.ActorRuntime;
import io.rankmesh.actor.FailureCause.OwnerTimedOut;
import io.rankmesh.actor.Ports;
import io.rankmesh.admin.ActorChildren;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.messaging.OngoingWork;
import io.rankmesh.internal.proc.ProcAgentCommand;
import io.rankmesh.internal.proc.ProcAgentCommand.StopRequest;
import io.rankmesh.internal.proc.ProcMode;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.addressing.ProcMessaging;
import io.rankmesh.internal.proc.core.ActorLedger;
import io.rankmesh.internal.proc.core.ActorLedger.Origin;
import io.rankmesh.internal.proc.core.Keepalives;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.proc.ActorSupervisionEvent.Cause;
import io.rankmesh.protocol.proc.MeshAgentMessage.StopActor;
import io.rankmesh.protocol.proc.MeshAgentMessage.StopActorResult;
import io.rankmesh.protocol.proc.ProcMessage.FindMember;
import io.rankmesh.protocol.system.SystemMessage.ReportCheckpoint;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Starts, stops and monitors the user actors of a proc, which are children of its agent. The {@link
 * ActorLedger} holds their states.
 *
 * <p>The behaviour of an actor is created on the actor's own thread, so that a constructor may be
 * slow or throw. An actor that does not stop in time is interrupted.
 */
public final class ActorLifecycle {
  /** The remedy for an actor that needs more time than the shutdown of its node would leave it. */
  public static final String RAISE_SHUTDOWN_TIMEOUT =
      "raise akka.coordinated-shutdown.phases.cluster-sharding-shutdown-region.timeout";

  /** The longest time that a stop request is assumed to have waited in the agent's mailbox. */
  private static final Duration IN_AGENTS_MAILBOX = Duration.ofSeconds(1);

  private static final String ORPHANED =
      "orphaned, because its owner has sent no keepalive in time";

  private static final String LOGBACK = "ch.qos.logback.classic.LoggerContext";

  private final ActorContext<ProcAgentCommand> context;
  private final Timers<ProcAgentCommand> timers;
  private final ProcSetup setup;
  private final ActorLedger ledger;
  private final Keepalives keepalives;
  private final ProcMessaging messaging;
  private final BooleanSupplier mayRun;
  private final Map<ActorId, Child> children = new ConcurrentHashMap<>(); // read by other threads
  private volatile Optional<TerminatedActor> lastTerminated = Optional.empty();
  private long stopRequests;

  /**
   * A child actor.
   *
   * @param begun completes when the actor has started or has failed to start
   * @param refusal set by the actor's thread if it has refused to start
   * @param stops the requests that wait for the actor to terminate
   */
  private record Child(
      ActorRef<Object> ref,
      ActorGuard<?> guard,
      GuardedRuntime runtime,
      Class<?> messages,
      CompletableFuture<ActorRef<Object>> begun,
      AtomicReference<Optional<String>> refusal,
      List<StopRequest> stops) {
    GuardedActor view() {
      return new GuardedActor(guard.thread().actor(), ref, guard, runtime, messages);
    }
  }

  /**
   * A running actor, for observers.
   *
   * @param messages class of the messages that the actor receives
   */
  public record GuardedActor(
      ActorId id,
      ActorRef<Object> ref,
      ActorGuard<?> guard,
      GuardedRuntime runtime,
      Class<?> messages) {
    /** Asks the actor to stop once it has handled the messages that are now in its mailbox. */
    public void askToStop() {
      ref.tell(new ActorGuard.Stop());
    }

    /** Asks the actor to stop after its current message, and the work that it has already taken. */
    public void askToStopNow() {
      guard.makeStopUrgent();
      askToStop();
    }
  }

  /**
   * A terminated actor, for observers.
   *
   * @param text its name and how it terminated
   * @param isExpected whether it stopped by itself or on request
   */
  public record TerminatedActor(String text, boolean isExpected) {}

  /** Thrown instead of creating a behaviour. The start fails with this text, and logs nothing. */
  public static final class StartRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StartRefusedException(String why) {
      super(why, null, false, false);
    }
  }

  public ActorLifecycle(
      ActorContext<ProcAgentCommand> context,
      Timers<ProcAgentCommand> timers,
      ProcSetup setup,
      ActorLedger ledger,
      Keepalives keepalives,
      ProcMessaging messaging,
      BooleanSupplier mayRun) {
    this.context = context;
    this.timers = timers;
    this.setup = setup;
    this.ledger = ledger;
    this.keepalives = keepalives;
    this.messaging = messaging;
    this.mayRun = mayRun;
    if (LoggerFactory.getILoggerFactory().getClass().getName().equals(LOGBACK)) {
      LogContext.install();
    }
    Duration orphanTimeout = setup.settings().orphanTimeout();
    if (!orphanTimeout.isZero()) {
      boolean isTiny = orphanTimeout.compareTo(Duration.ofMillis(2)) < 0;
      timers.startTimerWithFixedDelay(
          new ProcAgentCommand.SelfCheck(), isTiny ? orphanTimeout : orphanTimeout.dividedBy(2));
    }
  }

  /**
   * Starts an actor.
   *
   * @param behavior creates the behaviour from the ports and the runtime of the new actor
   * @return the actor when it has started; fails with IllegalStateException if it did not start
   */
  public <M> CompletableFuture<ActorRef<Object>> start(
      String name,
      Origin origin,
      Class<M> messages,
      Optional<M> stopMessage,
      BiFunction<Ports, ActorRuntime, Behavior<M>> behavior) {
    return start(name, origin, messages, stopMessage, Optional.empty(), Optional.empty(), behavior);
  }

  private <M> CompletableFuture<ActorRef<Object>> start(
      String name,
      Origin origin,
      Class<M> messages,
      Optional<M> stopMessage,
      Optional<ServiceSpec<?>> service,
      Optional<OngoingWork> work,
      BiFunction<Ports, ActorRuntime, Behavior<M>> behavior) {
    Optional<String> obstacle = ledger.start(name, origin, setup.now());
    if (obstacle.isPresent()) {
      return refused(name, obstacle.get());
    }
    ActorErrors.refillReserve();
    ActorId actor = setup.proc().actor(name, 0);
    keepalives.started(actor);
    ActorGuard<M> guard = new ActorGuard<>(actor, mayRun, stopMessage, service);
    GuardedRuntime runtime =
        new GuardedRuntime(actor, mayRun, this::sendCheckpoint, work, context.getSystem());
    CompletableFuture<ActorRef<Object>> begun = new CompletableFuture<>();

    AtomicReference<Optional<String>> refusal = new AtomicReference<>(Optional.empty());
    Ports ports = messaging.newActor(actor, origin.spawnId(), guard::delivery);
    Supplier<Behavior<M>> factory = () -> create(() -> behavior.apply(ports, runtime), refusal);
    ActorRef<Object> ref =
        context.spawn(
            Behaviors.intercept(() -> guard, begin(actor, messages, service, work, factory)),
            name,
            MeshProps.on(setup.settings().actorDispatcher()));
    context.watch(ref);
    Child child = new Child(ref, guard, runtime, messages, begun, refusal, new ArrayList<>());
    children.put(actor, child);
    timers.startSingleTimer(
        actor, new ProcAgentCommand.StartTimeout(actor), setup.settings().startActorTimeout());
    return begun;
  }

  /**
   * Starts the member of a service. It may take any time to create its behaviour, and an exception
   * during that time is an ordinary failure of the actor.
   *
   * @param work counts what the member begins, if it has a prepared value
   */
  public <M> void startMember(
      ServiceSpec<M> service,
      Optional<OngoingWork> work,
      BiFunction<Ports, ActorRuntime, Behavior<M>> behavior) {
    String name = service.id().name();
    Origin origin = new Origin("service", Optional.empty(), setup.proc().rank(), false);
    if (!start(
            name,
            origin,
            service.messages(),
            service.stopMessage(),
            Optional.of(service),
            work,
            behavior)
        .isCompletedExceptionally()) {
      ActorId actor = setup.proc().actor(name, 0);
      timers.cancel(actor);
      ledger.superviseStart(actor);
    }
  }

  /** Reports a committed checkpoint to the control plane. Thread-safe. */
  private void sendCheckpoint(String checkpoint) {
    if (setup.mode() == ProcMode.JOINING) {
      setup.controlPlane().tell(new ReportCheckpoint(setup.id(), checkpoint));
    }
  }

  /** Returns the result of a start that is refused. The message begins with the actor's name. */
  public CompletableFuture<ActorRef<Object>> refused(String name, String why) {
    return CompletableFuture.failedFuture(new IllegalStateException(text(name, why)));
  }

  private static <M> Behavior<M> create(
      Supplier<Behavior<M>> behavior, AtomicReference<Optional<String>> refusal) {
    try {
      return behavior.get();
    } catch (StartRefusedException e) {
      refusal.set(Optional.of(Throwables.message(e)));
      return Behaviors.stopped();
    }
  }

  private <M> Behavior<M> begin(
      ActorId actor,
      Class<M> messages,
      Optional<ServiceSpec<?>> service,
      Optional<OngoingWork> work,
      Supplier<Behavior<M>> behavior) {
    ActorRef<ProcAgentCommand> agent = context.getSelf();
    return Behaviors.setup(child -> {
      // The inbox opens before the actor can send.
      messaging.openInbox(actor, messages, child.getSelf(), service, work);
      Behavior<M> created = behavior.get();
      Behavior<M> begun = Behavior.validateAsInitial(Behavior.start(created, child));
      if (Behavior.isAlive(begun)) {
        agent.tell(new ProcAgentCommand.ActorBegan(actor, child.getSelf()));
      }
      return begun;
    });
  }

  /** Completes the start of an actor, unless it has terminated or its start has timed out. */
  public void onBegan(ProcAgentCommand.ActorBegan began) {
    ActorId actor = began.actor();
    Child child = children.get(actor);
    if (child != null && child.ref().equals(began.ref()) && !child.begun().isDone()) {
      timers.cancel(actor);
      ledger.began(actor, setup.now());
      child.begun().complete(child.ref());
    }
  }

  /** Stops and interrupts an actor whose behaviour was not created in time. */
  public void onStartTimeout(ProcAgentCommand.StartTimeout timeout) {
    ActorId actor = timeout.actor();
    Child child = requireNonNull(children.get(actor));
    String doing = child.guard().thread().activity().orElse("waiting for a thread");
    long seconds = setup.settings().startActorTimeout().toSeconds();
    String why = text(actor.name(), "did not start in " + seconds + " s: " + doing);
    ledger.startTimedOut(actor, why, setup.now());
    child.begun().completeExceptionally(new IllegalStateException(why));
    context.stop(child.ref());
    interrupt(child);
  }

  public void onFindMember(FindMember request) {
    ActorId actor = setup.proc().actor(request.actor(), 0);
    request
        .replyTo()
        .tell(
            ledger.isRunning(actor, request.spawnId())
                ? messaging.rendezvous(actor).answer(request)
                : ledger.absence(actor, request.spawnId()));
  }

  /**
   * Stops an actor after the messages in its mailbox, and replies when the actor has stopped or did
   * not stop in time. If several callers wait for the same actor, the first timeout interrupts it
   * for all of them.
   */
  public void onStopActor(StopActor stop) {
    ActorId actor = stop.actor();
    if (ledger.isRunning(actor, stop.spawnId())) {
      Child child = beginStop(stop);
      long arrivedAt = AwakeClock.nanos() - IN_AGENTS_MAILBOX.toNanos();
      // The actor stops at this marker, after its earlier messages. If it has skipped one that the
      // sender will send again, it runs on until the stop times out.
      ProcAgentCommand drained = new ProcAgentCommand.MailboxDrained(child.ref());
      child.ref().tell(new MailboxMarker(context.getSelf(), drained, OptionalLong.of(arrivedAt)));
    } else {
      stop.replyTo().tell(new StopActorResult.NotFound(actor));
    }
  }

  public void onMailboxDrained(ProcAgentCommand.MailboxDrained drained) {
    find(drained.ref()).ifPresent(GuardedActor::askToStop);
  }

  private Child beginStop(StopActor stop) {
    ActorId actor = stop.actor();
    context.getLog().debug("{}: stopping: {}", actor, stop.reason());
    Child child = requireNonNull(children.get(actor));
    StopRequest request = new StopRequest(stopRequests++, stop);
    child.stops().add(request);
    timers.startSingleTimer(request, new ProcAgentCommand.StopTimeout(request), stop.timeout());
    ledger.stop(actor, stop.reason(), setup.now());
    keepalives.forget(actor);
    return child;
  }

  /** Stops an actor for a reason of the agent itself, with the default timeout. */
  public void stop(ActorId actor, String reason) {
    onStopActor(ownRequest(actor, reason));
  }

  private StopActor ownRequest(ActorId actor, String reason) {
    Duration timeout = setup.settings().stopActorTimeout();
    return new StopActor(actor, Optional.empty(), timeout, reason, context.getSystem().ignoreRef());
  }

  /**
   * Interrupts the actor. After the abort timeout, replies with a timeout to this caller. Other
   * callers may have longer timeouts.
   */
  public void onStopTimeout(ProcAgentCommand.StopTimeout timeout) {
    StopRequest request = timeout.request();
    StopActor stop = request.stop();
    ledger.interrupted(stop.actor(), stop.timeout(), setup.now());
    stopByForce(stop.actor(), "raise mesh.client.stop-timeout");
    timers.startSingleTimer(
        request, new ProcAgentCommand.AbortTimeout(request), setup.settings().abortTimeout());
  }

  public void onAbortTimeout(ProcAgentCommand.AbortTimeout timeout) {
    StopRequest request = timeout.request();
    requireNonNull(children.get(request.stop().actor())).stops().remove(request);
    replyTimeout(request.stop());
  }

  private static void replyTimeout(StopActor stop) {
    stop.replyTo().tell(new StopActorResult.Timeout(stop.actor(), stop.timeout()));
  }

  /** Stops the actors whose owner has timed out. The check needs no network. */
  public void onSelfCheck() {
    if (ledger.isStopping()) {
      return;
    }
    for (OwnerTimedOut expired : keepalives.expire(setup.awakeTime())) {
      ActorId orphan = expired.actor();
      context
          .getLog()
          .info("{}: stopping, because its owner has sent no keepalive in time", orphan);
      beginStop(ownRequest(orphan, ORPHANED)).view().askToStopNow();
    }
  }

  /** Interrupts all actors that have not stopped within the stop timeout of the proc. */
  public void abortAll(Duration stopTimeout) {
    ledger.abortAll(stopTimeout, setup.now());
    String forMoreTime =
        "%s and mesh.client.grace-period, which have left it %s ms"
            .formatted(RAISE_SHUTDOWN_TIMEOUT, stopTimeout.toMillis());
    ledger.aborted().forEach(actor -> stopByForce(actor, forMoreTime));
  }

  private void stopByForce(ActorId actor, String forMoreTime) {
    Child child = requireNonNull(children.get(actor));
    String doing = child.guard().thread().activity().orElse("no handler is blocked");
    String remedy =
        child.guard().hasStopMessage()
            ? "let it return Behaviors.stopped() soon after its stop message"
            : "give it less work at a time";
    context
        .getLog()
        .warn(
            "{}: did not stop in time, and is stopped by force, which loses what it has stashed: {}; {}, or {}",
            messaging.nameOf(actor),
            doing,
            remedy,
            forMoreTime);
    context.stop(child.ref());
    interrupt(child);
  }

  /** Interrupts the handlers and tasks of all actors when the proc is killed or has terminated. */
  public void interruptAll() {
    children.values().forEach(this::interrupt);
  }

  private void interrupt(Child child) {
    child.guard().thread().interrupt();
    endTasks(child);
  }

  private void endTasks(Child child) {
    child.runtime().end(setup.settings().stopActorTimeout());
  }

  /**
   * Handles the termination of a child: records it, and replies to all waiting callers.
   *
   * @param keepsInbox whether the caller starts a successor at once, which gets the mailbox
   * @param supervise handles the supervision event, and returns false if the proc can't continue
   * @return false if the proc can't continue
   */
  public boolean onActorTerminated(
      Terminated signal, boolean keepsInbox, Predicate<ActorSupervisionEvent> supervise) {
    ActorId actor = setup.proc().actor(signal.getRef().path().name(), 0);
    Child child = children.remove(actor);
    if (child == null) { // not a user actor
      return true;
    }
    timers.cancel(actor);
    endTasks(child);
    boolean hasBegun = ledger.hasBegun(actor);
    boolean wasInterrupted = ledger.isInterrupted(actor);
    Cause cause = ledger.terminationCause(actor, failure(signal));
    Optional<String> unexpected = unexpected(actor, cause);
    if (ledger.isStopping()) {
      messaging.markStopping();
    }
    if (keepsInbox) {
      messaging.closeAllButInbox(actor, unexpected);
    } else {
      messaging.closeAll(actor, unexpected);
    }
    String notStarted =
        requireNonNull(child.refusal().get()).orElse("did not start: " + why(cause));
    String why = hasBegun ? why(cause) : text(actor.name(), notStarted);
    lastTerminated =
        Optional.of(new TerminatedActor(actor.name() + " " + cause, unexpected.isEmpty()));
    boolean continues =
        !hasBegun || supervise.test(new ActorSupervisionEvent(actor, cause, setup.now()));
    ledger.terminated(actor, cause instanceof Cause.Failed, why, setup.now());
    keepalives.forget(actor);
    // This has no effect if the actor had started.
    child.begun().completeExceptionally(new IllegalStateException(why));
    for (StopRequest request : child.stops()) {
      timers.cancel(request);
      ActorRef<StopActorResult> caller = request.stop().replyTo();
      caller.tell(
          wasInterrupted ? new StopActorResult.Aborted(actor) : new StopActorResult.Success(actor));
    }
    return continues;
  }

  private static Optional<Cause> failure(Terminated signal) {
    return signal instanceof ChildFailed failed
        ? Optional.of(UserCode.failed(failed.getCause()))
        : Optional.empty();
  }

  /** Describes a termination that neither the actor nor its owner has asked for. */
  private Optional<String> unexpected(ActorId actor, Cause cause) {
    if (cause instanceof Cause.Failed failed) {
      return Optional.of("failed: " + failed.error());
    }
    return keepalives.expiry(actor).map(expired -> "was stopped: " + ORPHANED);
  }

  private static String why(Cause cause) {
    return cause instanceof Cause.Failed failed ? failed.error() : ((Cause.Stopped) cause).reason();
  }

  /** Replies to all waiting callers when the proc terminates before their actors. */
  public void abandon() {
    children.forEach((actor, child) -> {
      String why = text(actor.name(), "did not start: the proc has terminated");
      child.stops().forEach(request -> replyTimeout(request.stop()));
      child.begun().completeExceptionally(new IllegalStateException(why));
    });
  }

  /** Describes what an actor is doing if it has been busy for a second or longer. */
  public Optional<String> activity(ActorId actor) {
    return Optional.ofNullable(children.get(actor))
        .flatMap(child -> child.guard().thread().activity());
  }

  /** Returns the children that an actor has spawned itself, if any. */
  public Optional<ActorChildren> childrenOf(ActorId actor) {
    return Optional.ofNullable(children.get(actor)).flatMap(child -> child.guard().children());
  }

  /** Returns the actors that have not terminated. May be called on any thread. */
  public List<GuardedActor> running() {
    return children.values().stream().map(Child::view).toList();
  }

  /** Returns the user actor with this reference, unless its termination has been handled. */
  public Optional<GuardedActor> find(ActorRef<?> ref) {
    return Optional.ofNullable(children.get(setup.proc().actor(ref.path().name(), 0)))
        .filter(child -> child.ref().equals(ref))
        .map(Child::view);
  }

  /** Returns the actor that terminated most recently. May be called on any thread. */
  public Optional<TerminatedActor> lastTerminated() {
    return lastTerminated;
  }

  private String text(String name, String why) {
    return setup.proc() + "." + name + ": " + why;
  }
}
