package io.rankmesh.agent;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.annotation.InternalApi;
import akka.japi.function.Function;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.concurrent.Lifetime;
import io.rankmesh.internal.diagnostics.HostProcs;
import io.rankmesh.internal.host.ChildSupervisor;
import io.rankmesh.internal.host.ControlPlaneBatcher;
import io.rankmesh.internal.host.HostAgentCommand;
import io.rankmesh.internal.host.HostAgentCommand.AgentTerminated;
import io.rankmesh.internal.host.HostAgentCommand.CheckLease;
import io.rankmesh.internal.host.HostAgentCommand.ChildExited;
import io.rankmesh.internal.host.HostAgentCommand.ChildLaunched;
import io.rankmesh.internal.host.HostAgentCommand.Heartbeat;
import io.rankmesh.internal.host.HostAgentCommand.JoinTimeout;
import io.rankmesh.internal.host.HostAgentCommand.KillDue;
import io.rankmesh.internal.host.HostAgentCommand.NextHeartbeat;
import io.rankmesh.internal.host.HostAgentCommand.NotifyAgain;
import io.rankmesh.internal.host.HostAgentCommand.OutputRead;
import io.rankmesh.internal.host.HostAgentCommand.ProgramReady;
import io.rankmesh.internal.host.HostAgentCommand.Received;
import io.rankmesh.internal.host.HostAgentCommand.ShutDown;
import io.rankmesh.internal.host.HostAgentCommand.StopDue;
import io.rankmesh.internal.host.HostAgentCommand.StopReplySent;
import io.rankmesh.internal.host.HostSetup;
import io.rankmesh.internal.host.HostStacks;
import io.rankmesh.internal.host.HostStops;
import io.rankmesh.internal.host.HostUsageReader;
import io.rankmesh.internal.host.ProcSignals;
import io.rankmesh.internal.host.RejoinCoordinator;
import io.rankmesh.internal.host.RendezvousPorts;
import io.rankmesh.internal.host.ShutdownTimes;
import io.rankmesh.internal.host.core.ChildTable;
import io.rankmesh.internal.host.core.HostLifecycle;
import io.rankmesh.internal.host.core.StoppedWorld;
import io.rankmesh.internal.host.outputstore.OutputStore;
import io.rankmesh.internal.link.LinkTransport;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.proc.EpochGuard;
import io.rankmesh.internal.protocol.ControlTransport;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.internal.subprocess.pipes.OutputForwarder;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.OfEpoch;
import io.rankmesh.protocol.Refusal;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.SpawnProcReply;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.host.ProcIncarnations;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.service.ServiceSpec;
import io.rankmesh.topology.ProcAddress;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import scala.jdk.javaapi.DurationConverters;

/**
 * The agent of one host. It announces the host to the control plane, and starts and stops procs at
 * the control plane's request ({@link ChildSupervisor}).
 *
 * <p>While two control planes are running, the host obeys only the one with the newest epoch.
 * Commands of the other one have no effect. If such a command expects a reply, the reply states
 * that the command was ignored.
 *
 * <p>The host serves the mesh that has polled it last. No proc passes from one mesh to the next.
 */
public final class HostAgent {
  private final ActorContext<HostAgentCommand> context;
  private final HostSetup setup;
  private final ControlTransport transport;
  private final ChildTable table;
  private final OutputStore output;
  private final ControlPlaneBatcher.Refs batcher;
  private final HostLifecycle lifecycle;
  private final ChildSupervisor children;
  private final HostStops stops;
  private final HostStacks stacks;
  private final HostUsageReader usage;
  private final ProcSignals signals;
  private final RendezvousPorts ports;
  private final RejoinCoordinator rejoins;
  private final EpochGuard epochs = new EpochGuard();
  private Epoch lastIgnoredAnnounce = new Epoch(0);

  /** The latest poll of the control plane, which names the mesh that this host serves. */
  private Optional<HostMessage.Announce> lastPoll = Optional.empty();

  /** Whether procs of a former mesh have yet to exit. */
  private boolean isChangingMesh;

  /**
   * The time by which the hosts that were downed before this mesh first polled this host must have
   * stopped their local procs. Until then, this host tells the control plane that those procs may
   * still be running.
   */
  private Instant downedHostsStopAt = Instant.MIN;

