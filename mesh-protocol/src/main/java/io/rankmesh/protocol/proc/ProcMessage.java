package io.rankmesh.protocol.proc;

import akka.actor.typed.ActorRef;
import akka.annotation.InternalApi;
import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.admin.ProcSnapshot;
import io.rankmesh.internal.protocol.EndpointState;
import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.OfEpoch;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.topology.Incarnation;
import java.time.Duration;
import java.util.Optional;

/** All messages that a ProcAgent handles. */
@JsonTypeName("proc-message")
public sealed interface ProcMessage extends ProtocolMessage
    permits ProcMessage.Stop,
        ProcMessage.HandOver,
        ProcMessage.JoinAgain,
        ProcMessage.Snapshot,
        ProcMessage.FindMember,
        MeshAgentMessage,
        ResourceMessage,
        MailboxAdminMessage,
        IntrospectMessage,
        ActorSupervisionEvent {
  /** The actor name under which the agent receives these messages. No other actor can use it. */
  String AGENT_NAME = "proc_agent";

  /**
   * Stops all actors and then the proc. The control plane sends this message once to each proc.
   *
   * <p>The agent replies with {@link ProcStopResult} when all actors have stopped or {@code
   * timeout} has expired. Then the proc exits. A repetition gets its reply together with the first
   * message. A message with an older epoch or for another incarnation has no effect and gets an
   * immediate reply.
   *
   * @param timeout how long the actors may take to stop; then they are aborted
   */
  @JsonTypeName("proc.stop")
  record Stop(
      Epoch epoch,
      Incarnation incarnation,
      Duration timeout,
      String reason,
      ActorRef<ProcStopResult> replyTo)
      implements ProcMessage, OfEpoch {
    public Stop {
      Timeouts.check(timeout);
    }
  }

  /**
   * Stops a proc for a planned change: its actors receive no further messages, and stop when they
   * have handled the earlier ones. The proc's host kills the proc if it does not exit in time, and
   * may repeat the message to shorten the grace period. There is no reply.
   *
   * @param gracePeriod how long the actors may take; they may work through their mailboxes during
   *     the first half
   * @param leaveGracePeriod the longest grace period that a shutdown of the host would allow. It
   *     limits the wait for replies, and the time for a service's member.
   * @hidden
   */
  @InternalApi
  @JsonTypeName("proc.hand-over")
  record HandOver(String reason, Duration gracePeriod, Duration leaveGracePeriod)
      implements ProcMessage {
    public HandOver {
      Timeouts.check(gracePeriod);
      Timeouts.check(leaveGracePeriod);
    }
  }

  /**
   * Notifies a proc that a new control plane has taken over. The proc rejoins and reports its
   * failed actors.
   *
   * <p>The host that started the proc sends this message. It repeats the message until the proc
   * confirms, with {@link HostMessage.ProcReady}, that it has joined with this epoch or a later
   * one. Actors and routes are not affected. A repetition changes nothing.
   */
  @JsonTypeName("proc.join-again")
  record JoinAgain(Epoch epoch) implements ProcMessage, OfEpoch {}

  /** Requests what is running on this proc. Sent by clients; the reply is {@link ProcSnapshot}. */
  @JsonTypeName("proc.snapshot")
  record Snapshot(ActorRef<ProcSnapshot> replyTo) implements ProcMessage {}

  /**
   * Asks where a member of an actor mesh receives the data of its collectives. Sent by another
   * member, which repeats it until it has a reply.
   *
   * @param spawnId distinguishes the actor from those of the same name from other spawns
   * @param endpoint the name under which all members communicate
   * @param sender the rank of the member that asks
   * @hidden
   */
  @InternalApi
  @JsonTypeName("proc.find-member")
  record FindMember(
      String actor,
      Optional<String> spawnId,
      String endpoint,
      int sender,
      ActorRef<EndpointState> replyTo)
      implements ProcMessage {}
}
