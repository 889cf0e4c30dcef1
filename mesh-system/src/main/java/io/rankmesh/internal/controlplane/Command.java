package io.rankmesh.internal.controlplane;

import akka.actor.typed.ActorRef;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.protocol.host.FindPortReply;
import io.rankmesh.protocol.host.HostNode;
import io.rankmesh.protocol.host.HostStopResult;
import io.rankmesh.protocol.host.SpawnProcReply;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.topology.WorldId;
import java.util.Optional;

/** All messages that {@link SystemActor} handles: its protocol, replies to it, and its timers. */
sealed interface Command {
  /** A message of the control plane's public protocol. */
  record Received(SystemMessage message) implements Command {}

  record MembershipChanged(MembershipEvent event) implements Command {}

  /** A host's reply to {@link Greet}. */
  record HostAnnounced(HostNode host) implements Command {}

  record ProcStopped(ProcStopResult result) implements Command {}

  record DeadlineExpired(Effect.Deadline deadline) implements Command {}

  /** The state of the previous control plane. */
  record Loaded(WorldStore.StoredState state) implements Command {}

  /** The stored state can't be used. */
  record Unusable(Throwable reason) implements Command {}

  /** Asks a new host to announce itself. */
  record Greet(MembershipEvent.HostUp host) implements Command {}

  record RestoreTimeout() implements Command {}

  /** The result of storing records. */
  record Stored(Optional<Throwable> error) implements Command {}

  /** The reply is empty if the host did not reply in time. */
  record SpawnReplied(Effect.SpawnProcs spawn, Optional<SpawnProcReply> reply) implements Command {}

  /** The reply is empty if the host did not reply in time. */
  record PortReplied(Effect.FindPort find, Optional<FindPortReply> reply) implements Command {}

  /** The world is empty if the host itself was asked to stop. */
  record HostStopped(Optional<WorldId> world, HostStopResult result) implements Command {}

  record StopTimedOut(Effect stop) implements Command {}

  /** The host did not reply to a request to terminate procs. */
  record TerminateTimedOut(Effect.TerminateProcs end) implements Command {}

  /** The host is terminating the procs, and will report each exit. */
  record TerminateAcknowledged() implements Command {}

  /** The subscriber has not renewed its subscription in time. */
  record SubscriptionExpired(ActorRef<WorldEvent> subscriber) implements Command {}

  /** The result of probing a creator whose subscription has expired. */
  record CreatorProbed(ActorRef<WorldEvent> creator, Membership.Presence presence)
      implements Command {}

  /** An event may not have reached its subscriber. */
  record EventReturned(ActorRef<WorldEvent> subscriber, Throwable why) implements Command {}
}
