package io.rankmesh;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.testing.Waiting;
import java.time.Duration;

/** Ends LOCAL procs without the control plane. */
final class LostProcs {
  private LostProcs() {}

  static void end(ActorSystem<?> system, ProcInfo proc) {
    end(system, proc, Waiting.LIMIT);
  }

  static void end(ActorSystem<?> system, ProcInfo proc, Duration gracePeriod) {
    ActorRef<ProcMessage> agent =
        ActorRefResolver.get(system).resolveActorRef(proc.address().reference());
    agent.tell(
        new ProcMessage.Stop(
            new Epoch(Long.MAX_VALUE),
            proc.incarnation(),
            gracePeriod,
            "a test ends it",
            system.ignoreRef()));
  }
}
