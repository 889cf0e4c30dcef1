package io.rankmesh.internal.messaging;

import static java.util.Objects.requireNonNullElse;

import akka.Done;
import akka.actor.typed.ActorRef;
import akka.pattern.StatusReply;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.diagnostics.AskProgress;
import io.rankmesh.internal.link.LinkedProc;
import io.rankmesh.internal.link.core.InboundPort;
import io.rankmesh.internal.link.core.Inbox;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.link.core.Target;
import io.rankmesh.internal.messaging.LoadShedder.Turn;
import io.rankmesh.internal.protocol.AskCancelled;
import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.internal.protocol.ReturnedMessage;
import io.rankmesh.internal.telemetry.Trace;
import io.rankmesh.internal.time.AwakeClock;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.MessageEnvelope.Headers;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.WorldId;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests that the actors of a node have received and not answered. Each has its own reply
 * reference on this node, so the caller is told if its actor terminates without a reply. A reply is
 * serialized on the thread that replies, which may then modify it. Thread-safe.
 */
public final class OpenRequests {
  private static final Logger LOG = LoggerFactory.getLogger(OpenRequests.class);
  private static final long WARNING_INTERVAL = Duration.ofMinutes(1).toNanos();

  /** The port of each node for the replies to its asks. */
  private static final PortId REPLIES = WorldId.SYSTEM.proc(0).actor("replies", 0).inbox();

  /** The lane for failure reports, so that they do not wait behind replies. */
  private static final String FAILURES = "failures";

  /**
   * The largest reply that shares a lane with the other ranks of its actor. A shared lane needs
   * fewer acks, but a large reply would hold up all behind it.
   */
  private static final int MAX_SHARED_BYTES = 4096;

  private static final FailureCause CANCELLED =
      new FailureCause.MemberUnavailable("has skipped the request, because it was cancelled");

  private static final String TOO_LATE = "no reply within the timeout";

  /** Time after an ask's timeout at which its caller has certainly stopped waiting. */
  private static final long LATE = Duration.ofSeconds(1).toNanos();

  /**
   * How long the requests of a terminated actor stay open. Its last reply may still be passing
   * through another actor.
   */
  private static final Duration LAST_REPLY = Duration.ofMillis(100);

  /** How long a port listens for the reply to an ask that has timed out. */
  private static final Duration LATE_REPLY = Duration.ofMinutes(5);

