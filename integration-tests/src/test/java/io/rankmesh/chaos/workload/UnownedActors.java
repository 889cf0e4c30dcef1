package io.rankmesh.chaos.workload;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import io.rankmesh.MeshException;
import io.rankmesh.actor.ActorType;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.internal.wire.PayloadCodec;
import io.rankmesh.protocol.proc.MeshAgentMessage.Gspawn;
import io.rankmesh.protocol.proc.MeshAgentMessage.GspawnResult;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.Shape;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Spawns actors that need no keepalives, which outlive the client. The other ranks of the world
 * need not be running.
 *
 * @param timeout how long a proc may take to reply
 */
public record UnownedActors(ActorSystem<?> system, Duration timeout) {

  /** Spawns an actor on one proc. Fails with {@link MeshException} if the proc refuses. */
  public <P> CompletionStage<GspawnResult> spawn(
      Shape world, ProcInfo proc, String name, ActorType<?, P> type, P params) {
    Payload payload = new PayloadCodec(system).encode(params);
    ActorRef<Gspawn> agent =
        ActorRefResolver.get(system).resolveActorRef(proc.address().reference());
    return AskPattern.<Gspawn, GspawnResult>ask(
            agent,
            replyTo ->
                new Gspawn(
                    type.name(), name, payload, world, Optional.empty(), Optional.empty(), replyTo),
            timeout,
            system.scheduler())
        .thenApply(UnownedActors::requireSuccess);
  }

  private static GspawnResult requireSuccess(GspawnResult result) {
    if (result instanceof GspawnResult.Error error) {
      throw new MeshException(error.text());
    }
    return result;
  }
}
