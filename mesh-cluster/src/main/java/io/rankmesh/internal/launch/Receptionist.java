package io.rankmesh.internal.launch;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.system.HostReport.ProcsStopped;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.SystemMessage.Join;
import java.time.Duration;

/**
 * Forwards the messages of procs and applications outside the cluster to the control plane, which
 * replies to them directly.
 *
 * <p>Only the replies to a join and to the result of a stop are routed back through this node. A
 * proc therefore needs only one connection to start and stop, and the control plane needs none per
 * proc.
 */
final class Receptionist {
  /** How long a relay waits for the control plane's reply. A proc retries its join sooner. */
  private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(1);

  private Receptionist() {}

  static Behavior<SystemMessage> create(ActorRef<SystemMessage> controlPlane) {
    return Behaviors.setup(
        context ->
            Behaviors.receiveMessage(
                message -> {
                  controlPlane.tell(withRelayedReply(message, context));
                  return Behaviors.same();
                }));
  }

  private static SystemMessage withRelayedReply(SystemMessage message, ActorContext<?> context) {
    if (message instanceof Join join) {
      return join.withReplyTo(
          context.spawnAnonymous(replyRelay(join.replyTo()), MeshProps.SAME_AS_PARENT).narrow());
    }
    return message instanceof ProcsStopped stopped
        ? stopped.withReplyTo(
            context
                .spawnAnonymous(replyRelay(stopped.replyTo()), MeshProps.SAME_AS_PARENT)
                .narrow())
        : message;
  }

  private sealed interface RelayCommand {}

  private record Replied(ProtocolMessage reply) implements RelayCommand {}

  private record Expired() implements RelayCommand {}

  /** Forwards one reply to the proc. */
  private static Behavior<ProtocolMessage> replyRelay(ActorRef<?> proc) {
    Behavior<RelayCommand> relay =
        Behaviors.setup(
            context -> {
              context.setReceiveTimeout(REPLY_TIMEOUT, new Expired());
              return Behaviors.receiveMessage(
                  message -> {
                    if (message instanceof Replied replied) {
                      proc.unsafeUpcast().tell(replied.reply());
                    }
                    return Behaviors.stopped();
                  });
            });
    return Behaviors.transformMessages(
        ProtocolMessage.class, relay, cases -> cases.matchAny(Replied::new));
  }
}
