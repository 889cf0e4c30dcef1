package io.rankmesh.internal.proc.messaging;

import akka.actor.typed.ActorRef;
import io.rankmesh.internal.proc.agent.Command;
import io.rankmesh.internal.proc.agent.Command.CloseClient;
import io.rankmesh.topology.ActorId;
import java.util.Optional;

/** A client on a proc, such as {@code train[3].client[1]}. Thread-safe. */
public final class ProcClient extends ActorPorts implements AutoCloseable {
  private final ActorRef<Command> agent;

  ProcClient(ActorId id, ProcMessaging proc, ActorRef<Command> agent) {
    super(id, proc, Optional::empty);
    this.agent = agent;
  }

  /** Closes the client, which then receives no more messages. */
  @Override
  public void close() {
    agent.tell(new CloseClient(id()));
  }
}
