package io.rankmesh.internal.launch;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.rankmesh.protocol.system.HostReport.ProcsStopped;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.SystemMessage.Join;
import java.time.Duration;

/**
 * Forwards the messages of procs and applications outside the cluster to the control plane, which
 * answers them directly.
 *
 * <p>Only the answers to a join and to the result of a stop return through this node. A proc then
 * starts and ends with a single connection, and the control plane with none for each proc.
 */
final class Receptionist {
  /** A proc repeats its join sooner. */
  private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(1);

  private Receptionist() {}

  static Behavior<SystemMessage> create(ActorRef<SystemMessage> controlPlane) {
    return Behaviors.setup(
        context ->
            Behaviors.receiveMessage(
                message -> {
                  controlPlane.tell(answeredHere(message, context));
                  return Behaviors.same();
                }));
  }

  private static SystemMessage answeredHere(SystemMessage message, ActorContext<?> context) {
    if (message instanceof Join join) {
      return join.withReplyTo(context.spawnAnonymous(answerTo(join.replyTo())).narrow());
    }
    return message instanceof ProcsStopped stopped
        ? stopped.withReplyTo(context.spawnAnonymous(answerTo(stopped.replyTo())).narrow())
        : message;
  }

  private record Expired() {}

  /** Forwards one answer to the proc. */
  private static Behavior<Object> answerTo(ActorRef<?> proc) {
    return Behaviors.setup(
        context -> {
          context.setReceiveTimeout(ANSWER_TIMEOUT, new Expired());
          return Behaviors.receiveMessage(
              message -> {
                if (!(message instanceof Expired)) {
                  proc.unsafeUpcast().tell(message);
                }
                return Behaviors.stopped();
              });
        });
  }
}
