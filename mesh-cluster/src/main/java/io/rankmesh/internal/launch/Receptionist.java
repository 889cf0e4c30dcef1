package io.rankmesh.internal.launch;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.Scheduler;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.japi.function.Function;
import io.rankmesh.internal.concurrent.Background;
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
  /** How long this node waits for the control plane's reply. A proc retries its join sooner. */
  private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(1);

  private Receptionist() {}

  static Behavior<SystemMessage> create(ActorRef<SystemMessage> controlPlane) {
    return Behaviors.receive((context, message) -> {
      Scheduler scheduler = context.getSystem().scheduler();
      if (message instanceof Join join) {
        relay(controlPlane, join::withReplyTo, join.replyTo(), scheduler);
      } else if (message instanceof ProcsStopped stopped) {
        relay(controlPlane, stopped::withReplyTo, stopped.replyTo(), scheduler);
      } else {
        controlPlane.tell(message);
      }
      return Behaviors.same();
    });
  }

  private static <R> void relay(
      ActorRef<SystemMessage> controlPlane,
      Function<ActorRef<R>, SystemMessage> request,
      ActorRef<R> proc,
      Scheduler scheduler) {
    var reply =
        Background.fromAkka(AskPattern.ask(controlPlane, request, REPLY_TIMEOUT, scheduler));
    var _ = reply.thenAccept(proc::tell); // after a timeout, the proc has retried
  }
}