  /**
   * Whether the host has been shut down on request. The agent then stays only while a member of a
   * service is stuck, so that a later mesh in the same cluster does not start that rank again.
   */
  private boolean isStopped;

  private HostAgent(
      ActorContext<HostAgentCommand> context,
      ActorRef<HostMessage> self,
      Timers<HostAgentCommand> timers,
      HostSetup setup) {
    context.setLoggerName(HostAgent.class);
    this.context = context;
    this.setup = setup;
    this.transport = LinkTransport.get(context.getSystem());
    this.table = new ChildTable(setup.settings().endedProcs());
    this.output =
        new OutputStore(
            context,
            setup.node(),
            setup.settings().output(),
            new OutputForwarder(setup.output(), setup.settings().outputTimeout()));
    this.batcher = ControlPlaneBatcher.spawn(context, setup);
    this.rejoins = new RejoinCoordinator(timers, setup.procSettings());
    this.ports = new RendezvousPorts(setup.node(), setup.settings().ports());
    this.lifecycle = new HostLifecycle(setup.node(), table);
    this.children =
        new ChildSupervisor(
            context, self, timers, setup, table, lifecycle, output, batcher, rejoins);
    this.stops =
        new HostStops(context, setup, table, lifecycle, children, output, batcher.commands());
    ActorSystem<?> system = context.getSystem();
    this.stacks = new HostStacks(table, children, rejoins, system, context.getExecutionContext());
    this.usage = new HostUsageReader(table, rejoins, system);
    this.signals = new ProcSignals(table, children, MeshProps.blockingExecutor(system));
    drainFirst(CoordinatedShutdown.get(system), context.getSelf());
    stopProcsFirst(CoordinatedShutdown.get(system), context.getSelf());
  }

  /**
   * Moves the restartable ranks to other hosts when this node shuts down in order. That begins
   * after the application has finished its requests, and may continue into the next two phases.
   */
  private void drainFirst(CoordinatedShutdown shutdown, ActorRef<HostAgentCommand> self) {
    Duration wait = ShutdownTimes.of(context.getSystem()).drain();
    Lifetime lifetime = Lifetime.get(context.getSystem());
    shutdown.addTask(
        CoordinatedShutdown.PhaseServiceStop(),
        "mesh-host-drain",
        () -> {
          lifetime.beginToEnd();
          if (isDowned(shutdown)) {
            return CompletableFuture.completedFuture(Done.getInstance());
          }
          CompletableFuture<Done> drained = new CompletableFuture<>();
          self.tell(new HostAgentCommand.Leave(drained));
          stops.whenShutDown().thenAccept(drained::complete);
          return Background.completeOnTimeout(drained, Done.getInstance(), wait);
        });
  }

  private static boolean isDowned(CoordinatedShutdown shutdown) {
    return shutdown
        .getShutdownReason()
        .equals(Optional.of(CoordinatedShutdown.clusterDowningReason()));
  }

  /**
   * Stops the actors in the host's procs before the host's ActorSystem terminates. The procs of a
   * host that was removed from the cluster may already be running elsewhere, so they get no grace
   * period.
   */
  private void stopProcsFirst(CoordinatedShutdown shutdown, ActorRef<HostAgentCommand> self) {
    Duration wait = ShutdownTimes.of(context.getSystem()).stop();
    CompletableFuture<Done> begun = new CompletableFuture<>();
    CompletableFuture<Done> stopped = begun.thenCompose(any -> stopProcs(shutdown, self));
    // The same task is added to two shutdown phases, and whichever runs first begins the stop. A
    // host that has only just started may have registered too late for the earlier phase.
    Supplier<CompletableFuture<Done>> stop =
        () -> {
          begun.complete(Done.getInstance());
          return stopped.copy();
        };
    shutdown.addTask(
        CoordinatedShutdown.PhaseBeforeClusterShutdown(),
        "mesh-host-procs",
        () -> Background.completeOnTimeout(stop.get(), Done.getInstance(), wait));
    shutdown.addTask(
        CoordinatedShutdown.PhaseClusterShardingShutdownRegion(), "mesh-host-procs", stop::get);
  }

