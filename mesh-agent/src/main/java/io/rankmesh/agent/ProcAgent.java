package io.rankmesh.agent;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.PostStop;
import akka.actor.typed.Terminated;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.BehaviorBuilder;
import akka.actor.typed.javadsl.Behaviors;
import akka.annotation.InternalApi;
import akka.japi.function.Function;
import io.rankmesh.admin.ProcSnapshot;
import io.rankmesh.internal.link.LinkTransport;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.proc.EpochGuard;
import io.rankmesh.internal.proc.ProcAgentCommand;
import io.rankmesh.internal.proc.ProcAgentCommand.CloseClient;
import io.rankmesh.internal.proc.ProcAgentCommand.NewClient;
import io.rankmesh.internal.proc.ProcMode;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.proc.addressing.ProcMessaging;
import io.rankmesh.internal.proc.agent.ActorRequests;
import io.rankmesh.internal.proc.agent.Configuration;
import io.rankmesh.internal.proc.agent.Handover;
import io.rankmesh.internal.proc.agent.ProcStop;
import io.rankmesh.internal.proc.agent.Supervisor;
import io.rankmesh.internal.proc.agent.SystemJoin;
import io.rankmesh.internal.proc.core.ActorLedger;
import io.rankmesh.internal.proc.core.Introspection;
import io.rankmesh.internal.proc.core.Keepalives;
import io.rankmesh.internal.proc.core.SupervisionEvents;
import io.rankmesh.internal.proc.inspection.ProcMeter;
import io.rankmesh.internal.proc.inspection.StackReader;
import io.rankmesh.internal.proc.lifecycle.ActorLifecycle;
import io.rankmesh.internal.proc.lifecycle.LocalProc;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.internal.proc.service.MemberSetup;
import io.rankmesh.internal.proc.service.ServiceMember;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.telemetry.service.ServiceTelemetry;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.internal.wire.TypedSelection;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.OfEpoch;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.proc.ActorSupervisionEvent;
import io.rankmesh.protocol.proc.ActorSupervisionEvent.Cause;
import io.rankmesh.protocol.proc.IntrospectMessage;
import io.rankmesh.protocol.proc.MailboxAdminMessage;
import io.rankmesh.protocol.proc.MeshAgentMessage;
import io.rankmesh.protocol.proc.MeshAgentMessage.Configure;
import io.rankmesh.protocol.proc.MeshAgentMessage.ConfigureReply;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ResourceMessage;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The agent of one proc, {@code proc_agent}, ported from hyperactor's {@code proc_agent.rs}. The
 * agent joins the control plane, starts and stops actors, and terminates the proc.
 *
 * <p>The agent never blocks. Each actor is created on its own thread, and the agent handles other
 * messages while actors start or stop. An actor that fails does not take down the agent or other
 * actors.
 *
 * <table>
 *   <caption>The messages of the original</caption>
 *   <tr><th>original<th>message<th>handler
 *   <tr><td>{@code MeshAgentMessage::Configure}
 *       <td>{@link Configure} †<td>{@link #onConfigure}
 *   <tr><td>{@code MeshAgentMessage::Gspawn}
 *       <td>{@link MeshAgentMessage.Gspawn}<td>{@link ActorRequests#onGspawn}
 *   <tr><td>{@code MeshAgentMessage::StopActor}
 *       <td>{@link MeshAgentMessage.StopActor}<td>{@link ActorLifecycle#onStopActor}
 *   <tr><td>{@code MeshAgentMessage::Status}
 *       <td>{@link MeshAgentMessage.Status} †<td>{@link #onStatus}
 *   <tr><td>{@code ActorSupervisionEvent}
 *       <td>{@link ActorSupervisionEvent}<td>{@link #onSupervisionEvent}
 *   <tr><td>{@code resource::CreateOrUpdate}
 *       <td>{@link ResourceMessage.CreateOrUpdate} †<td>{@link ActorRequests#onCreateOrUpdate}
 *   <tr><td>{@code resource::Stop}
 *       <td>{@link ResourceMessage.Stop} †<td>{@link ActorRequests#onStop}
 *   <tr><td>{@code resource::StopAll}
 *       <td>{@link ResourceMessage.StopAll}<td>{@link ProcStop#onStopAll}
 *   <tr><td>{@code resource::GetRankStatus}
 *       <td>{@link ResourceMessage.GetRankStatus}<td>{@link ActorRequests#onGetRankStatus}
 *   <tr><td>{@code resource::GetState}
 *       <td>{@link ResourceMessage.GetState}<td>{@link ActorRequests#onGetState}
 *   <tr><td>{@code resource::KeepaliveGetState}
 *       <td>{@link ResourceMessage.KeepaliveGetState}<td>{@link ActorRequests#onKeepaliveGetState}
 *   <tr><td>{@code SelfCheck}
 *       <td>{@link ProcAgentCommand.SelfCheck}<td>{@link ActorLifecycle#onSelfCheck}
 *   <tr><td>{@code NewClientInstance}
 *       <td>{@link NewClient} †<td>{@link #onNewClient}
 *   <tr><td>{@code GetProc}
 *       <td>none: code in this JVM looks the proc up<td>{@link LocalProcs}
 *   <tr><td>{@code RepublishIntrospect}
 *       <td>none: {@link IntrospectMessage.Query} † reads the live state<td>{@link #onQuery}
 * </table>
 *
 * <p>† The mesh itself does not send this message; only applications and tests do.
 *
 * <p>{@link #onExtension} and {@link #withInternalCommands} list the messages that the original
 * does not have. Where the original fails on a request that it can't fulfil, this agent replies
 * with a refusal.
 */
public final class ProcAgent {
  private final ActorContext<ProcAgentCommand> context;
  private final Timers<ProcAgentCommand> timers;
  private final ActorRef<ProcMessage> self;
  private final ProcSetup setup;
  private final EpochGuard epochs;
  private final Instant startedAt;
  private final Configuration configuration;
  private final ProcMessaging messaging;
  private final ActorLedger ledger;
  private final ActorLifecycle actors;
  private final ActorRequests requests;
  private final SupervisionEvents events = new SupervisionEvents();
  private final Introspection introspection;
  private final Supervisor supervisor;
  private final ProcStop stop;
  private final LocalProc handle;
  private final Optional<ServiceMember<?>> member;
  private Optional<ActorRef<?>> joining = Optional.empty();

  /** The newest epoch that this proc has joined, or has asked to join. */
  private Epoch newestJoin = new Epoch(0);

  private ProcAgent(
      ActorContext<ProcAgentCommand> context,
      Timers<ProcAgentCommand> timers,
      ActorRef<ProcMessage> self,
      ProcSetup setup,
      Epoch known,
      BooleanSupplier mayRun,
      Optional<MemberSetup<?>> service) {
    context.setLoggerName(ProcAgent.class);
    this.context = context;
    this.timers = timers;
    this.self = self;
    this.setup = setup;
    epochs = new EpochGuard(known);
    startedAt = setup.awakeTime();
    configuration = new Configuration(setup.proc(), setup.mode());
    int retention = setup.settings().terminatedRetention();
    Keepalives keepalives = new Keepalives(retention);
    messaging =
        new ProcMessaging(
            context.getSystem(),
            setup,
            self,
            context.getSelf(),
            keepalives,
            service.map(MemberSetup::service));
    ledger = new ActorLedger(setup.proc(), retention, events);
    actors = new ActorLifecycle(context, timers, setup, ledger, keepalives, messaging, mayRun);
    requests =
        new ActorRequests(
            setup,
            configuration,
            ledger,
            keepalives,
            events,
            actors,
            new PayloadCodec(context.getSystem()));
    introspection =
        new Introspection(
            setup.proc(), ledger, events, retention, actors::activity, actors::childrenOf);
    supervisor = new Supervisor(context, timers, setup, events);
    Handover handover = new Handover(context, timers, setup, actors, messaging);
    ServiceTelemetry telemetry = ServiceTelemetry.get(context.getSystem());
    member =
        service.map(declared ->
            new ServiceMember<>(
                declared, context.getSelf(), timers, setup, ledger, actors, messaging, telemetry));
    stop =
        new ProcStop(
            context,
            timers,
            setup,
            ledger,
            actors,
            member,
            handover,
            supervisor,
            epochs,
            new ArrayList<>());
    handle = new LocalProc(setup.proc(), self, context.getSelf(), actors);
  }

  /**
   * Returns the behaviour of an agent that knows no control plane yet.
   *
   * @hidden
   */
  @InternalApi
  public static Behavior<ProcMessage> create(ProcSetup setup) {
    return create(setup, new Epoch(0), () -> true, Optional.empty());
  }

  /**
   * Returns the behaviour of an agent. Spawn it with {@link MeshProps#AGENT}.
   *
   * @param known newest known epoch of the control plane; commands of older epochs are ignored
   * @param mayRun checked before each message of an actor. Once it has returned false, it must stay
   *     false, and the caller must {@link #kill} the proc.
   * @param service the member that the proc runs, if its world is a service
   * @hidden
   */
  @InternalApi
  public static Behavior<ProcMessage> create(
      ProcSetup setup, Epoch known, BooleanSupplier mayRun, Optional<MemberSetup<?>> service) {
    return Behaviors.setup(outer -> {
      ActorRef<ProcMessage> self = outer.getSelf();
      Behavior<ProcAgentCommand> agent =
          Behaviors.setup(context ->
              Timers.withTimers(timers ->
                  new ProcAgent(context, timers, self, setup, known, mayRun, service).start()));
      return Behaviors.transformMessages(
          ProcMessage.class, agent, cases -> cases.matchAny(ProcAgentCommand.Received::new));
    });
  }

  /**
   * Interrupts and stops the actors of a proc in this JVM. The agent stops without a report.
   *
   * @hidden
   */
  @InternalApi
  public static void kill(ActorRef<ProcMessage> agent) {
    agent.unsafeUpcast().tell(new ProcAgentCommand.Kill());
  }

  /**
   * Stops a proc because another proc in its JVM has terminated. Has no effect on a proc that is
   * already stopping.
   *
   * @hidden
   */
  @InternalApi
  public static void stopWithJvm(ActorRef<ProcMessage> agent) {
    agent.unsafeUpcast().tell(new ProcAgentCommand.JvmExits());
  }

  private Behavior<ProcAgentCommand> start() {
    LocalProcs.get(context.getSystem()).add(handle);
    member.ifPresent(ServiceMember::startWhenPrepared);
    if (setup.mode() == ProcMode.JOINING) {
      join(epochs.newest());
    }
    BehaviorBuilder<ProcAgentCommand> original =
        Behaviors.receive(ProcAgentCommand.class)
            .onMessage(ProcAgentCommand.Received.class, received -> onReceived(received.message()))
            .onMessage(NewClient.class, then(this::onNewClient))
            .onMessage(ProcAgentCommand.SelfCheck.class, then(timer -> actors.onSelfCheck()));
    return withInternalCommands(original).build();
  }

  // The messages of the original

  /** Dispatches a message. The cases follow the order of hyperactor's {@code proc_agent.rs}. */
  private Behavior<ProcAgentCommand> onReceived(ProcMessage message) {
    switch (message) {
      case Configure request -> onConfigure(request);
      case MeshAgentMessage.Gspawn request -> requests.onGspawn(request);
      case MeshAgentMessage.StopActor request -> actors.onStopActor(request);
      case MeshAgentMessage.Status request -> onStatus(request);
      case ActorSupervisionEvent event -> {
        return onSupervisionEvent(event);
      }
      case ResourceMessage.CreateOrUpdate request -> requests.onCreateOrUpdate(request);
      case ResourceMessage.Stop request -> requests.onStop(request);
      case ResourceMessage.StopAll request -> {
        return stop.onStopAll(request);
      }
      case ResourceMessage.GetRankStatus request ->
          member
              .flatMap(it -> it.status(request.name()))
              .ifPresentOrElse(request.replyTo()::tell, () -> requests.onGetRankStatus(request));
      case ResourceMessage.GetState request -> requests.onGetState(request);
      case ResourceMessage.KeepaliveGetState request -> requests.onKeepaliveGetState(request);
      default -> {
        return onExtension(message);
      }
    }
    return Behaviors.same();
  }

  /** Configures the proc, and replies with the rank or a refusal. */
  private void onConfigure(Configure message) {
    Optional<Refusal> refusal = configuration.accept(message);
    if (refusal.isPresent()) {
      message.replyTo().tell(new ConfigureReply.NotConfigured(refusal.get()));
      return;
    }
    String address = message.forwarder().reference();
    ActorRef<SystemMessage> forwarder =
        message.forwarder().uid().isPresent()
            ? ActorRefResolver.get(context.getSystem()).resolveActorRef(address)
            : context.spawnAnonymous(
                new TypedSelection<SystemMessage>(context.getSystem(), address).forwarder(),
                MeshProps.SAME_AS_PARENT);
    messaging.addresses().configure(forwarder, message.addressBook());
    message.replyTo().tell(new ConfigureReply.Configured(message.rank()));
  }

  private void onStatus(MeshAgentMessage.Status request) {
    request.replyTo().tell(configuration.status());
  }

  /** Handles an event that was not caused by the termination of an actor of this proc. */
  private Behavior<ProcAgentCommand> onSupervisionEvent(ActorSupervisionEvent event) {
    boolean continues = supervise(event);
    if (event.isError()) {
      ledger.reportedFailed(event.actor(), setup.now());
    }
    return continues ? Behaviors.same() : stop.end(1);
  }

  /** Handles a supervision event. Returns false if the proc can't continue. */
  private boolean supervise(ActorSupervisionEvent event) {
    if (event.cause() instanceof Cause.Failed failed) {
      context.getLog().warn("{}: failed: {}", messaging.nameOf(event.actor()), failed.error());
    }
    return supervisor.on(event, configuration) || event.cause() instanceof Cause.Stopped;
  }

  /** Creates a client, which has a name and exchanges messages, but is not an actor. */
  private void onNewClient(NewClient request) {
    if (ledger.isStopping()) {
      String why = setup.proc() + ": can't create a client, because the proc is stopping";
      request.created().completeExceptionally(new IllegalStateException(why));
      return;
    }
    ActorId client = ledger.addClient(configuration.rank(), setup.now());
    request.created().complete(messaging.newClient(client, request.returned()));
  }

  // Extensions

  /** Handles the messages of the control plane and the host, and the queries of tools and peers. */
  private Behavior<ProcAgentCommand> onExtension(ProcMessage message) {
    switch (message) {
      case ProcMessage.Stop request -> {
        return stop.onStop(request);
      }
      case ProcMessage.HandOver request -> {
        return stop.onHandOver(request);
      }
      case IntrospectMessage.Query query -> onQuery(query);
      case ProcMessage.Snapshot request -> request.replyTo().tell(snapshot());
      case ProcMessage.FindMember request -> actors.onFindMember(request);
      case IntrospectMessage.Links request -> onLinks(request);
      case IntrospectMessage.Stacks request -> onStacks(request);
      case IntrospectMessage.ReadUsage request ->
          ProcMeter.sample(context.getSystem(), handle, context.getExecutionContext())
              .thenAccept(request.replyTo()::tell);
      case MailboxAdminMessage update when isObeyed(update) -> messaging.addresses().on(update);
      case ProcMessage.JoinAgain request when isObeyed(request) -> onJoinAgain(request);
      default -> {
        return Behaviors.unhandled();
      }
    }
    return Behaviors.same();
  }

  /** Adds the agent's timers, the requests from its own JVM, and Akka's signals. */
  private BehaviorBuilder<ProcAgentCommand> withInternalCommands(
      BehaviorBuilder<ProcAgentCommand> cases) {
    return cases
        // The control plane
        .onMessage(
            ProcAgentCommand.JoinReplied.class,
            replied -> isObeyed(replied.reply()) ? onJoined(replied.reply()) : Behaviors.same())
        .onMessage(ProcAgentCommand.ReportDue.class, then(timer -> supervisor.report()))
        .onMessage(ProcAgentCommand.ReportAcknowledged.class, then(supervisor::onAcknowledged))
        // The messages of actors
        .onMessage(
            ProcAgentCommand.RetryAddresses.class, then(retry -> messaging.addresses().retry()))
        .onMessage(
            ProcAgentCommand.SpawnsOverdue.class, then(timer -> messaging.stopAwaitingSpawns()))
        .onMessage(
            ProcAgentCommand.MessageReturned.class,
            returned -> onSupervisionEvent(messaging.event(returned.message())))
        // The start and stop of an actor or client
        .onMessage(ProcAgentCommand.SpawnLocally.class, this::onSpawnLocally)
        .onMessage(ProcAgentCommand.ActorBegan.class, then(this::onActorBegan))
        .onMessage(ProcAgentCommand.StartTimeout.class, then(actors::onStartTimeout))
        .onMessage(ProcAgentCommand.MailboxDrained.class, then(actors::onMailboxDrained))
        .onMessage(ProcAgentCommand.StopTimeout.class, then(actors::onStopTimeout))
        .onMessage(ProcAgentCommand.AbortTimeout.class, then(actors::onAbortTimeout))
        .onMessage(CloseClient.class, then(this::onCloseClient))
        .onSignal(ChildFailed.class, this::onActorTerminated)
        .onSignal(Terminated.class, this::onActorTerminated)
        // The member of a service
        .onMessage(
            ProcAgentCommand.ForService.class,
            then(command -> member.ifPresent(it -> it.on(command))))
        // The stop of the proc
        .onMessage(ProcAgentCommand.HandedOver.class, then(stop.handover()::onHandedOver))
        .onMessage(
            ProcAgentCommand.HandoverTimeout.class, then(timer -> stop.handover().stopActors()))
        .onMessage(
            ProcAgentCommand.MailboxTimeout.class,
            then(timer -> stop.handover().returnMailboxOfService()))
        .onMessage(ProcAgentCommand.MemberStopTimeout.class, then(stop::onMemberTimeout))
        .onMessage(ProcAgentCommand.BacklogTimeout.class, then(timer -> stop.onBacklogTimeout()))
        .onMessage(ProcAgentCommand.ProcStopTimeout.class, then(stop::onTimeout))
        .onMessage(ProcAgentCommand.ProcAbortTimeout.class, timer -> stop.onAbortTimeout())
        .onMessage(ProcAgentCommand.CheckStopped.class, timer -> stop.terminateIfStopped())
        .onMessage(ProcAgentCommand.JvmExits.class, exits -> stop.onJvmExits())
        .onMessage(ProcAgentCommand.Kill.class, kill -> stop.kill())
        .onSignal(PostStop.class, signal -> onPostStop());
  }

  private static <M> Function<M, Behavior<ProcAgentCommand>> then(Consumer<M> handler) {
    return message -> {
      handler.accept(message);
      return Behaviors.same();
    };
  }

  /**
   * Returns whether a message is from the newest known control plane, and records its epoch. Logs a
   * warning if that control plane has been replaced.
   */
  private boolean isObeyed(OfEpoch message) {
    if (epochs.isStale(message.epoch())) {
      context
          .getLog()
          .warn(
              "{}: {} is ignored: {}",
              setup.proc(),
              message.getClass().getSimpleName(),
              epochs.whyStale(message.epoch()));
      return false;
    }
    epochs.observe(message.epoch());
    return true;
  }

  /**
   * Joins the control plane when the proc starts, and again after another control plane has taken
   * over. The actors of the proc keep running meanwhile.
   */
  private void join(Epoch atLeast) {
    newestJoin = atLeast;
    joining =
        Optional.of(
            context.spawn(
                SystemJoin.create(setup, atLeast, self, context.getSelf()),
                "join.system-" + atLeast,
                MeshProps.SAME_AS_PARENT));
  }

  private void onJoinAgain(ProcMessage.JoinAgain again) {
    if (setup.mode() == ProcMode.JOINING && again.epoch().compareTo(newestJoin) > 0) {
      joining.ifPresent(context::stop);
      join(again.epoch());
    }
  }

  /**
   * Starts sending messages and reporting failures after the proc has joined. After a takeover, the
   * new control plane receives all failures again. Routes are kept.
   */
  private Behavior<ProcAgentCommand> onJoined(JoinReply reply) {
    if (reply instanceof JoinReply.Refused refused) {
      if (setup.pid() == ProcessHandle.current().pid()) {
        context.getLog().error("{}", refused.refusal());
      } else {
        // The agent of a program runs in the host's JVM. If it is refused because a newer
        // incarnation has replaced it, that is not an error.
        context.getLog().info("{}", refused.refusal());
      }
      return stop.end(1);
    }
    newestJoin = reply.epoch();
    if (!supervisor.hasJoined()) {
      messaging.addresses().configure(setup.controlPlane(), Map.of());
      awaitSpawns();
    } else {
      messaging.addresses().resolveAgain();
    }

    supervisor.joined();
    context.getLog().debug("{}: joined", setup.proc());
    return Behaviors.same();
  }

  /**
   * After a planned restart, starts the timer within which the owners of actor meshes should spawn
   * their actors here again. The owners learn of this proc only when it has joined.
   */
  private void awaitSpawns() {
    if (setup.isPlannedRestart()) {
      Duration timeout = Duration.ofNanos(Links.get(context.getSystem()).settings().delivery());
      timers.startSingleTimer(new ProcAgentCommand.SpawnsOverdue(), timeout);
    }
  }

  private void onQuery(IntrospectMessage.Query query) {
    query.replyTo().tell(introspection.query(query.name(), setup.now()));
  }

  private Behavior<ProcAgentCommand> onSpawnLocally(ProcAgentCommand.SpawnLocally<?> spawn) {
    requests.onSpawnLocally(spawn);
    return Behaviors.same();
  }

  private void onCloseClient(CloseClient close) {
    if (ledger.removeClient(close.client(), setup.now())) {
      messaging.closeAll(close.client(), Optional.empty());
    }
  }

  private void onStacks(IntrospectMessage.Stacks request) {
    sendReply(
        request.replyTo(),
        StackReader.read(
            context.getSystem(),
            setup.proc().world(),
            request.ranks(),
            request.allFrames().orElse(false)));
  }

  private void onLinks(IntrospectMessage.Links request) {
    Links.get(context.getSystem())
        .report()
        .thenAccept(links -> sendReply(request.replyTo(), links));
  }

  /** Sends a reply of any size. Thread-safe. */
  private <T> void sendReply(ActorRef<T> replyTo, T reply) {
    LinkTransport.get(context.getSystem()).send(replyTo, reply);
  }

  private ProcSnapshot snapshot() {
    return new ProcSnapshot(
        setup.proc(),
        setup.incarnation(),
        setup.pid(),
        Duration.between(startedAt, setup.awakeTime()),
        introspection.liveActors(),
        events.failedActors(),
        introspection.actors(setup.now()));
  }

  private void onActorBegan(ProcAgentCommand.ActorBegan began) {
    actors.onBegan(began);
    member.ifPresent(it -> it.onBegan(began));
  }

  private Behavior<ProcAgentCommand> onActorTerminated(Terminated signal) {
    stop.handover().onTerminated(signal);
    boolean continues =
        member.isPresent()
            ? member.get().onTerminated(signal, this::supervise)
            : actors.onActorTerminated(signal, /* keepsInbox= */ false, this::supervise);
    return continues ? stop.terminateIfStopped() : stop.end(1);
  }

  private Behavior<ProcAgentCommand> onPostStop() {
    member.ifPresent(ServiceMember::close);
    actors.interruptAll();
    messaging.close();
    LocalProcs.get(context.getSystem()).remove(handle);
    handle.end();
    return Behaviors.same();
  }
}
