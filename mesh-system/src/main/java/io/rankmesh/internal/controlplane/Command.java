package io.rankmesh.internal.controlplane;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.proc.ProcMessage.ProcStopResult;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.protocol.system.SystemMessage.WorldUpdate;
import io.rankmesh.system.SystemActor;
import java.util.Optional;

/** All messages that {@link SystemActor} handles: its protocol, replies to it, and its timers. */
public sealed interface Command extends DeadLetterSuppression {
  /** The reply of a handler that has nothing to send. */
  Runnable NO_REPLY = () -> {};

  /** A message of the control plane's public protocol. */
  record Received(SystemMessage message) implements Command {}

  record MembershipChanged(MembershipEvent event) implements Command {}

  /** A host's reply to {@link Greet}. */
  record HostAnnounced(HostMessage.Announcement announcement) implements Command {}

  record DeadlineExpired(Effect.StartDeadline start) implements Command {}

  /** A host has replied to a request. */
  record HostReplied(Effect.HostRequest request, ProtocolMessage reply) implements Command {}

  /** A host has not replied to a request in time. */
  record HostTimedOut(Effect.HostRequest request) implements Command {}

  /** A proc without a host has replied to its stop. */
  record ProcStopped(ProcStopResult result) implements Command {}

  /** The state of the previous control plane. */
  record Loaded(WorldStore.StoredState state) implements Command {}

  /** The store did not answer; another attempt may succeed. */
  record LoadFailed() implements Command {}

  record Load() implements Command {}

  /** Asks a host to announce itself and its procs. */
  record Greet(MembershipEvent.HostUp host) implements Command {}

  record RestoreTimeout() implements Command {}

  /** A write takes so long that requests must not wait for it. */
  record WriteOverdue() implements Command {}

  /** The result of storing records. */
  record Stored(Optional<Throwable> error) implements Command {}

  /** The subscriber has not renewed its subscription in time. */
  record SubscriptionExpired(ActorRef<WorldUpdate> subscriber) implements Command {}

  /** The result of probing a creator whose subscription has expired. */
  record CreatorProbed(ActorRef<WorldUpdate> creator, Membership.Presence presence)
      implements Command {}

  /** An event may not have reached its subscriber. */
  record EventReturned(ActorRef<WorldUpdate> subscriber, Throwable why) implements Command {}
}
