package io.rankmesh.internal.controlplane;

import akka.actor.typed.ActorRef;
import io.rankmesh.admin.WorldEvent;
import io.rankmesh.internal.controlplane.core.Worlds;
import io.rankmesh.internal.controlplane.core.state.Effect;
import io.rankmesh.protocol.host.HostMessage;
import io.rankmesh.protocol.system.SystemMessage;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BiConsumer;

/** All messages that {@link SystemActor} handles: its protocol, replies to it, and its timers. */
sealed interface Command {
  /** The reply of a handler that has nothing to send. */
  Runnable NO_REPLY = () -> {};

  /** A message of the control plane's public protocol. */
  record Received(SystemMessage message) implements Command {}

  record MembershipChanged(MembershipEvent event) implements Command {}

  /** A host's reply to {@link Greet}. */
  record HostAnnounced(HostMessage.Announcement announcement) implements Command {}

  record DeadlineExpired(Effect.StartDeadline start) implements Command {}

  /**
   * The outcome of an effect: a reply or a timeout.
   *
   * @param input passes it to the core, with the current time
   */
  record Outcome(BiConsumer<Worlds, Instant> input) implements Command {}

  /** The state of the previous control plane. */
  record Loaded(WorldStore.StoredState state) implements Command {}

  /** The stored state can't be used. */
  record Unusable(Throwable reason) implements Command {}

  /** Asks a host to announce itself and its procs. */
  record Greet(MembershipEvent.HostUp host) implements Command {}

  record RestoreTimeout() implements Command {}

  /** A write takes so long that requests must not wait for it. */
  record WriteOverdue() implements Command {}

  /** The result of storing records. */
  record Stored(Optional<Throwable> error) implements Command {}

  /** The subscriber has not renewed its subscription in time. */
  record SubscriptionExpired(ActorRef<WorldEvent> subscriber) implements Command {}

  /** The result of probing a creator whose subscription has expired. */
  record CreatorProbed(ActorRef<WorldEvent> creator, Membership.Presence presence)
      implements Command {}

  /** An event may not have reached its subscriber. */
  record EventReturned(ActorRef<WorldEvent> subscriber, Throwable why) implements Command {}
}
