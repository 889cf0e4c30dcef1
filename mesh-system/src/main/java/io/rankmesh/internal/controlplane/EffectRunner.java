package io.rankmesh.internal.controlplane;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.scaladsl.AskPattern;
import akka.util.Timeout;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.controlplane.ControlPlaneCommand.DeadlineExpired;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.FindPortReply;
import io.rankmesh.internal.protocol.HostNode;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.host.HostMessage.SpawnProcReply;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.topology.ProcAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import scala.concurrent.ExecutionContext;

/** Runs the effects that the core has decided on, and sends their outcomes to SystemActor. */
public final class EffectRunner {
  private static final String REASON = "requested by the control plane";

  /**
   * The lowest rank whose joins, completions, losses and reachability are logged only at DEBUG, to
   * keep the log short.
   */
  private static final int LOGGED = 100;

  private final ActorContext<ControlPlaneCommand> context;
  private final Timers<ControlPlaneCommand> timers;
  private final ControlPlaneSetup setup;
  private final Epoch epoch;
  private final Subscriptions subscriptions;
  private final ActorRefResolver resolver;
  private boolean hasTerminated;

  public EffectRunner(
      ActorContext<ControlPlaneCommand> context,
      Timers<ControlPlaneCommand> timers,
      ControlPlaneSetup setup,
      Epoch epoch,
      Subscriptions subscriptions) {
    this.context = context;
    this.timers = timers;
    this.setup = setup;
    this.epoch = epoch;
    this.subscriptions = subscriptions;
    this.resolver = ActorRefResolver.get(context.getSystem());
  }

  ProcAddress addressOf(ActorRef<?> agent) {
    return new ProcAddress(resolver.toSerializationFormat(agent));
  }

  /**
   * Returns a host's agent, or drops the messages if the host is not in this cluster. After a
   * restore, such a host may still serve the original mesh.
   */
  private ActorRef<HostMessage> host(HostNode host) {
    return setup.membership().isMember(host.clusterNode())
        ? resolver.resolveActorRef(host.agent().reference())
        : context.getSystem().ignoreRef();
  }

  private ActorRef<ProcMessage> proc(ProcAddress agent) {
    return resolver.resolveActorRef(agent.reference());
  }

  /** Returns whether everything has stopped, so that the control plane must terminate. */
  public boolean hasTerminated() {
    return hasTerminated;
  }

  /** Runs all effects in order. An effect that fails is logged and skipped. */
  public void run(List<Effect> effects) {
    for (Effect effect : effects) {
      try {
        run(effect);
      } catch (RuntimeException e) {
        context.getLog().error("system: {} failed", effect, e);
      }
    }
  }

  private void run(Effect effect) {
    switch (effect) {
      case Effect.SpawnProcs spawn -> spawn(spawn);
      case Effect.FindPort find ->
          this.<FindPortReply>ask(
              find, reply -> new HostMessage.FindPort(epoch, find.world(), reply));
      case Effect.PlanServices plan ->
          setup.transport().send(host(plan.host()), plan.toMessage(epoch));
      case Effect.LogService log when log.level() == System.Logger.Level.ERROR ->
          context.getLog().error("service {}: {}", log.world(), log.text());
      case Effect.LogService log ->
          context.getLog().info("service {}: {}", log.world(), log.text());
      case Effect.LogMove move ->
          context
              .getLog()
              .info(
                  "service {}: trying to move ranks [{}] to {}, {}",
                  move.world(),
                  move.ranks(),
                  move.host().node(),
                  move.why());
      case Effect.RefuseHost refuse -> {
        context.getLog().error("{}", refuse.refusal());
        host(refuse.host()).tell(new HostMessage.Refused(epoch, refuse.refusal()));
      }
      case Effect.TerminateProcs end -> {
        // The reply is only an acknowledgement. The host reports each exit separately.
        this.<Ack>ask(end, reply -> new HostMessage.TerminateProcs(epoch, end.procs(), reply));
      }
      case Effect.StopProc stop -> stopProc(stop);
      case Effect.StopLocalProcs stop ->
          host(stop.host())
              .tell(new HostMessage.StopProcs(epoch, stop.procs(), stop.timeout(), REASON));
      case Effect.AbandonOutput output ->
          host(output.host())
              .tell(new HostMessage.AbandonOutput(epoch, output.world(), output.reader()));
      case Effect.StopWorldOnHost stop ->
          this.<HostStopResult>ask(
              stop,
              reply ->
                  new HostMessage.StopWorld(
                      epoch,
                      stop.world(),
                      stop.newestIncarnation(),
                      stop.gracePeriod(),
                      REASON,
                      reply));
      case Effect.StopHost stop ->
          this.<HostStopResult>ask(
              stop,
              reply ->
                  new HostMessage.Stop(epoch, stop.extent(), stop.gracePeriod(), REASON, reply));
      case Effect.StartDeadline start ->
          timers.startSingleTimer(start.deadline(), new DeadlineExpired(start), start.after());
      case Effect.CancelDeadline cancel -> timers.cancel(cancel.deadline());
      case Effect.AwaitCreator creator ->
          subscriptions.await(resolver.resolveActorRef(creator.subscriber().reference()));
      case Effect.Reply reply -> reply.caller().accept(reply.report());
      case Effect.Publish publish -> subscriptions.publish(publish);
      case Effect.Archive archive -> subscriptions.tellRecorders(archive.last());
      case Effect.NotifyProcs notify ->
          notify.recipients().forEach(to -> setup.transport().send(proc(to), notify.message()));
      case Effect.DownNode down -> setup.membership().down(down.node());
      case Effect.TerminateSystem _ -> {
        context.getLog().info("system: everything has stopped; the control plane is shutting down");
        subscriptions.onShutdown();
        hasTerminated = true;
      }
    }
  }