  private CompletableFuture<Done> stopProcs(
      CoordinatedShutdown shutdown, ActorRef<HostAgentCommand> self) {
    if (isDowned(shutdown)) {
      return CompletableFuture.completedFuture(Done.getInstance());
    }
    Duration actorStopTimeout =
        DurationConverters.toJava(
            shutdown.timeout(CoordinatedShutdown.PhaseActorSystemTerminate()));
    CompletableFuture<Boolean> isHandled = new CompletableFuture<>();
    self.tell(new ShutDown(isHandled));
    // Stop waiting if the agent does not handle ShutDown in time. An agent that is already
    // stopping handles no messages, and never terminates if an actor is blocked.
    AwakeClock.completeOnTimeout(isHandled, false, actorStopTimeout);
    stops.whenShutDown().thenRun(() -> isHandled.complete(true));
    return isHandled.thenCompose(handled ->
        handled
            ? stops
                .whenShutDown()
                .thenCompose(exited -> output.whenRead())
                .thenCompose(read ->
                    Background.completeOnTimeout(
                        children.services().whenClosed(), Done.getInstance(), actorStopTimeout))
            : CompletableFuture.completedFuture(Done.getInstance()));
  }

  /**
   * Creates the behaviour of a host's agent.
   *
   * @hidden
   */
  @InternalApi
  public static Behavior<HostMessage> create(HostSetup setup) {
    return Behaviors.setup(outer -> {
      Behavior<HostAgentCommand> agent =
          Behaviors.setup(context ->
              Timers.withTimers(timers ->
                  new HostAgent(context, outer.getSelf(), timers, setup).running(timers)));
      return Behaviors.transformMessages(
          HostMessage.class, agent, cases -> cases.matchAny(Received::new));
    });
  }

  /**
   * Lets the host on this node run ranks of a service. Call it once for each service.
   *
   * @return completes when the service no longer keeps the node from becoming ready
   * @hidden
   */
  @InternalApi
  public static CompletableFuture<Done> declare(
      ActorRef<HostMessage> agent, ServiceSpec<?> service) {
    CompletableFuture<Done> ready = new CompletableFuture<>();
    agent.unsafeUpcast().tell(new HostAgentCommand.Declare(service, ready));
    return ready;
  }

  private Behavior<HostAgentCommand> running(Timers<HostAgentCommand> timers) {
    return Behaviors.receive(HostAgentCommand.class)
        .onMessage(Received.class, then(received -> onReceived(received.message())))
        .onMessage(HostAgentCommand.Declare.class, then(this::onDeclare))
        .onMessage(
            HostAgentCommand.ServiceChanged.class,
            then(changed -> children.services().on(changed.event())))
        .onMessage(
            HostAgentCommand.ReportServices.class, then(due -> lastPoll.ifPresent(this::announce)))
        .onMessage(ChildLaunched.class, then(children::onLaunched))
        .onMessage(ChildExited.class, then(this::onChildExited))
        .onMessage(ProgramReady.class, then(ready -> children.onProgramReady(ready.proc())))
        .onMessage(AgentTerminated.class, this::onAgentTerminated)
        .onMessage(JoinTimeout.class, then(children::onJoinTimeout))
        .onMessage(StopDue.class, then(children.stopper()::onStopDue))
        .onMessage(KillDue.class, then(children.stopper()::onKillDue))
        .onMessage(OutputRead.class, read -> onOutputRead())
        .onMessage(StopReplySent.class, then(stops::onReplySent))
        .onMessage(HostAgentCommand.Leave.class, then(leave -> stops.leave(leave, timers)))
        .onMessage(ShutDown.class, then(this::onShutDown))
        .onMessage(CheckLease.class, then(check -> children.checkLease()))
        .onMessage(NextHeartbeat.class, then(beat -> children.monitor().beat()))
        .onMessage(Heartbeat.class, then(beat -> children.monitor().onHeartbeat(beat.proc())))
        .onMessage(NotifyAgain.class, then(rejoins::onNotifyAgain))
        .onSignal(PostStop.class, signal -> onPostStop())
        .build();
  }

  private void onChildExited(ChildExited exited) {
    ports.onExited(exited.proc());
    stops.onExited(children.onExited(exited.proc(), exited.exit()));
    completeMeshChange();
  }

