package io.rankmesh.internal.proc;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import io.rankmesh.actor.Ports;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.protocol.proc.MeshAgentMessage.StopActor;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.protocol.system.SystemMessage.JoinReply;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** All messages that a proc's agent handles. Only {@link Received} can originate in another JVM. */
public sealed interface ProcCommand extends DeadLetterSuppression {

  /** A message of the agent's public protocol. */
  record Received(ProcMessage message) implements ProcCommand {}

  /** The control plane has accepted or refused the proc's request to join. */
  record JoinReplied(JoinReply reply) implements ProcCommand {}

  /** The next check for actors whose lease has expired is due. */
  record SelfCheck() implements ProcCommand {}

  /** The behaviour of an actor has been created. */
  record ActorBegan(ActorId actor, ActorRef<?> ref) implements ProcCommand {}

  /** The time for an actor to create its behaviour has expired. */
  record StartTimeout(ActorId actor) implements ProcCommand {}

  /** An actor has handled the messages that were ahead of its stop. */
  record MailboxDrained(ActorRef<?> ref) implements ProcCommand {}

  /** The timeout of a request to stop an actor has expired. */
  record StopTimeout(StopRequest request) implements ProcCommand {}

  /** The grace period of an actor that was interrupted for this request has expired. */
  record AbortTimeout(StopRequest request) implements ProcCommand {}

  /** A request to stop an actor; the number distinguishes equal requests. */
  record StopRequest(long number, StopActor stop) {}

  /** Failures must be reported to the control plane, for the first time or again. */
  record ReportDue() implements ProcCommand {}

  /**
   * A control plane has received a report of failures.
   *
   * @param joins how often the proc had joined when it sent the report, which identifies the
   *     control plane
   */
  record ReportAcknowledged(int joins) implements ProcCommand {}

  /** After a planned restart, the time for the owners to spawn their actors has expired. */
  record SpawnsOverdue() implements ProcCommand {}

  /** During a handover, an actor has finished its mailbox. It may still owe replies. */
  record HandedOver(ActorId actor, ActorRef<?> ref) implements ProcCommand {}

  /** The time for the actors to finish their mailboxes in a handover has expired. */
  record HandoverTimeout() implements ProcCommand {}

  /** The time for all actors of a stopping proc has expired. */
  record ProcStopTimeout(Duration after) implements ProcCommand {}

  /** The grace period of the proc's interrupted actors has expired. */
  record ProcAbortTimeout() implements ProcCommand {}

  /** The actors of a stopping proc have stopped, and their last messages may have been sent. */
  record CheckStopped() implements ProcCommand {}

  /** Another proc of this shared JVM has terminated. */
  record JvmExits() implements ProcCommand {}

  /** The proc has lost its permission to run. */
  record Kill() implements ProcCommand {}

  /** Starts an actor without a registered type. */
  record SpawnLocally<M>(
      String name,
      Class<M> messages,
      Function<Ports, Behavior<M>> behavior,
      CompletableFuture<ActorRef<M>> begun)
      implements ProcCommand {}

  record NewClient(ActorRef<Undeliverable> returned, CompletableFuture<ProcClient> created)
      implements ProcCommand {}

  record CloseClient(ActorId client) implements ProcCommand {}

  /** More messages are waiting than the agent has sent in one batch. */
  record RouteMessages() implements ProcCommand {}

  /** Messages have waited for an address for the retry interval. */
  record RetryAddresses() implements ProcCommand {}

  /** A message was returned to an actor that has no listener for returned messages. */
  record MessageReturned(ReturnedMessage message) implements ProcCommand {}
}
