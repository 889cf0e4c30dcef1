package io.rankmesh.internal.proc.agent;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.internal.proc.EpochGuard;
import io.rankmesh.internal.proc.ProcAgentCommand;
import io.rankmesh.internal.proc.ProcSetup;
import io.rankmesh.internal.protocol.MessageAdapters;
import io.rankmesh.internal.time.Timers;
import io.rankmesh.protocol.Ack;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.protocol.system.ProcLifecycle;
import io.rankmesh.protocol.system.SystemMessage;
import java.time.Duration;

/**
 * Joins a proc to the control plane. The request is retried with exponential backoff until the
 * control plane replies, so that system, hosts and procs can start in any order. After that, the
 * host that started the proc is notified in the same way, and this actor stops.
 *
 * <p>Replies from a control plane that has been replaced are ignored, including refusals.
 */
public final class SystemJoin {
  private final ActorContext<Command> context;
  private final Timers<Command> timers;
  private final ProcSetup setup;
  private final EpochGuard epochs;
  private final ActorRef<ProcMessage> agent;
  private final ActorRef<ProcAgentCommand> parent;
  private final ActorRef<Ack> acks;
  private Runnable request; // resent until the reply arrives
  private boolean hasJoined;

  public sealed interface Command {}

  private record Replied(JoinReply reply) implements Command {}

  private record HostNotified() implements Command {}

  private record Ask(Duration thenWait) implements Command {}

  private SystemJoin(
      ActorContext<Command> context,
      MessageAdapters<Command> adapters,
      Timers<Command> timers,
      ProcSetup setup,
      Epoch atLeast,
      ActorRef<ProcMessage> agent,
      ActorRef<ProcAgentCommand> parent) {
    this.context = context;
    this.timers = timers;
    this.setup = setup;
    this.epochs = new EpochGuard(atLeast);
    this.agent = agent;
    this.parent = parent;
    this.acks = adapters.add(context.getSelf(), Ack.class, ack -> new HostNotified());
    SystemMessage join =
        new SystemMessage.Join(
            setup.proc(),
            setup.incarnation(),
            setup.node(),
            setup.member(),
            setup.pid(),
            setup.labels(),
            ProcLifecycle.MANAGED_BY_SYSTEM,
            setup.host().isPresent(),
            agent,
            adapters.add(context.getSelf(), JoinReply.class, Replied::new));
    this.request = () -> setup.controlPlane().tell(join);
  }

  /**
   * Returns the behaviour.
   *
   * @param atLeast minimum epoch of a valid reply
   * @param agent the proc's agent, as others address it
   * @param parent receives the reply
   */
  public static Behavior<Command> create(
      ProcSetup setup,
      Epoch atLeast,
      ActorRef<ProcMessage> agent,
      ActorRef<ProcAgentCommand> parent) {
    MessageAdapters<Command> adapters = new MessageAdapters<>();
    return adapters.around(
        Behaviors.setup(context -> {
          context.getSelf().tell(new Ask(setup.settings().joinInterval()));
          return Timers.withTimers(timers ->
              new SystemJoin(context, adapters, timers, setup, atLeast, agent, parent).running());
        }));
  }

  private Behavior<Command> running() {
    return Behaviors.receive(Command.class)
        .onMessage(Ask.class, this::onAsk)
        .onMessage(Replied.class, replied -> onJoinReply(replied.reply()))
        .onMessage(HostNotified.class, notified -> Behaviors.stopped())
        .build();
  }

  private Behavior<Command> onAsk(Ask ask) {
    Ask next = new Ask(setup.settings().nextJoinInterval(ask.thenWait()));
    timers.startSingleTimer(Ask.class, next, ask.thenWait());
    request.run();
    return Behaviors.same();
  }

  private Behavior<Command> onJoinReply(JoinReply reply) {
    if (hasJoined) {
      return Behaviors.same();
    }
    if (epochs.isStale(reply.epoch())) {
      String why = epochs.whyStale(reply.epoch());
      context.getLog().warn("{}: a reply to its Join is ignored: {}", setup.proc(), why);
      return Behaviors.same();
    }
    parent.tell(new ProcAgentCommand.JoinReplied(reply));
    if (reply instanceof JoinReply.Refused || setup.host().isEmpty()) {
      return Behaviors.stopped();
    }
    HostMessage ready = new HostMessage.ProcReady(setup.id(), reply.epoch(), agent, acks);
    hasJoined = true;
    request = () -> setup.host().get().tell(ready);
    return onAsk(new Ask(setup.settings().joinInterval()));
  }
}
