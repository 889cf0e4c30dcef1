package io.rankmesh.internal.link;

import akka.actor.DeadLetterSuppression;
import io.rankmesh.actor.CastPoint;
import io.rankmesh.internal.link.core.Inbox;
import io.rankmesh.topology.Labels;
import java.util.Optional;

/**
 * A message in the mailbox of an actor. The actor handles the message only if {@link #begin} allows
 * it at that moment.
 */
public abstract class Delivery { // a class: instanceof is faster than for an interface

  /** Returns the headers of the message. */
  public Labels headers() {
    return Labels.none();
  }

  /** Returns true if the message may be handled now. Called once. */
  public abstract boolean begin();

  /** Returns the message. Called after {@link #begin}, by the actor that handles the message. */
  public abstract Object message();

  /** Returns how the message was cast, or empty if it was sent to this actor alone. */
  public Optional<CastPoint> cast() {
    return Optional.empty();
  }

  /** Returns a delivery without a message, which runs a task when the actor dequeues it. */
  public static Delivery marker(Runnable onReached) {
    return new Marker(onReached);
  }

  /** Returns true for the result of {@link #marker}. */
  public static boolean isMarker(Object message) {
    return message instanceof Marker;
  }

  private static final class Marker extends Delivery implements DeadLetterSuppression {
    private final Runnable onReached;

    Marker(Runnable onReached) {
      this.onReached = onReached;
    }

    @Override
    public boolean begin() {
      onReached.run();
      return false;
    }

    @Override
    public Object message() {
      throw new IllegalStateException("a marker never begins");
    }
  }

  /** Returns the delivery of a message for one actor that arrived over a link. */
  public static Delivery of(Object message, Labels headers, Inbox inbox) {
    return new Delivery() {
      @Override
      public Labels headers() {
        return headers;
      }

      @Override
      public boolean begin() {
        return inbox.begin(System.nanoTime());
      }

      @Override
      public Object message() {
        return message;
      }

      @Override
      public String toString() {
        return "delivery of " + message;
      }
    };
  }
}
