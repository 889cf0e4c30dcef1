package io.rankmesh.internal.cast;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.internal.link.CastBacklog;
import io.rankmesh.internal.link.Delivery;
import io.rankmesh.internal.link.LinkedProc;
import io.rankmesh.internal.link.LinkedProc.LocalReceiver;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.topology.Incarnation;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.ProcId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A proc with one actor, which handles messages when the test requests it. */
final class TestRank implements LinkedProc, LocalReceiver {
  final List<Object> handled = new ArrayList<>();
  final List<Delivery> begun = new ArrayList<>();
  private final Queue<Delivery> mailbox = new ConcurrentLinkedQueue<>();
  private final CastBacklog backlog = new CastBacklog();
  private final ProcId id;
  private final PortId inbox;
  private final long start;
  private volatile boolean ended;
  volatile Optional<UndeliverableReason> refusal = Optional.empty();
  volatile Optional<UndeliverableReason> missing = Optional.empty();

  TestRank(ProcId id, String actor) {
    this(id, actor, 1);
  }

  TestRank(ProcId id, String actor, long start) {
    this.start = start;
    this.id = id;
    this.inbox = id.actor(actor, 0).inbox();
  }

  /** Handles the next message, if any, unless its delivery forbids it. */
  void handleNext() {
    Delivery next = mailbox.poll();
    if (next != null && next.begin()) {
      begun.add(next);
      handled.add(next.message());
    }
  }

  void handleAll() {
    while (!mailbox.isEmpty()) {
      handleNext();
    }
  }

  /** Ends the actor with all messages in its mailbox. */
  void end() {
    ended = true;
    mailbox.clear();
  }

  int waiting() {
    return mailbox.size();
  }

  @Override
  public ProcId id() {
    return id;
  }

  @Override
  public Incarnation incarnation() {
    return new Incarnation(start, 7);
  }

  @Override
  public Optional<InboundPort> find(PortId port) {
    return port.equals(inbox) && !ended ? Optional.of(this) : Optional.empty();
  }

  @Override
  public UndeliverableReason missing(PortId port) {
    return missing.orElseGet(() -> new NoSuchName(port.owner()));
  }

  @Override
  public void returned(ReturnedMessage undeliverable) {
    throw new IllegalStateException("it sends nothing: " + undeliverable);
  }

  @Override
  public Arrival read(Payload payload) {
    throw new IllegalStateException("it receives only casts");
  }

  @Override
  public Optional<UndeliverableReason> hand(Object message, Delivery delivery) {
    if (ended) {
      return Optional.of(missing(inbox));
    }
    mailbox.add(delivery);
    return Optional.empty();
  }

  @Override
  public Optional<String> failure() {
    return Optional.empty();
  }

  @Override
  public boolean isClosed() {
    return ended;
  }

  @Override
  public Optional<UndeliverableReason> whyClosed() {
    return refusal;
  }

  @Override
  public CastBacklog backlog() {
    return backlog;
  }
}
