package io.rankmesh.internal.link;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.internal.link.core.ChannelId;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcId;
import java.util.Optional;

/** A proc of this node, as links see it. Implementations are thread-safe. */
public interface LinkedProc {
  ProcId id();

  Incarnation incarnation();

  /** Returns the port, if this proc has it. The ports of actors are {@link LocalReceiver}s. */
  Optional<InboundPort> find(PortId port);

  /** Returns the port at which an actor receives the messages of a channel. */
  default InboundPort channel(ActorId actor, ChannelId sender) {
    return InboundPort.missing(missing(actor.inbox()));
  }

  /** Returns why the port does not exist: the shortest part of its name that is missing. */
  UndeliverableReason missing(PortId port);

  /** Receives a message that an actor of this proc has sent and that could not be delivered. */
  void returned(ReturnedMessage undeliverable);

  /** A port that also receives messages from senders on the same node. */
  interface LocalReceiver extends InboundPort {
    /**
     * Enqueues a message. Its handling begins later, if at all.
     *
     * @param message the message in the form in which it was sent
     * @return the reason if the message cannot be delivered, for example because the receiver does
     *     not accept messages of its class
     */
    Optional<UndeliverableReason> hand(Object message, Delivery delivery);

    /**
     * Describes an unexpected termination, such as {@code failed: ...}. Set before it is closed.
     */
    Optional<String> failure();

    /** Returns the count of the casts in the mailbox. */
    CastBacklog backlog();
  }
}
