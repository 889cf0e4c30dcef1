package io.rankmesh.internal.proc;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import io.rankmesh.actor.Ports;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.topology.ActorId;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** All messages that a proc's agent handles. Only {@link Received} can originate in another JVM. */
public sealed interface Command {

  /** A message of the agent's public protocol. */
  record Received(ProcMessage message) implements Command {}

  /** The control plane has accepted or refused the proc's request to join. */
  record JoinReplied(JoinReply reply) implements Command {}

  /** Continues a task of the agent after a delay, or after an event on another thread. */
  record Resume(Runnable task) implements Command {}

  /** The grace period of the proc's interrupted actors has expired. */
  record ProcAbortTimeout() implements Command {}

  /** The actors of a stopping proc have stopped, and their last messages may have been sent. */
  record CheckStopped() implements Command {}

  /** The proc has lost its permission to run. */
  record Kill() implements Command {}

  /** Starts an actor without a registered type. */
  record SpawnLocally<M>(
      String name,
      Class<M> messages,
      Function<Ports, Behavior<M>> behavior,
      CompletableFuture<ActorRef<M>> begun)
      implements Command {}

  record NewClient(ActorRef<Undeliverable> returned, CompletableFuture<ProcClient> created)
      implements Command {}

  record CloseClient(ActorId client) implements Command {}

  /** A message was returned to an actor that has no listener for returned messages. */
  record MessageReturned(ReturnedMessage message) implements Command {}
}
