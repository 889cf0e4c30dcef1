package io.rankmesh.internal.messaging;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.link.core.DeliveryCounter;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.protocol.routing.MessageEnvelope;
import org.jspecify.annotations.Nullable;

/** An envelope that has reached its port. Its sender learns the outcome from these methods. */
abstract sealed class Arrival {
  final MessageEnvelope envelope;

  /** Null unless the envelope has a reply address. Set before the envelope is queued. */
  @Nullable Request request;

  private Arrival(MessageEnvelope envelope) {
    this.envelope = envelope;
  }

  /** Returns true if the handling may begin now. */
  abstract boolean claim();

  /** Reports that the handling has begun. */
  void confirm() {}

  /** Returns the envelope to its sender, because the receiver can't read it. */
  abstract void reject(FailureCause why);

  /** Returns the envelope to its sender, because the port has closed. */
  void drop(FailureCause why) {}

  /**
   * Converts the present time to the sender's clock. The result may be too late: a pause of the
   * sender's JVM counts until the sender has resumed.
   */
  abstract long senderNanos(long now);

  /** An envelope from another node. Its link notices by itself when the port closes. */
  static final class FromLink extends Arrival {
    private final DeliveryCounter inbox;
    private final long number;

    FromLink(MessageEnvelope envelope, DeliveryCounter inbox, long number) {
      super(envelope);
      this.inbox = inbox;
      this.number = number;
    }

    @Override
    boolean claim() {
      return inbox.begin(System.nanoTime());
    }

    @Override
    void reject(FailureCause why) {
      inbox.reject(number, why);
    }

    @Override
    long senderNanos(long now) {
      return inbox.senderTime(System.nanoTime());
    }
  }

  /** An envelope from this node. */
  static final class FromHere extends Arrival {
    private final Outgoing outgoing;

    FromHere(Outgoing outgoing) {
      super(outgoing.envelope());
      this.outgoing = outgoing;
    }

    @Override
    boolean claim() {
      return true;
    }

    @Override
    void confirm() {
      outgoing.begun();
    }

    @Override
    void reject(FailureCause why) {
      outgoing.returned(why);
    }

    @Override
    void drop(FailureCause why) {
      outgoing.returned(why);
    }

    @Override
    long senderNanos(long now) {
      return now;
    }
  }
}