  private void spawn(Effect.SpawnProcs spawn) {
    this.<SpawnProcReply>ask(
        spawn,
        reply ->
            new HostMessage.SpawnProc(
                epoch,
                spawn.environment(),
                spawn.procs(),
                spawn.uid(),
                spawn.shape(),
                spawn.procsPerHost(),
                spawn.group(),
                spawn.isLeased(),
                spawn.gracePeriod(),
                spawn.outputReader(),
                spawn.plannedRestarts(),
                reply));
  }

  /**
   * Stops a proc. The request to a proc outside the cluster goes through its host, which already
   * has a connection to it.
   */
  private void stopProc(Effect.StopProc stop) {
    ActorRef<ProcMessage> proc = proc(stop.address());
    if (stop.host().isPresent()) {
      host(stop.host().get())
          .tell(new HostMessage.StopProc(epoch, proc, stop.incarnation(), stop.timeout(), REASON));
    } else {
      proc.tell(
          new ProcMessage.Stop(
              epoch,
              stop.incarnation(),
              stop.timeout(),
              REASON,
              context.messageAdapter(ProcStopResult.class, ControlPlaneCommand.ProcStopped::new)));
    }
  }

  /**
   * Sends a request to a host, and passes the reply or the timeout to SystemActor. Uses Akka's
   * Scala ask, because the Java API would pass the reply through the JVM's common pool, where later
   * messages and timers can overtake it. The ask of an ActorContext would log a reply that arrives
   * after the control plane has stopped.
   */
  private <R extends ProtocolMessage> void ask(
      Effect.HostRequest request, Function<ActorRef<R>, HostMessage> message) {
    ActorRef<ControlPlaneCommand> self = context.getSelf();
    new AskPattern.Askable<>(host(request.host()))
        .<R>ask(message::apply, Timeout.create(timeout(request)), context.getSystem().scheduler())
        .onComplete(
            reply -> {
              self.tell(
                  reply.isSuccess()
                      ? new ControlPlaneCommand.HostReplied(request, reply.get())
                      : new ControlPlaneCommand.HostTimedOut(request));
              return request;
            },
            ExecutionContext.fromExecutor(Runnable::run));
  }

  private Duration timeout(Effect.HostRequest request) {
    return request instanceof Effect.StopRequest stop
        ? setup.settings().limits().stopTimeout(stop.longest())
        : setup.settings().spawnReplyTimeout();
  }

  /**
   * Logs an eviction at WARN, and other events at INFO. Checkpoints, changed causes and the events
   * that {@link #LOGGED} limits go to DEBUG.
   */
  public void log(WorldEvent.Change event) {
    if (event instanceof WorldEvent.Evicted) {
      context.getLog().warn("{}", event);
    } else if (isOneOfMany(event)) {
      context.getLog().debug("{}", event);
    } else {
      context.getLog().info("{}", event);
    }
  }

  static boolean isOneOfMany(WorldEvent.Change event) {
    return event instanceof WorldEvent.Checkpointed
        || event instanceof WorldEvent.CausesChanged
        || (event instanceof WorldEvent.ProcUnreachable silent
            && silent.proc().rank().value() >= LOGGED)
        || (event instanceof WorldEvent.ProcReachable back && back.proc().rank().value() >= LOGGED)
        || (event instanceof WorldEvent.ProcJoined joined && joined.proc().rank().value() >= LOGGED)
        || (event instanceof WorldEvent.ProcCompleted done && done.proc().rank().value() >= LOGGED)
        || (event instanceof WorldEvent.ProcLost lost && lost.proc().rank().value() >= LOGGED);
  }
}