  private Behavior<HostAgentCommand> onAgentTerminated(AgentTerminated agent) {
    stops.onExited(children.onAgentTerminated(agent.proc()));
    completeMeshChange();
    if (!isStopped) {
      return Behaviors.same();
    }
    lastPoll.ifPresent(this::announce);
    return stopUnlessStuck();
  }

  private static <M> Function<M, Behavior<HostAgentCommand>> then(Consumer<M> handler) {
    return message -> {
      handler.accept(message);
      return Behaviors.same();
    };
  }

  private void onShutDown(ShutDown shutDown) {
    shutDown.isHandled().complete(true);
    stops.shutDown();
  }

  private Behavior<HostAgentCommand> onOutputRead() {
    if (!isStopped) {
      isStopped = true;
      setup.onTerminated().accept(lifecycle.requestedStop().orElseThrow());
    }
    return stopUnlessStuck();
  }

  private Behavior<HostAgentCommand> stopUnlessStuck() {
    return children.stuck().isEmpty() ? Behaviors.stopped() : Behaviors.same();
  }

  private void onReceived(HostMessage message) {
    if (message instanceof HostMessage.Announce poll
        && lastPoll.filter(last -> last.executionId().equals(poll.executionId())).isEmpty()) {
      noteDownedHosts();
      lastPoll.ifPresent(last -> beginMeshChange(last.executionId(), poll));
    }
    if (message instanceof OfEpoch && isChangingMesh) {
      if (message instanceof HostMessage.Announce) {
        handle(message);
      }
      return;
    }
    if (message instanceof OfEpoch command) {
      if (epochs.isStale(command.epoch())) {
        ignore(message, epochs.whyStale(command.epoch()));
        return;
      }
      boolean isRoutine =
          message instanceof HostMessage.Announce || message instanceof HostMessage.ServicePlan;
      if (!isRoutine || !command.epoch().equals(epochs.newest())) {
        context
            .getLog()
            .info(
                "host on {}: received {}, epoch {}", setup.node(), kind(message), command.epoch());
      }
      observe(command.epoch());
    }
    handle(message);
  }

  private void noteDownedHosts() {
    Duration left = setup.lease().timeOfDownedHosts();
    if (!left.isZero()) {
      downedHostsStopAt = setup.now().plus(left);
      context
          .getLog()
          .info(
              "host on {}: services that do not exist yet wait for {} s, because a downed host may still run their ranks",
              setup.node(),
              left.toSeconds());
    }
  }

  private void beginMeshChange(String former, HostMessage.Announce poll) {
    context
        .getLog()
        .warn(
            "host on {}: stopping its {} ranks of mesh {}, because the cluster now runs mesh {},"
                + " which is new or restored",
            setup.node(),
            table.procs().size(),
            former,
            poll.executionId());
    isChangingMesh = true;
    children.stopAll("another mesh has replaced its mesh");
    completeMeshChange();
  }

  /**
   * Forgets the former mesh once its procs have exited. The next mesh takes its epochs and
   * incarnation numbers from another clock, so they may be lower.
   */
  private void completeMeshChange() {
    if (isChangingMesh && table.isEmpty()) {
      isChangingMesh = false;
      table.worlds().forEach(this::release);
      table.forgetMesh().forEach(output::forget);
      epochs.reset();
      batcher.commands().tell(new ControlPlaneBatcher.MeshChanged());
    }
  }

  private void observe(Epoch epoch) {
    if (epoch.compareTo(epochs.newest()) > 0) {
      epochs.observe(epoch);
      batcher.commands().tell(new ControlPlaneBatcher.TakenOver(epoch));
      rejoins.onTakenOver(epoch);
    }
  }

  private void ignore(HostMessage message, String why) {
    if (message instanceof HostMessage.Announce again) {
      if (again.epoch().equals(lastIgnoredAnnounce)) { // resent until acknowledged, logged once
        return;
      }
      lastIgnoredAnnounce = again.epoch();
    }
    context.getLog().warn("host on {}: {} is ignored: {}", setup.node(), kind(message), why);
    switch (message) {
      case HostMessage.SpawnProc spawn -> {
        Refusal refusal =
            new Refusal("host on " + setup.node(), why, "leave it to the newer control plane");
        spawn.replyTo().tell(new SpawnProcReply.Refused(spawn.procs().world(), refusal));
      }
      case HostMessage.StopWorld stop ->
          stop.replyTo().tell(HostStopResult.ignored(setup.node(), why));
      case HostMessage.Stop stop -> stop.replyTo().tell(HostStopResult.ignored(setup.node(), why));
      default -> {}
    }
  }

