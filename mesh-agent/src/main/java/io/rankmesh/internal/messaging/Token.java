package io.rankmesh.internal.messaging;

import akka.actor.DeadLetterSuppression;
import io.rankmesh.protocol.routing.MessageBody;
import java.util.Optional;

/**
 * Stands in an actor's mailbox for one message that waits in its {@link MailboxPort}. The message
 * thereby keeps its order with those that were sent directly to the actor.
 */
public abstract class Token implements DeadLetterSuppression { // a class has a faster instanceof
  /** The actor that pulls a message. */
  public interface Puller {
    /** Deserializes a message, which runs code of the application. */
    Object read(MessageBody body);

    /** Notes that the actor does not get a message, which is returned or sent again instead. */
    void onMissed();
  }

  /**
   * Returns true if the next message is an ask, and the actor has as many ongoing asks as it may.
   *
   * @param wake then runs once when one of them has ended, on any thread
   */
  public boolean mustWait(Runnable wake) {
    return false;
  }

  /**
   * Takes the next message, which counts as delivered from then on. Returns empty if that message
   * must not be handled: it was returned, can't be read, or is an ask that is skipped.
   */
  public abstract Optional<Delivery> pull(Puller actor);
}
