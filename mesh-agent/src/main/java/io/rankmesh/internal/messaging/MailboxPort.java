package io.rankmesh.internal.messaging;

import akka.actor.typed.ActorRef;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.CannotDeserialize;
import io.rankmesh.internal.link.LinkedProc;
import io.rankmesh.topology.PortId;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A port that puts its messages into the mailbox of an actor. Thread-safe. */
public final class MailboxPort extends Port {
  private final PortId id;
  private final Class<?> messages;
  private final Kind kind;
  private final LinkedProc proc;
  private final OpenRequests.OfPort requests;
  private volatile ActorRef<Object> receiver;
  private volatile boolean isClosed;

  /** A copy of the receiver's mailbox, if the port is inheritable. Akka discards the original. */
  private final Queue<Arrival> unread = new ConcurrentLinkedQueue<>();

  /** How a port treats its receiver. */
  public enum Kind {
    /** The handling of a message counts as begun when the port puts it into the mailbox. */
    PLAIN,
    /** The receiver's {@code ActorGuard} checks whether the handling of a message may begin. */
    GUARDED,
    /** Like {@link #GUARDED}, and another actor can {@linkplain #passTo take over} the mailbox. */
    INHERITABLE
  }

  public MailboxPort(
      Router router,
      LinkedProc proc,
      PortId id,
      Class<?> messages,
      ActorRef<?> receiver,
      Kind kind) {
    super(router);
    this.proc = proc;
    this.id = id;
    this.messages = messages;
    this.receiver = receiver.unsafeUpcast();
    this.kind = kind;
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
    if (kind == Kind.INHERITABLE) {
      keepAndTell(arrival);
    } else if (kind == Kind.GUARDED) {
      receiver.tell(arrival);
    } else if (arrival.begin()) {
      receiver.tell(arrival.message());
    }
    if (isClosed && arrival.request != null) { // a concurrent close() may have missed this request
      requests.failAll(cause(Optional.empty()));
    }
    return Optional.empty();
  }

  private synchronized void keepAndTell(Arrival arrival) {
    arrival.keepIn(unread);
    receiver.tell(arrival);
  }

  /** Replaces a terminated receiver. Its successor gets the rest of its mailbox, in order. */
  public synchronized void passTo(ActorRef<?> successor) {
    receiver = successor.unsafeUpcast();
    unread.forEach(receiver::tell);
  }

  /** Fails the requests that a terminated receiver had begun to handle. The port stays open. */
  public void failBegunRequests(Optional<String> failure) {
    requests.failBegun(cause(failure));
  }

  /** Returns whether any request to this port has been answered. */
  public boolean hasReplied() {
    return requests.hasReplied();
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
    unread.clear();
    requests.failAll(cause(failure));
  }

  private FailureCause cause(Optional<String> failure) {
    Optional<FailureCause> planned = failure.isEmpty() ? proc.refusal(id) : Optional.empty();
    return planned.orElseGet(
        () -> new FailureCause.ActorTerminated(failure.orElse("has terminated")));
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