  private static String kind(HostMessage message) {
    return message.getClass().getSimpleName();
  }

  private void handle(HostMessage message) {
    switch (message) {
      case HostMessage.StopWorld stop -> stopWorld(stop);
      case HostMessage.Stop stop -> {
        lifecycle.stopRequested(stop.extent());
        stops.stop(Optional.empty(), stop.gracePeriod(), stop.replyTo());
      }
      case HostMessage.SpawnProc spawn -> {
        ports.onSpawn(spawn);
        children.spawn(spawn);
      }
      case HostMessage.AbandonOutput abandoned ->
          output.abandon(abandoned.world(), abandoned.reader());
      case HostMessage.TerminateProcs end -> children.terminate(end);
      case HostMessage.StopProcs stop -> children.stopLocal(stop);
      case HostMessage.StopProc stop ->
          stop.agent()
              .tell(
                  new ProcMessage.Stop(
                      stop.epoch(),
                      stop.incarnation(),
                      stop.timeout(),
                      stop.reason(),
                      batcher.stopResults()));
      case HostMessage.ProcReady ready -> children.onReady(ready);
      case HostMessage.Announce announce -> {
        lastPoll = Optional.of(announce);
        announce(announce);
      }
      case HostMessage.ServicePlan plan -> {
        if (!lifecycle.isExiting()) {
          children.services().follow(plan);
        }
      }
      case HostMessage.FindPort find -> find.replyTo().tell(ports.offer(find.world()));
      case HostMessage.Refused refused ->
          context.getLog().error("this host is not used: {}", refused.refusal());
      case HostMessage.ListLinks list ->
          Links.get(context.getSystem())
              .report()
              .thenAccept(links -> transport.send(list.replyTo(), links));
      case HostMessage.ListProcs list ->
          transport.send(
              list.replyTo(), new HostProcs(setup.node(), setup.pid(), table.show(setup.now())));
      case HostMessage.ReadOutput read -> output.read(read);
      case HostMessage.ReadStacks read -> stacks.read(read);
      case HostMessage.KillHungProc hung -> children.stopper().killHung(hung.proc());
      case HostMessage.ReadUsage read -> usage.read(read, setup.now());
      case HostMessage.WriteInput write -> children.writeInput(write);
      case HostMessage.SignalProcs signal -> signals.send(signal);
    }
  }

  private void onDeclare(HostAgentCommand.Declare declare) {
    children.services().declare(declare.service(), declare.ready());
    lastPoll.ifPresent(this::announce);
  }

  private void announce(HostMessage.Announce poll) {
    transport.send(
        poll.replyTo(),
        new HostMessage.Announcement(
            identity(),
            ProcIncarnations.of(children.mayBeRunning()),
            children.health().poll(),
            setup.settings().resources(),
            children.reportServices(),
            setup.now().isBefore(downedHostsStopAt),
            isStopped));
  }

  private void stopWorld(HostMessage.StopWorld stop) {
    StoppedWorld world = new StoppedWorld(stop.world(), stop.newestIncarnation());
    if (!table.hasSuccessor(world)) {
      release(stop.world());
    }
    stops.stop(Optional.of(world), Optional.of(stop.gracePeriod()), stop.replyTo());
  }

  private void release(WorldId world) {
    ports.onStopped(world);
    output.stopped(world);
  }

  private HostNode identity() {
    ActorRefResolver resolver = ActorRefResolver.get(context.getSystem());
    return new HostNode(
        setup.node(),
        setup.incarnation(),
        setup.dedicated(),
        new ProcAddress(resolver.toSerializationFormat(context.getSelf())));
  }

  private Behavior<HostAgentCommand> onPostStop() {
    for (ProcIncarnations procs : ProcIncarnations.of(table.procs())) {
      context
          .getLog()
          .warn(
              "host on {} is shutting down with its procs: {} {}",
              setup.node(),
              procs.world(),
              procs.ranks());
    }
    output.onStopped();
    children.close();
    stops.close();
    ports.close();
    usage.close();
    return Behaviors.same();
  }
}
