package io.rankmesh.internal.proc;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import io.rankmesh.actor.Ports;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.internal.messaging.OrphanedRequests;
import io.rankmesh.internal.protocol.ReturnedMessage;
import io.rankmesh.protocol.proc.MeshAgentMessage.StopActor;
import io.rankmesh.protocol.proc.ProcMessage;
import io.rankmesh.protocol.system.JoinReply;
import io.rankmesh.topology.ActorId;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** All messages that a proc's agent handles. Only {@link Received} can originate in another JVM. */
public sealed interface ProcAgentCommand extends DeadLetterSuppression {

  /** A message of the agent's public protocol. */
  record Received(ProcMessage message) implements ProcAgentCommand {}

  /** The control plane has accepted or refused the proc's request to join. */
  record JoinReplied(JoinReply reply) implements ProcAgentCommand {}

  /** The next check for actors whose owner has timed out is due. */
  record SelfCheck() implements ProcAgentCommand {}

  /** The behaviour of an actor has been created. */
  record ActorBegan(ActorId actor, ActorRef<?> ref) implements ProcAgentCommand {}

  /** The time for an actor to create its behaviour has expired. */
  record StartTimeout(ActorId actor) implements ProcAgentCommand {}

  /** An actor has handled the messages that were ahead of its stop. */
  record MailboxDrained(ActorRef<?> ref) implements ProcAgentCommand {}

  /** The timeout of a request to stop an actor has expired. */
  record StopTimeout(StopRequest request) implements ProcAgentCommand {}

  /**
   * Timer: an actor was interrupted because it did not stop in time for this request, and the abort
   * timeout has now expired too.
   */
  record AbortTimeout(StopRequest request) implements ProcAgentCommand {}

  /** A request to stop an actor; the number distinguishes equal requests. */
  record StopRequest(long number, StopActor stop) {}

  /** Failures must be reported to the control plane, for the first time or again. */
  record ReportDue() implements ProcAgentCommand {}

  /**
   * A control plane has received a report of failures.
   *
   * @param joins how often the proc had joined when it sent the report, which identifies the
   *     control plane
   */
  record ReportAcknowledged(int joins) implements ProcAgentCommand {}

  /** After a planned restart, the time for the owners to spawn their actors has expired. */
  record SpawnsOverdue() implements ProcAgentCommand {}

  /**
   * During the planned stop of a proc, an actor has finished its mailbox. It may still owe replies.
   *
   * @param since when the wait for these replies began; empty at first
   */
  record HandedOver(ActorRef<?> ref, Optional<Instant> since) implements ProcAgentCommand {}

  /**
   * The time for the actors to finish their mailboxes during the planned stop of their proc has
   * expired.
   */
  record HandoverTimeout() implements ProcAgentCommand {}

  /**
   * In a planned stop, the member of a service must leave the rest of its mailbox to its successor.
   */
  record MailboxTimeout() implements ProcAgentCommand {}

  /**
   * Timer: in a planned stop, the member of a service has used up the grace period that it would
   * get if its host were shutting down.
   */
  record MemberStopTimeout(Duration after) implements ProcAgentCommand {}

  /** Timer: the persistent member of a stopping proc must begin no further write. */
  record BacklogTimeout(Duration after) implements ProcAgentCommand {}

  /** The time for all actors of a stopping proc has expired. */
  record ProcStopTimeout(Duration after) implements ProcAgentCommand {}

  /**
   * Timer: the actors of a stopping proc were interrupted, and the abort timeout has now expired.
   */
  record ProcAbortTimeout() implements ProcAgentCommand {}

  /**
   * Timer: a stopping proc whose actors have all stopped checks again whether their last messages
   * have been sent, so that it can exit.
   */
  record CheckStopped() implements ProcAgentCommand {}

  /** Another proc of this shared JVM has terminated. */
  record JvmExits() implements ProcAgentCommand {}

  /** The proc has lost its permission to run. */
  record Kill() implements ProcAgentCommand {}

  /** Starts an actor without a registered type. */
  record SpawnLocally<M>(
      String name,
      Class<M> messages,
      Function<Ports, Behavior<M>> behavior,
      CompletableFuture<ActorRef<M>> begun)
      implements ProcAgentCommand {}

  record NewClient(ActorRef<Undeliverable> returned, CompletableFuture<ProcClient> created)
      implements ProcAgentCommand {}

  record CloseClient(ActorId client) implements ProcAgentCommand {}

  /** Messages have waited for an address for the retry interval. */
  record RetryAddresses() implements ProcAgentCommand {}

  /** A message was returned to an actor that has no listener for returned messages. */
  record MessageReturned(ReturnedMessage message) implements ProcAgentCommand {}

  /** A command that only the proc of a service gets. */
  sealed interface ForService extends ProcAgentCommand {}

  /** The member of a service has been prepared, or the backoff after its termination is over. */
  record StartMember() implements ForService {}

  /**
   * Timer: the member of a service has been running, or trying to restart, for the whole settling
   * time of a few seconds.
   */
  record MemberSettled() implements ForService {}

  /** Timer: the agent checks whether the member of a service hangs, or has recovered. */
  record CheckMember() implements ForService {}

  /** Timer: the member of a service has been failing for so long that it should get a new value. */
  record ReloadDue() implements ForService {}

  /** Timer: the work that a failed member had handed to other threads has probably ended. */
  record OrphansLate(OrphanedRequests requests) implements ForService {}

  /** Timer: the time for the replies of a member that has failed is up. */
  record OrphansOverdue(OrphanedRequests requests) implements ForService {}

  /** It is time to log how many exceptions of a service's member were left out of the log. */
  record SummarizeFailures() implements ForService {}
}
