package io.rankmesh.internal.ask;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.internal.link.CastBacklog;
import io.rankmesh.internal.link.Delivery;
import io.rankmesh.internal.link.LinkedProc;
import io.rankmesh.internal.link.LinkedProc.LocalReceiver;
import io.rankmesh.internal.link.Links;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcId;
import java.util.Optional;

/** A proc with one actor on the node of a test kit. The actor forwards its messages to a probe. */
final class ProbeProc<M> implements LinkedProc, LocalReceiver {
  static final long LIFE = 7;

  final TestProbe<M> probe;
  private final ActorId actor;
  private final Class<M> messages;
  private final CastBacklog backlog = new CastBacklog();
  private volatile boolean closed;

  ProbeProc(ActorTestKit kit, ActorId actor, Class<M> messages) {
    this.actor = actor;
    this.messages = messages;
    this.probe = kit.createTestProbe(messages);
    Links.get(kit.system()).add(this);
  }

  /** Ends the actor. */
  void close() {
    closed = true;
  }

  @Override
  public ProcId id() {
    return actor.owner();
  }

  @Override
  public Incarnation incarnation() {
    return new Incarnation(LIFE, 1);
  }

  @Override
  public Arrival read(Payload payload) {
    throw new IllegalStateException("it receives only casts");
  }

  @Override
  public Optional<InboundPort> find(PortId port) {
    return port.equals(actor.inbox()) && !closed ? Optional.of(this) : Optional.empty();
  }

  @Override
  public Optional<UndeliverableReason> hand(Object message, Delivery delivery) {
    if (delivery.begin()) {
      probe.getRef().tell(messages.cast(delivery.message()));
    }
    return Optional.empty();
  }

  @Override
  public Optional<String> failure() {
    return Optional.empty();
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public CastBacklog backlog() {
    return backlog;
  }

  @Override
  public UndeliverableReason missing(PortId port) {
    return new NoSuchName(port.owner());
  }

  @Override
  public void returned(ReturnedMessage undeliverable) {}
}
