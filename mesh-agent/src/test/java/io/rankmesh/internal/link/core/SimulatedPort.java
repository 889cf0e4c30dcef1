package io.rankmesh.internal.link.core;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.CannotDeserialize;
import io.rankmesh.actor.FailureCause.ProcLost;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.Payload;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Random;

/** A port and the actor behind it. */
final class SimulatedPort implements InboundPort {
  private static final long MILLI = 1_000_000;

  private final Machine machine;
  private final Random random;
  private final Ledger ledger;
  private final boolean atOnce;
  private final Deque<Waiting> mailbox = new ArrayDeque<>();
  private boolean handles;
  private boolean closed;
  private boolean refuses;
  private double busyness;

  private record Waiting(int id, DeliveryCounter inbox, long number) {}

  /**
   * An actor that does nothing.
   *
   * @param atOnce its messages are handled when they are handed over
   */
  SimulatedPort(Machine machine, Random random, Ledger ledger, boolean atOnce) {
    this.machine = machine;
    this.random = random;
    this.ledger = ledger;
    this.atOnce = atOnce;
  }

  @Override
  public MessageBody read(Payload payload) {
    return TestLink.body(payload);
  }

  @Override
  public Optional<FailureCause> receive(
      MessageEnvelope envelope, DeliveryCounter inbox, long number) {
    int id = ledger.idOf(envelope);
    if (id % 26 == 5) {
      return Optional.of(new CannotDeserialize("13"));
    }
    if (refuses) {
      return Optional.of(
          new ProcLost(ledger.entry(id).target.port().owner().owner(), "is restarting", true));
    }
    if (atOnce && !closed) {
      begin(new Waiting(id, inbox, number));
    } else {
      mailbox.add(new Waiting(id, inbox, number));
      next();
    }
    return Optional.empty();
  }

  @Override
  public boolean isClosed() {
    return closed;
  }

  @Override
  public Optional<FailureCause> whyClosed() {
    return closed ? Optional.of(TestLink.Box.CLOSED) : Optional.empty();
  }

  /** Sets the share of messages whose handling takes seconds. */
  void beBusy(double share) {
    busyness = share;
  }

  /** Takes no further messages, but handles those in the mailbox. */
  void refuse() {
    refuses = true;
  }

  void close() {
    closed = true;
  }

  boolean isEmpty() {
    return closed || mailbox.isEmpty();
  }

  private void next() {
    if (!handles && !closed && !mailbox.isEmpty()) {
      handles = true;
      long most = random.nextDouble() < busyness ? 4000 * MILLI : 4 * MILLI;
      machine.in((long) (random.nextDouble() * most), Machine.Kind.MAILBOX, this::handle);
    }
  }

  private void handle() {
    handles = false;
    if (!closed) {
      begin(mailbox.remove());
      next();
    }
  }

  private void begin(Waiting waiting) {
    if (waiting.id() % 26 == 18) { // the actor finds out only when it reads the message
      waiting.inbox().reject(waiting.number(), new CannotDeserialize("13"));
    } else if (waiting.inbox().begin(machine.now())) {
      ledger.begun(waiting.id());
    } else {
      ledger.step(() -> "refused " + waiting.id());
      ledger.count("refused", 1);
    }
  }
}