  /** Whether a class is a string, a number or a flat record of those. */
  private static final ClassValue<Boolean> IS_IMMUTABLE =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          Stream<Class<?>> parts =
              type.isRecord()
                  ? Arrays.stream(type.getRecordComponents()).map(RecordComponent::getType)
                  : Stream.of(type);
          return parts.allMatch(part ->
              part == String.class
                  || MethodType.methodType(part).unwrap().returnType().isPrimitive());
        }
      };

  private final Router router;
  private final ReplyRefs refs;
  private final AskLog log = new AskLog();
  private final Set<CompletableFuture<?>> failing = ConcurrentHashMap.newKeySet();

  OpenRequests(Router router, ReplyRefs refs) {
    this.router = router;
    this.refs = refs;
    router.links.open(REPLIES, new ReplyPort());
    router.links.beforeClose(this::whenFailuresAreSent);
  }

  /** Returns which actors of a world have replied to the open and the most recent asks. */
  public List<AskProgress> progress(WorldId world) {
    return log.progress(world, refs.handlers(Request.class).map(request -> request.ask));
  }

  /**
   * Tells the node of a receiver to skip its request of an ask, unless it has begun. The notice
   * takes the lane of the request, so that it does not arrive first.
   *
   * @param isOvertaken whether another replica has answered it
   */
  public void cancel(Receivers receivers, int position, String ask, boolean isOvertaken) {
    AskCancelled notice = new AskCancelled(isOvertaken ? Optional.of(true) : Optional.empty());
    String name = ReplyRefs.nameOf(ask, receivers.ranks()[position]);
    String lane = receivers.inboxes().get(position).lane();
    receivers
        .node(position)
        .ifPresent(node -> router.links.tell(refs.refOn(node, name), notice, lane, lost -> {}));
  }

  private CompletionStage<Done> whenFailuresAreSent() {
    return Futures.attempt(CompletableFuture.allOf(failing.toArray(CompletableFuture<?>[]::new)))
        .thenApply(any -> Done.getInstance());
  }

  /** The open requests of one port. */
  final class OfPort {
    private final Set<Request> open = ConcurrentHashMap.newKeySet();
    private volatile long sweptAt = AwakeClock.nanos();
    private volatile long nextWarningAt = sweptAt;
    private volatile boolean hasReplied;
    private final UnansweredAsks unanswered = new UnansweredAsks(sweptAt);

    /** Limits the listeners for late replies if there is no {@link #work}. Nobody awaits it. */
    private final Optional<OngoingWork> lateWork;

    private final LoadShedder shedder = new LoadShedder();
    private final LinkedProc proc;
    private final Target smallReplies;
    private final Target largeReplies;
    private final OptionalInt maxOngoing;
    private final Optional<OngoingWork> work;

    /** The requests that have begun and are open. Empty unless they are limited. */
    private final Set<Request> ongoing = ConcurrentHashMap.newKeySet();

    private final AtomicReference<@Nullable Runnable> onRoom = new AtomicReference<>();

    /**
     * @param mayHang whether {@link #silence} is needed, for which a late reply counts too
     */
    OfPort(
        LinkedProc proc,
        ActorId actor,
        OptionalInt maxOngoing,
        Optional<OngoingWork> work,
        boolean mayHang) {
      this.work = work;
      this.lateWork =
          mayHang && work.isEmpty() ? Optional.of(new OngoingWork(LATE_REPLY)) : Optional.empty();
      this.proc = proc;
      this.maxOngoing = maxOngoing;
      // Replies have their own lanes, so that they never wait for the actors of the caller's node.
      smallReplies = repliesOf(Target.lane(actor.world(), actor.name()));
      largeReplies = repliesOf(actor.toString());
    }

    private static Target repliesOf(String actors) {
      return new Target(REPLIES, Target.FOR_REPLIES, "replies of " + actors);
    }

    /** Registers a request that has arrived. */
    Request open(MailboxPort.Arrival arrival) {
      long now = AwakeClock.nanos();
      closeOverdue(now);
      Request request = new Request(this, arrival, now);
      open.add(request);
      refs.open(request.name, request);
      return request;
    }

    private void closeOverdue(long now) {
      if (now - sweptAt > LATE) {
        sweptAt = now;
        open.stream().filter(request -> request.isOverdue(now)).forEach(Request::expire);
      }
    }

    private boolean isFull(Runnable wake) {
      if (maxOngoing.isEmpty() || ongoing.size() < maxOngoing.getAsInt()) {
        return false;
      }
      closeOverdue(AwakeClock.nanos());
      onRoom.set(wake);
      return ongoing.size() >= maxOngoing.getAsInt(); // a reply may have missed the action
    }

    private void warnOfSkips(ActorId actor, long now) {
      if (now - nextWarningAt >= 0) {
        nextWarningAt = now + WARNING_INTERVAL;
        LOG.warn(
            "{}: skips asks that it can't answer in time; if this warning returns each minute, send fewer or add capacity",
            proc.nameOf(actor));
      }
    }

    private void onBegun(Request request) {
      if (maxOngoing.isPresent() && ongoing.add(request) && !request.isOpen()) {
        ongoing.remove(request);
      }
    }

    private void remove(Request request) {
      open.remove(request);
      freePlaceOf(request);
    }

    private void freePlaceOf(Request request) {
      if (maxOngoing.isPresent() && ongoing.remove(request)) {
        Optional.ofNullable(onRoom.getAndSet(null)).ifPresent(Runnable::run);
      }
    }

    /**
     * Exempts the requests that have begun from {@link #failAll} and {@link #failBegun}, apart from
     * one in which the actor has thrown.
     */
    OrphanedRequests orphanBegun() {
      List<Request> orphans =
          open.stream().filter(it -> it.hasBegun && !it.hasThrown && !it.isOrphan).toList();
      orphans.forEach(request -> request.isOrphan = true);
      return new OrphanedRequests(orphans, Duration.ofNanos(shedder.longestDuration()));
    }

    boolean hasReplied() {
      return hasReplied;
    }

    Optional<UnansweredAsks.Silence> silence() {
      long now = AwakeClock.nanos();
      closeOverdue(now); // no further request may arrive to do that
      return unanswered.silence(now);
    }

    boolean isAnyAwaited() {
      long now = AwakeClock.nanos();
      return open.stream()
          .anyMatch(it -> it.hasBegun && !it.replyTo.isLongRunning() && !it.isOverdue(now));
    }

    /**
     * Closes all open requests after {@link #LAST_REPLY}, and reports a failure for each whose
     * handling has begun. The port or the link returns the others to their senders.
     */
    void failAll(FailureCause cause) {
      lateWork.ifPresent(OngoingWork::giveUp);
      fail(open, cause);
    }

    /** Like {@link #failAll}, but the requests that are still in the mailbox stay open. */
    void failBegun(FailureCause cause) {
      fail(open.stream().filter(it -> it.hasBegun).toList(), cause);
    }

    @SuppressWarnings("UndefinedEquals") // futures are compared by identity
    private void fail(Collection<Request> requests, FailureCause cause) {
      if (!requests.isEmpty()) {
        requests.forEach(request -> request.blame(cause));
        CompletableFuture<?> failed =
            AwakeClock.after(LAST_REPLY)
                .thenRun(() ->
                    requests.stream()
                        .filter(it -> !it.isOrphan)
                        .forEach(it -> it.fail(it.blame(cause))));
        failing.add(failed);
        Futures.always(failed, () -> failing.remove(failed));
      }
    }
  }

  /**
   * A request to one actor, and the handler of its reply reference. Keeps no part of the message.
   */
  final class Request implements Consumer<Object>, Outgoing.Listener {
    private final OfPort port;
    private final ActorId actor;
    private final int rank;
    private final ReplyAddress replyTo;
    private final Class<?> type;
    private final String name;
    private final long arrivedAt;
    private final AskLog.Ask ask;
    private final AtomicBoolean isSettled = new AtomicBoolean();
    private volatile boolean hasBegun;
    private volatile boolean isCancelled;
    private volatile boolean hasThrown;
    private volatile boolean isOrphan;
    private volatile @Nullable FailureCause blamed;
    private volatile OngoingWork.@Nullable Piece work; // null unless a late reply matters
    private long begunAt; // written before the actor gets the reply reference
    private volatile Trace trace = Trace.NONE;

    private Request(OfPort port, MailboxPort.Arrival arrival, long now) {
      MessageEnvelope envelope = arrival.envelope();
      this.port = port;
      this.actor = envelope.destination().owner();
      this.rank = actor.owner().rank().value();
      this.replyTo = envelope.headers().replyTo().orElseThrow();
      Template.check(arrival.content(), replyTo);
      this.type = arrival.content().getClass();
      this.name = ReplyRefs.nameOf(replyTo.ask(), rank);
      this.arrivedAt = now;
      this.ask = log.onRequest(envelope, type, now);
    }

    /**
     * Records whether the actor handles the request. Closes the request if not, because it has then
     * been returned to its sender or will be retransmitted.
     */
    void onDequeued(boolean begins, Trace caller) {
      hasBegun = begins;
      if (begins) {
        trace = caller.hasSpansFor(type) ? startSpan(caller) : caller;
      } else {
        close("not delivered");
      }
    }

    /** Starts a span that lasts from the arrival of the request to its reply. */
    private Trace startSpan(Trace caller) {
      Duration waited = AwakeClock.since(arrivedAt);
      Trace span =
          caller.startSpan(
              actor.name() + " " + type.getSimpleName(),
              Trace.Side.MEMBER,
              WallClock.now().minus(waited));
      span.set("mesh.world", actor.world().name());
      span.set("mesh.actor", actor.name());
      span.set("mesh.rank", rank);
      span.set("mesh.mailbox_wait_us", waited.toNanos() / 1000);
      return span;
    }

    Trace trace() {
      return trace;
    }

    /** See {@link Delivery#mustWait}. */
    boolean mustWait(Runnable wake) {
      return port.isFull(wake);
    }

    /**
     * Decides whether the actor handles the request. If not, closes it, and tells a caller that
     * still waits.
     *
     * @param senderNanos the current time on the clock of the caller
     */
    boolean admit(long senderNanos) {
      long now = AwakeClock.nanos();
      long waited = senderNanos - replyTo.sentAtNanos();
      long timeout = replyTo.timeout().toNanos();
      if (isCancelled) {
        skip(CANCELLED, waited < timeout);
        return false;
      }
      if (!port.shedder.admits(new Turn(type, replyTo.ask(), arrivedAt, waited, timeout), now)) {
        router.onExpired(actor);
        port.warnOfSkips(actor, now);
        skip(new FailureCause.Overloaded(Duration.ofNanos(waited)), waited < timeout);
        return false;
      }
      begunAt = now;
      port.onBegun(this);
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
        ask.onReply(rank, AwakeClock.nanos());
        AskFailure failure = AskFailure.of(rank, why);
        post(isFromHere() ? MessageBody.of(failure) : router.serialize(failure));
      }
    }

    private boolean isFromHere() {
      return replyTo.node().equals(router.links.self());
    }

    void onThrown() {
      hasThrown = true;
      freePlace();
      endWork();
    }

    private void endWork() {
      OngoingWork.Piece begun = work;
      if (begun != null) {
        begun.end();
      }
    }

    /** Closes a request whose caller has stopped waiting. */
    private void expire() {
      if (isOwed() && port.lateWork.isPresent()) {
        work = port.lateWork.get().begin();
      }
      if (close(TOO_LATE) && isOwed()) {
        port.unanswered.onTimeout(type, arrivedAt);
      }
    }

    /** An exception explains a missing reply, and the member that has thrown it is gone. */
    private boolean isOwed() {
      return hasBegun && !hasThrown && !isOrphan;
    }

    /** Listens for the reply to a closed request, because only that shows the end of its work. */
    private void awaitLateReply() {
      OngoingWork.Piece begun = work;
      if (begun != null) {
        long now = AwakeClock.nanos();
        long sinceTimeout = now - arrivedAt - replyTo.timeout().toNanos();
        LateReply listener = new LateReply(begun, port.unanswered);
        refs.open(name, listener);
        begun.abandon(now - Math.max(0, sinceTimeout), now, listener.closer(refs, name));
      }
    }

    /** Stops counting this request as ongoing, although it may still be open. */
    void freePlace() {
      port.freePlaceOf(this);
    }

    /**
     * Records why the request will fail, and returns the first such cause. A later one may be the
     * exception of another caller's request.
     */
    private FailureCause blame(FailureCause cause) {
      FailureCause first = requireNonNullElse(blamed, cause);
      blamed = first;
      return first;
    }

    boolean isOpen() {
      return !isSettled.get();
    }

    Object withReplyReference(Object message) {
      return replyTo.slot().isEmpty()
          ? message
          : Template.with(message, replyTo.slot().get(), refs.ref(name));
    }

    private boolean isOverdue(long now) {
      return now - arrivedAt > replyTo.timeout().toNanos() + LATE;
    }

    /** Closes the request. Returns false if it was already closed or answered. */
    private boolean close(String why) {
      boolean isFirst = isSettled.compareAndSet(false, true);
      if (isFirst) {
        trace.fail(why);
        awaitLateReply(); // replaces this handler before it is closed, so that no reply is missed
        forget();
      }
      return isFirst;
    }

    private void forget() {
      refs.close(name, this);
      port.remove(this);
      trace.end();
    }

    /**
     * Sends the first reply, and ignores later ones. The request stays open until the link has the
     * reply, so that a planned stop waits for it.
     */
    @Override
    public void accept(Object reply) {
      if (reply instanceof AskCancelled notice) {
        isCancelled = true;
        if (notice.isOvertaken().orElse(false) && !isSettled.get() && isOwed()) {
          port.unanswered.onOvertaken(type, AwakeClock.nanos());
        }
      } else if (isSettled.compareAndSet(false, true)) {
        try {
          send(reply);
        } finally {
          forget();
          endWork(); // only now, because serializing the reply may read the prepared value
        }
      } else {
        port.unanswered.onReply(AwakeClock.nanos());
        endWork();
      }
    }

    private void send(Object reply) {
      long now = AwakeClock.nanos();
      port.shedder.onReplied(type, begunAt, now);
      port.unanswered.onReply(now);
      if (isOverdue(now)) {
        trace.fail(TOO_LATE);
        return;
      }
      if (!port.hasReplied) { // reading is cheaper than writing
        port.hasReplied = true;
      }
      ask.onReply(rank, now);
      Object value;
      MessageBody body;
      try {
        value = withoutStatus(reply);
        body = router.serialize(value);
      } catch (RuntimeException | Error e) { // such as an OutOfMemoryError
        AskFailure invalid = AskFailure.invalid(rank, e);
        trace.fail(invalid.message());
        report(invalid);
        return;
      }
      if (value instanceof AskFailure error) {
        trace.fail(error.message());
      }
      boolean needsNoCopy =
          isFromHere()
              && IS_IMMUTABLE.get(value.getClass())
              && router.codec.hasDecoded(value.getClass());
      post(needsNoCopy ? MessageBody.of(value) : body);
    }

    private void post(MessageBody body) {
      if (isFromHere()) {
        refs.tell(replyTo.ask(), MessageEnvelope.of(actor, REPLIES, body));
        return;
      }
      Headers headers =
          new Headers(
              Labels.none(), Optional.empty(), Optional.empty(), Optional.of(replyTo.ask()));
      Target lane = body.size() <= MAX_SHARED_BYTES ? port.smallReplies : port.largeReplies;
      Outgoing message =
          new Outgoing(new MessageEnvelope(actor, REPLIES, body, headers), lane, this);
      router.send(replyTo.node(), List.of(message));
    }

    /**
     * Unwraps an expected StatusReply. Akka's serializer for it refuses values such as a Double,
     * and loses the class of most exceptions.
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
      report(AskFailure.of(rank, new FailureCause.ReplyLost(reply.cause().toString())));
    }

    void fail(FailureCause cause) {
      if (close(cause.toString())) {
        ask.onReply(rank, AwakeClock.nanos());
        if (hasBegun) {
          report(AskFailure.of(rank, cause));
        }
      }
    }

    /**
     * Reports a failure to the caller over the link. Falls back to plain Artery if the link returns
     * the report, for example because its queue is full.
     */
    private void report(AskFailure failure) {
      ActorRef<AskFailure> caller = refs.refOn(replyTo.node(), replyTo.ask());
      router.links.tell(caller, failure, FAILURES, returned -> caller.tell(failure));
    }
  }

  /** The handler of a request that was closed while its actor was working on it. */
  private record LateReply(OngoingWork.Piece work, UnansweredAsks unanswered)
      implements Consumer<Object> {
    @Override
    public void accept(Object reply) {
      if (!(reply instanceof AskCancelled)) {
        unanswered.onReply(AwakeClock.nanos());
        work.end();
      }
    }

    Runnable closer(ReplyRefs refs, String name) {
      return () -> refs.close(name, this);
    }
  }

  /** Passes replies to the asks of this node, which deserialize them. Drops late replies. */
  private final class ReplyPort implements InboundPort {
    @Override
    public MessageBody read(Payload payload) {
      return router.body(Object.class, payload);
    }

    @Override
    public Optional<FailureCause> receive(MessageEnvelope reply, Inbox inbox) {
      if (inbox.begin(System.nanoTime())) {
        reply.headers().inReplyTo().ifPresent(ask -> refs.tell(ask, reply));
      }
      return Optional.empty();
    }
  }
}
