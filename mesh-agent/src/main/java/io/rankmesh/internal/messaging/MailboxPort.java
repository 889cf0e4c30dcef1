package io.rankmesh.internal.messaging;

import akka.actor.typed.ActorRef;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.CannotDeserialize;
import io.rankmesh.internal.link.LinkedProc;
import io.rankmesh.topology.PortId;
import java.util.Optional;

/** A port that puts its messages into the mailbox of an actor. Thread-safe. */
public final class MailboxPort extends Port {
  private final PortId id;
  private final Class<?> messages;
  private final ActorRef<Object> receiver;
  private final boolean isGuarded;
  private final LinkedProc proc;
  private final OpenRequests.OfPort requests;
  private volatile boolean isClosed;

  /**
   * Creates a port.
   *
   * @param isGuarded whether an {@code ActorGuard} intercepts the messages of the receiver. The
   *     guard then checks whether the handling of a message may begin. Otherwise the handling
   *     begins when the port delivers the message.
   */
  public MailboxPort(
      Router router,
      LinkedProc proc,
      PortId id,
      Class<?> messages,
      ActorRef<?> receiver,
      boolean isGuarded) {
    super(router);
    this.proc = proc;
    this.id = id;
    this.messages = messages;
    this.receiver = receiver.unsafeUpcast();
    this.isGuarded = isGuarded;
    this.requests = router.requests().new OfPort();
  }

  @Override
  protected Optional<FailureCause> accept(Arrival arrival) {
    Class<?> type = arrival.content().getClass();
    if (!messages.isAssignableFrom(type)) {
      return Optional.of(
          new CannotDeserialize("expected a " + messages.getName() + ", got a " + type.getName()));
    }
    if (arrival.envelope().headers().replyTo().isPresent()) {
      arrival.request = requests.open(arrival);
    }
    if (isGuarded) {
      receiver.tell(arrival);
    } else if (arrival.begin()) {
      receiver.tell(arrival.message());
    }
    if (isClosed && arrival.request != null) { // a concurrent close() may have missed this request
      failRequests(Optional.empty());
    }
    return Optional.empty();
  }

  /**
   * Returns true if the actor has begun to handle a request and has not replied. Long-running and
   * timed-out requests do not count.
   */
  public boolean owesReply() {
    return requests.isAnyAwaited();
  }

  /**
   * Closes the port. Unhandled messages are returned to their senders, and requests that the actor
   * has begun to handle fail.
   *
   * @param failure describes an unexpected termination, such as {@code failed: ...}
   */
  public void close(Optional<String> failure) {
    isClosed = true;
    returnWaiting();
    failRequests(failure);
  }

  private void failRequests(Optional<String> failure) {
    Optional<FailureCause> planned = failure.isEmpty() ? proc.refusal(id) : Optional.empty();
    requests.failAll(
        planned.orElseGet(
            () -> new FailureCause.ActorTerminated(failure.orElse("has terminated"))));
  }

  @Override
  public boolean isClosed() {
    return isClosed;
  }

  @Override
  public Optional<FailureCause> whyClosed() {
    return isClosed ? Optional.of(proc.missing(id)) : proc.refusal(id);
  }
}
