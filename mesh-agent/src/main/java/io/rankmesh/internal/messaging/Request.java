package io.rankmesh.internal.messaging;

import static java.util.Objects.requireNonNullElse;

import akka.Done;
import akka.pattern.StatusReply;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.messaging.shedding.AskKind;
import io.rankmesh.internal.messaging.shedding.LoadShedder.Turn;
import io.rankmesh.internal.protocol.AskCancelled;
import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.internal.protocol.ReturnedMessage;
import io.rankmesh.internal.telemetry.Trace;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import io.rankmesh.topology.Labels;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An ask at one of its receivers, from its arrival to its reply. It is the handler of the actor's
 * reply reference, so the caller gets either the first reply, or the reason why none will come.
 * Keeps no part of the message. Thread-safe.
 */
final class Request implements Consumer<Object>, Outgoing.Listener {
  /** Time after an ask's timeout at which its caller has certainly stopped waiting. */
  static final long LATE = Duration.ofSeconds(1).toNanos();

  private static final FailureCause CANCELLED =
      new FailureCause.MemberUnavailable("has skipped the request, because it was cancelled");
  private static final String TOO_LATE = "no reply within the timeout";

  final AskLog.Entry logged;
  private final OpenRequests port;
  private final Router router;
  private final int rank;
  private final ReplyAddress replyTo;
  private final String name;
  private final long arrivedAt;
  private final SessionHeader session;
  private final AskKind kind;
  private final AtomicBoolean isSettled = new AtomicBoolean();
  private volatile boolean hasBegun;
  private volatile boolean isCancelled;
  private volatile boolean hasThrown;
  private volatile boolean isOrphan;
  private volatile @Nullable FailureCause blamed;
  private volatile OngoingWork.@Nullable Piece work; // null unless a late reply matters
  private Class<?> type = Object.class; // these two are written before hasBegun
  private Trace trace = Trace.NONE;
  private long sessionStartedAt; // these two are written before hasBegun
  private Labels member = Labels.none();
  private @Nullable CallerSession continued; // guarded by this; null until needed
  private int slot = -1;
  private long begunAt; // written before the actor gets the reply reference

  Request(OpenRequests port, MessageEnvelope envelope, long now) {
    this.port = port;
    this.router = port.router;
    this.rank = port.actor.owner().rank().value();
    this.replyTo = envelope.headers().replyTo().orElseThrow();
    this.name = ReplyRefs.nameOf(replyTo.ask(), rank);
    this.arrivedAt = now;
    this.logged = router.askLog().onRequest(envelope, now);
    this.session = SessionHeader.of(envelope.headers().labels(), replyTo.ask());
    long timeout = replyTo.timeout().toNanos();
    this.kind =
        port.shedder.onArrival(
            AskLog.typeOf(envelope.body()), session.priority(), session.phase() > 0, timeout);
  }

  void listen() {
    router.refs().open(name, this);
  }

  /** Notes the class of the message. Throws an IllegalArgumentException if it has no replyTo. */
  void onRead(Object message) {
    if (replyTo.slot().isPresent()) {
      slot = Template.indexOf(message, replyTo.slot().get());
    }
    type = message.getClass();
    logged.onRead(type);
  }

  /** Closes a request that was returned to its sender, or will be sent again. */
  void onUndelivered() {
    kind.onLeft();
    close("not delivered");
  }

  /**
   * Closes a request that is returned for good, so that its rank no longer counts as a straggler.
   */
  void onDropped() {
    logged.onReply(router.nanos());
    onUndelivered();
  }

  void onDelivered(Arrival arrival, long now) {
    kind.onLeft();
    sessionStartedAt = now - (arrival.senderNanos(now) - replyTo.sentAtNanos());
    member = session.affinity().isPresent() ? port.member : Labels.none();
    Trace caller = Trace.of(arrival.envelope.headers().labels());
    trace = caller.hasSpansFor(type) ? startSpan(caller) : caller;
    hasBegun = true;
    port.add(this);
  }

  /** Starts a span that lasts from the arrival of the request to its reply. */
  private Trace startSpan(Trace caller) {
    long waited = router.nanos() - arrivedAt;
    String label = port.actor.name() + " " + type.getSimpleName();
    Trace span = caller.startSpan(label, Trace.Side.MEMBER, WallClock.now().minusNanos(waited));
    span.set("mesh.world", port.actor.world().name());
    span.set("mesh.actor", port.actor.name());
    span.set("mesh.rank", rank);
    span.set("mesh.mailbox_wait_us", waited / 1000);
    return span;
  }

  Trace trace() {
    return hasBegun ? trace : Trace.NONE;
  }

  /**
   * Decides whether the actor handles the delivered request. If not, closes it, and tells a caller
   * that still waits.
   */
  boolean admit(long now) {
    port.closeOverdue(now);
    long used = now - sessionStartedAt;
    long waited = used - session.age();
    long timeout = replyTo.timeout().toNanos();
    if (isCancelled) {
      skip(CANCELLED, used < timeout);
      return false;
    }
    if (!port.shedder.admits(
        new Turn(
            kind,
            session.seed(),
            session.phase(),
            session.age(),
            session.reserve(),
            waited,
            timeout),
        now)) {
      port.onShed(now);
      skip(new FailureCause.Overloaded(Duration.ofNanos(waited)), used < timeout);
      return false;
    }
    begunAt = now;
    port.ongoing.add(this);
    if (port.work.isPresent()) {
      work = port.work.get().begin();
      if (!isOpen()) { // a sweep has closed it, and may have missed the work
        awaitLateReply();
      }
    }
    return true;
  }

