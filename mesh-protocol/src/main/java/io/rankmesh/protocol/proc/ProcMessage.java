package io.rankmesh.protocol.proc;

import akka.actor.typed.ActorRef;
import io.rankmesh.admin.Inspection.ProcSnapshot;
import io.rankmesh.admin.StackTrace;
import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.protocol.Epoch;
import io.rankmesh.protocol.Epoch.OfEpoch;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.ProcId.Incarnation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** All messages that a ProcAgent handles. */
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
        ProcMessage.ActorSupervisionEvent {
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
   */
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
  record JoinAgain(Epoch epoch) implements ProcMessage, OfEpoch {}

  /** Requests what is running on this proc. Sent by clients; the reply is {@link ProcSnapshot}. */
  record Snapshot(ActorRef<ProcSnapshot> replyTo) implements ProcMessage {}

  /**
   * Asks where a member of an actor mesh receives the data of its collectives. Sent by another
   * member, which repeats it until it has a reply.
   *
   * @param spawnId distinguishes the actor from those of the same name from other spawns
   * @param endpoint the name under which all members communicate
   * @param sender the rank of the member that asks
   */
  record FindMember(
      String actor,
      Optional<String> spawnId,
      String endpoint,
      int sender,
      ActorRef<MemberState> replyTo)
      implements ProcMessage {}

  /** Reply to {@link FindMember}. */
  sealed interface MemberState extends ProtocolMessage {
    /** The proc knows no such actor. */
    record NotSpawned() implements MemberState {}

    /** The actor is running, and has not opened the endpoint yet. */
    record NotOpen() implements MemberState {}

    /**
     * The endpoint is open.
     *
     * @param address where its node accepts direct connections; empty for a sender on that node
     * @param endpoint the id of the endpoint on its node
     */
    record Open(String address, long endpoint) implements MemberState {}

    /**
     * The endpoint will receive nothing more.
     *
     * @param isFailure false if the actor has closed it, or was stopped
     */
    record Gone(String cause, boolean isFailure) implements MemberState {}
  }

  /**
   * Reply to a Stop: the outcome of stopping a proc.
   *
   * @param proc the proc that received the Stop
   * @param stopped actors that stopped in time; at most {@value #MAX_STOPPED}
   * @param unnamed number of further actors that stopped in time
   * @param aborted actors that were still running when the timeout expired, and were interrupted
   * @param running aborted actors that were still running when the proc stopped; they terminate
   *     with its process
   * @param ignored the reason when nothing was stopped because the Stop had an older epoch or was
   *     for another incarnation
   */
  record ProcStopResult(
      ProcId proc,
      Incarnation incarnation,
      List<ActorId> stopped,
      int unnamed,
      List<ActorId> aborted,
      List<ActorId> running,
      Optional<String> ignored)
      implements ProtocolMessage {
    /** Maximum number of stopped actors that are listed, which limits the size of the message. */
    public static final int MAX_STOPPED = 1000;

    /**
     * Creates the result for a proc that is stopping. {@code running} contains the aborted actors
     * that could not be stopped.
     */
    public static ProcStopResult done(
        ProcId proc,
        Incarnation incarnation,
        List<ActorId> stopped,
        List<ActorId> aborted,
        List<ActorId> running) {
      int named = Math.min(stopped.size(), MAX_STOPPED);
      return new ProcStopResult(
          proc,
          incarnation,
          stopped.subList(0, named),
          stopped.size() - named,
          aborted,
          running,
          Optional.empty());
    }

    public static ProcStopResult ignored(ProcId proc, Incarnation incarnation, String why) {
      return new ProcStopResult(
          proc, incarnation, List.of(), 0, List.of(), List.of(), Optional.of(why));
    }
  }

  /**
   * An event that the owner of an actor should know about: the actor failed or stopped, or one of
   * its messages was returned. Sent by the runtime of a proc, or by another proc that the message
   * was returned to. There is no reply. A duplicate is recorded again.
   */
  record ActorSupervisionEvent(ActorId actor, Cause cause, Instant occurredAt)
      implements ProcMessage {
    /**
     * Returns true if the actor has failed. The proc then creates no further resources. A graceful
     * stop is not an error. Nor is a returned message, because the loss of one proc would otherwise
     * affect others.
     */
    public boolean isError() {
      return cause instanceof Cause.Failed;
    }

    /** The kind of event. */
    public sealed interface Cause {
      /**
       * The actor's behaviour threw an exception.
       *
       * @param error the root cause, in one line
       * @param thrown a summary of the exception, with its location in the user's code
       */
      record Failed(String error, StackTrace thrown) implements Cause {
        /** Creates a failure without a location in the code. */
        public Failed(String error) {
          this(error, new StackTrace(error, Optional.empty()));
        }

        @Override
        public String toString() {
          return "failed: " + error;
        }
      }

      /** The actor stopped gracefully. */
      record Stopped(String reason) implements Cause {
        @Override
        public String toString() {
          return "stopped: " + reason;
        }
      }

      /** A message from the actor was returned. */
      record MessageReturned(String destination, String why) implements Cause {
        @Override
        public String toString() {
          return "could not send a message to " + destination + ": " + why;
        }
      }
    }
  }
}
