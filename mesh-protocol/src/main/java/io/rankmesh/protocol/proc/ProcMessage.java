package io.rankmesh.protocol.proc;

import akka.actor.typed.ActorRef;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.admin.ProcSnapshot;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.OfEpoch;
import io.rankmesh.protocol.Timeouts;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.topology.Incarnation;
import java.time.Duration;

/** All messages that a ProcAgent handles. */
public sealed interface ProcMessage extends MeshSerializable
    permits ProcMessage.Stop,
        ProcMessage.HandOver,
        ProcMessage.JoinAgain,
        ProcMessage.Snapshot,
        MeshAgentMessage,
        ResourceMessage,
        MailboxAdminMessage,
        IntrospectMessage,
        ActorSupervisionEvent {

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
   * have handled the earlier ones. The proc's host sends this message once, and kills the proc if
   * it does not exit in time. There is no reply.
   *
   * @param gracePeriod how long the actors may take; the first half is for their mailboxes
   */
  record HandOver(String reason, Duration gracePeriod) implements ProcMessage {
    public HandOver {
      Timeouts.check(gracePeriod);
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
  record JoinAgain(Epoch epoch) implements ProcMessage, OfEpoch {}

  /** Requests what is running on this proc. Sent by clients; the reply is {@link ProcSnapshot}. */
  record Snapshot(ActorRef<ProcSnapshot> replyTo) implements ProcMessage {}
}
