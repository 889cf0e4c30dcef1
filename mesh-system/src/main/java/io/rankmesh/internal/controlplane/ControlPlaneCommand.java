package io.rankmesh.internal.controlplane;

import akka.actor.DeadLetterSuppression;
import akka.actor.typed.ActorRef;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.internal.protocol.Notification;
import io.rankmesh.protocol.ProtocolMessage;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.proc.ProcStopResult;
import io.rankmesh.protocol.system.SystemMessage;
import io.rankmesh.system.SystemActor;
import java.util.Optional;

/** All messages that {@link SystemActor} handles: its protocol, replies to it, and its timers. */
public sealed interface ControlPlaneCommand extends DeadLetterSuppression {
  /** The reply of a handler that has nothing to send. */
  Runnable NO_REPLY = () -> {};

  /** A message of the control plane's public protocol. */
  record Received(SystemMessage message) implements ControlPlaneCommand {}

  record MembershipChanged(MembershipEvent event) implements ControlPlaneCommand {}

  /** A host's reply to {@link PollHost}. */
  record HostAnnounced(HostMessage.Announcement announcement) implements ControlPlaneCommand {}

  record DeadlineExpired(Effect.StartDeadline start) implements ControlPlaneCommand {}

  /** A host has replied to a request. */
  record HostReplied(Effect.HostRequest request, ProtocolMessage reply)
      implements ControlPlaneCommand {}

  /** A host has not replied to a request in time. */
  record HostTimedOut(Effect.HostRequest request) implements ControlPlaneCommand {}

  /** A proc without a host has replied to its stop. */
  record ProcStopped(ProcStopResult result) implements ControlPlaneCommand {}

  /** The state of the previous control plane. */
  record Loaded(WorldStore.StoredState state) implements ControlPlaneCommand {}

  /** The store did not answer; another attempt may succeed. */
  record LoadFailed() implements ControlPlaneCommand {}

  record Load() implements ControlPlaneCommand {}

  /** Asks a host to announce itself and its procs. */
  record PollHost(MembershipEvent.HostUp host) implements ControlPlaneCommand {}

  record TakeoverTimeout() implements ControlPlaneCommand {}

  /**
   * A write to the store is taking too long, so the control plane stops making requests wait for
   * it.
   */
  record WriteOverdue() implements ControlPlaneCommand {}

  /** The result of storing records. */
  record Stored(Optional<Throwable> error) implements ControlPlaneCommand {}

  /** The subscriber has not renewed its subscription in time. */
  record SubscriptionExpired(ActorRef<Notification> subscriber) implements ControlPlaneCommand {}

  /** The result of probing a creator whose subscription has expired. */
  record CreatorProbed(ActorRef<Notification> creator, Membership.Presence presence)
      implements ControlPlaneCommand {}

  /** An event may not have reached its subscriber. */
  record UpdateReturned(ActorRef<Notification> subscriber, Throwable why)
      implements ControlPlaneCommand {}
}