  private void skip(FailureCause why, boolean isAwaited) {
    String text = why.toString();
    trace.fail(text);
    trace.end(); // a sweep may have closed the request before it had a span
    if (close(text) && isAwaited) {
      logged.onReply(router.nanos());
      router.replies().send(port.lanes, replyTo, AskFailure.of(rank, why), Labels.none(), this);
    }
  }

  Object withReplyReference(Object message) {
    return slot < 0 ? message : Template.with(message, slot, router.refs().ref(name, this));
  }

  boolean isOpen() {
    return !isSettled.get();
  }

  /** An exception explains a missing reply, and the member that has thrown it is gone. */
  boolean isOwed() {
    return hasBegun && !hasThrown && !isOrphan;
  }

  boolean isAwaited(long now) {
    return !replyTo.isLongRunning() && !isOverdue(now);
  }

  boolean isOverdue(long now) {
    return now - arrivedAt > replyTo.timeout().toNanos() + LATE;
  }

  /**
   * Sends the first reply, and ignores later ones. The request stays open until the link has the
   * reply, so that a planned stop waits for it.
   */
  @Override
  public void accept(Object reply) {
    if (reply instanceof AskCancelled notice) {
      onCancelled();
      if (notice.isOvertaken().orElse(false) && isOpen() && isOwed()) {
        port.unanswered.onOvertaken(type, router.nanos());
      }
    } else if (isSettled.compareAndSet(false, true)) {
      try {
        send(reply);
      } finally {
        forget();
        stopListening();
        endWork(); // only now, because copying the reply may read the prepared value
      }
    } else {
      port.unanswered.onReply(router.nanos());
      endWork();
    }
  }

  private void onCancelled() {
    isCancelled = true;
    CallerSession known;
    synchronized (this) {
      known = continued;
    }
    if (known != null) {
      known.cancelled().complete(Done.getInstance());
    }
  }

  synchronized CallerSession session() {
    if (continued == null) {
      continued = new CallerSession(session, router::nanos, sessionStartedAt, replyTo.timeout());
      if (isCancelled) {
        continued.cancelled().complete(Done.getInstance());
      }
    }
    return continued;
  }

  private void send(Object reply) {
    long now = router.nanos();
    port.shedder.onReplied(kind, begunAt, now);
    port.unanswered.onReply(now);
    if (isOverdue(now)) {
      trace().fail(TOO_LATE);
      return;
    }
    port.onReplied();
    logged.onReply(now);
    try {
      Object value = withoutStatus(reply);
      if (value instanceof AskFailure error) {
        trace().fail(error.message());
      }
      router.replies().send(port.lanes, replyTo, value, member, this);
    } catch (RuntimeException | Error e) { // such as an OutOfMemoryError
      AskFailure invalid = AskFailure.invalid(rank, e);
      trace().fail(invalid.message());
      router.replies().report(replyTo, invalid);
    }
  }

  /**
   * Unwraps an expected StatusReply. Akka's serializer for it refuses values such as a Double, and
   * loses the class of most exceptions.
   */
  private Object withoutStatus(Object reply) {
    if (replyTo.expectsStatus() && reply instanceof StatusReply<?> status) {
      return status.isSuccess()
          ? status.getValue()
          : AskFailure.errorReply(rank, status.getError());
    }
    return reply;
  }

  @Override
  public void onReturned(ReturnedMessage reply) {
    FailureCause lost = new FailureCause.ReplyLost(reply.cause().toString());
    router.replies().report(replyTo, AskFailure.of(rank, lost));
  }

  void onThrown() {
    hasThrown = true;
    freePlace();
    endWork();
  }

  void orphan() {
    isOrphan = true;
  }

  /** Stops counting this request as ongoing, although it may still be open. */
  void freePlace() {
    port.ongoing.remove(this);
  }

  /**
   * Records why the request will fail, and returns the first such cause. A later one may be the
   * exception of another caller's request.
   */
  FailureCause blame(FailureCause cause) {
    FailureCause first = requireNonNullElse(blamed, cause);
    blamed = first;
    return first;
  }

  void failUnlessOrphan(FailureCause cause) {
    if (!isOrphan) {
      fail(blame(cause));
    }
  }

  void fail(FailureCause cause) {
    if (close(cause.toString())) {
      logged.onReply(router.nanos());
      router.replies().report(replyTo, AskFailure.of(rank, cause));
    }
  }

  /** Closes a request whose caller has stopped waiting. */
  void expire() {
    if (isOwed() && port.lateWork.isPresent()) {
      work = port.lateWork.get().begin();
    }
    if (close(TOO_LATE) && isOwed()) {
      port.unanswered.onTimeout(type, arrivedAt);
    }
  }

  /** Closes the request. Returns false if it was already closed or answered. */
  private boolean close(String why) {
    boolean isFirst = isSettled.compareAndSet(false, true);
    if (isFirst) {
      trace().fail(why);
      forget();
      awaitLateReply();
    }
    return isFirst;
  }

  private void forget() {
    port.remove(this);
    trace().end();
  }

  private void stopListening() {
    router.refs().close(name, this);
  }

  private void endWork() {
    OngoingWork.Piece begun = work;
    if (begun != null) {
      begun.end();
    }
  }

  /** Keeps listening for the reply to a closed request if only that shows the end of its work. */
  private void awaitLateReply() {
    OngoingWork.Piece begun = work;
    if (begun == null) {
      stopListening();
      return;
    }
    listen();
    long sinceTimeout = router.nanos() - arrivedAt - replyTo.timeout().toNanos();
    long now = AwakeClock.nanos();
    begun.abandon(now - Math.max(0, sinceTimeout), now, this::stopListening);
  }

  @Override
  public boolean equals(Object other) {
    return this == other;
  }

  /** The first hash of an identity would take longer. */
  @Override
  public int hashCode() {
    return name.hashCode();
  }
}
