package io.rankmesh.internal.cast;

import io.rankmesh.actor.CastPoint;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.NodeRemoved;
import io.rankmesh.actor.UndeliverableReason.Overflow;
import io.rankmesh.internal.cast.SentCast.SentEnvelope;
import io.rankmesh.internal.link.Delivery;
import io.rankmesh.internal.link.LinkedProc.LocalReceiver;
import io.rankmesh.internal.link.core.LinkSettings;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastReturned;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.time.AwakeClock;
import io.rankmesh.topology.ValueOverlay;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * One cast to the members on this node. Tracks which members have begun to handle it and which
 * cannot receive it. Thread-safe.
 */
final class LocalFanout {
  private static final UndeliverableReason TOO_MANY =
      new Overflow(
          "the actor does not keep up with its casts; wait for their outcomes, or use ActorMesh.sink");

  private final Casts casts;
  final CastEnvelope envelope;
  private final List<?> messages;
  private final Members members;
  private final Optional<ReplyCollector> replies;
  final int load;
  private final AtomicIntegerArray settled; // one bit per member
  private final AtomicInteger left;
  private final CastReports reports;
  private final long since = AwakeClock.nanos();
  private final Queue<DeliveryRoute> routes = new ConcurrentLinkedQueue<>();
  private long overSince; // only used by the node's actor for casts; 0 while isOver is false

  /**
   * Creates the fanout of a cast.
   *
   * @param messages the deserialized messages of the envelope
   */
  LocalFanout(Casts casts, CastEnvelope envelope, List<?> messages) {
    this.casts = casts;
    this.envelope = envelope;
    this.messages = messages;
    this.members = casts.members.of(envelope);
    this.load =
        casts
            .links
            .settings()
            .castLoad(envelope.messages().stream().mapToLong(Payload::size).sum());
    this.replies = casts.asks.collect(envelope, members, messages);
    this.settled = new AtomicIntegerArray((members.ranks().length + 31) / 32);
    this.left = new AtomicInteger(members.ranks().length);
    this.reports = new CastReports(casts, envelope, this::advanceIfDone);
  }

  /** Returns the time since the cast arrived, in nanoseconds. */
  long age(long now) {
    return now - since;
  }

  /**
   * Returns the nanoseconds since this method first found the cast {@link #isOver finished}, or 0
   * if it is not over.
   */
  long overFor(long now) {
    if (!isOver()) {
      overSince = 0;
      return 0;
    }
    overSince = overSince == 0 ? now : overSince;
    return now - overSince;
  }

  /** Delivers a cast of this node to its members on this node. */
  void handOutHere(SentEnvelope source) {
    handOut(new LocalRoute(source));
  }

  /** Delivers the cast to all members that have not begun to handle it. */
  void handOut(DeliveryRoute from) {
    routes.add(from);
    casts.open.add(this);
    casts.wake();

    fail(i -> offer(i, from));
  }

  private Optional<UndeliverableReason> offer(int index, DeliveryRoute from) {
    LocalReceiver receiver = members.receivers()[index];
    if (receiver == null) {
      return Optional.of(members.missing(index));
    }
    Optional<UndeliverableReason> refusal = receiver.whyClosed();
    if (refusal.isPresent()) { // an earlier copy may still begin; otherwise the sweep reports it
      return routes.size() > 1 ? Optional.empty() : refusal;
    }
    return hand(receiver, index, from);
  }

  /**
   * A member with too many waiting casts does not receive this one, so that it does not delay the
   * others.
   */
  private Optional<UndeliverableReason> hand(LocalReceiver to, int index, DeliveryRoute from) {
    LinkSettings limits = casts.links.settings();
    if (!to.backlog().add(sizeOf(index), limits)) {
      return Optional.of(TOO_MANY);
    }
    Optional<UndeliverableReason> why =
        to.hand(message(index), new MemberDelivery(index, to, from));
    why.ifPresent(reason -> to.backlog().remove(sizeOf(index), limits));
    return why;
  }

  /** Returns the size of a member's own message. */
  private long sizeOf(int index) {
    return envelope.messages().get(messages.size() == 1 ? 0 : index).size();
  }

  /** Returns true if other actors on this node may be waiting for the casts behind this one. */
  boolean holdsUpOthers() {
    return members.isAnyIdle();
  }

  /** Returns true if a member that is known to lag has not begun to handle the cast. */
  boolean waitsForLaggard() {
    return IntStream.range(0, members.ranks().length)
        .anyMatch(
            i ->
                !isSettled(i)
                    && !members.isGone(i)
                    && members.receivers()[i].backlog().isLagging());
  }

  /** Returns the cast for the members that have not begun to handle it. */
  void giveUp() {
    fail(
        i -> {
          Optional.ofNullable(members.receivers()[i]).ifPresent(to -> to.backlog().markLagging());
          return Optional.of(TOO_MANY);
        });
  }

  /**
   * Reports the members whose actor has terminated with the cast in its mailbox, and repeats
   * reports that were returned, as long as the sender is heard from.
   */
  void sweep(long now) {
    Optional<UndeliverableReason> exit =
        casts.links.isClosing() ? Optional.of(new NodeRemoved(casts.self())) : Optional.empty();
    fail(i -> members.isGone(i) ? Optional.of(members.missing(i)) : exit);
    if (reports.wereReturned() && routes.stream().anyMatch(DeliveryRoute::isOpen)) {
      reports.resend();
    }
    routes.forEach(route -> route.unblock(this, now));
  }

  /** Gives up on the cast's sender, which has stopped waiting for it. */
  void abandonReports() {
    reports.abandon();
  }

  /** Returns true if each member has begun to handle the cast or was reported as failed. */
  boolean isDone() {
    return left.get() == 0;
  }

  /** Returns true if no member can begin to handle the cast, unless its sender retransmits it. */
  boolean isOver() {
    return routes.stream().allMatch(DeliveryRoute::isOver);
  }

  /** Reports the members that have not begun to handle the cast and never will. */
  private void fail(IntFunction<Optional<UndeliverableReason>> reasonOf) {
    SortedMap<Integer, UndeliverableReason> failures = new TreeMap<>();
    int failed = 0;
    for (int i = 0; i < members.ranks().length; i++) {
      if (settled.get(i >> 5) == -1) {
        i |= 31; // skips all 32 members of this word
      } else if (!isSettled(i)) {
        Optional<UndeliverableReason> why = reasonOf.apply(i);
        if (why.isPresent() && settle(i)) {
          failed++;
          if (replies.isPresent()) {
            replies.get().missed(i, why.get());
          } else {
            failures.put(members.ranks()[i], why.get());
          }
        }
      }
    }
    if (!failures.isEmpty()) {
      report(ValueOverlay.of(failures));
    }
    settled(failed);
  }

  /**
   * Notifies the caster of members that cannot receive the cast. Must be called before these
   * members count as settled: if this node exited between the report that the cast has begun and
   * the notification, the caster would never be notified.
   */
  private void report(ValueOverlay<UndeliverableReason> reasons) {
    reports.send(new CastReturned(envelope.id(), reasons));
  }

  /** Returns true if no report is on its way to the caster. */
  boolean isReported() {
    return reports.haveAllArrived();
  }

  private void settled(int count) {
    if (left.addAndGet(-count) == 0) {
      routes.forEach(DeliveryRoute::advance);
    }
  }

  private void advanceIfDone() {
    settled(0);
  }

  private Object message(int index) {
    return messages.get(messages.size() == 1 ? 0 : index);
  }

  private boolean isSettled(int index) {
    return (settled.get(index >> 5) & 1 << index) != 0;
  }

  /** Marks a member as settled. Returns false if it was settled before. */
  private boolean settle(int index) {
    int bit = 1 << index;
    int before = settled.getAndAccumulate(index >> 5, bit, (old, added) -> old | added);
    return (before & bit) == 0;
  }

  /** The cast in the mailbox of one member. */
  private final class MemberDelivery extends Delivery {
    private final int index;
    private final LocalReceiver member;
    private final DeliveryRoute from;

    MemberDelivery(int index, LocalReceiver member, DeliveryRoute from) {
      this.index = index;
      this.member = member;
      this.from = from;
    }

    @Override
    public boolean begin() {
      member.backlog().remove(sizeOf(index), casts.links.settings());
      if (casts.links.isClosing() || !from.isOpen() || !settle(index)) {
        return false;
      }
      settled(1);
      return true;
    }

    @Override
    public Object message() {
      Object message = LocalFanout.this.message(index);
      return replies.isPresent() ? replies.get().request(index, message) : message;
    }

    @Override
    public Optional<CastPoint> cast() {
      return envelope
          .slice()
          .map(slice -> new CastPoint(slice, slice.rankOf(members.ranks()[index])));
    }
  }

  /**
   * The route by which a cast reached this node. The route decides whether handling may begin, and
   * is notified when all members have begun.
   */
  interface DeliveryRoute {
    /** Returns whether the handling of casts from this route may begin now. */
    default boolean isOpen() {
      return true;
    }

    /** Returns true if casts from this route can no longer begin. */
    default boolean isOver() {
      return false;
    }

    /** Gives up casts for slow members, if this cast is the oldest and others wait behind it. */
    default void unblock(LocalFanout cast, long now) {}

    /** Notifies the route that all members have begun to handle one of its casts. */
    void advance();
  }

  /** The route of a cast from this node itself, which always allows handling. */
  private final class LocalRoute implements DeliveryRoute {
    private final SentEnvelope source;
    private final AtomicBoolean isDone = new AtomicBoolean();

    LocalRoute(SentEnvelope source) {
      this.source = source;
    }

    @Override
    public void advance() {
      if (isDone.compareAndSet(false, true)) {
        casts.open.remove(LocalFanout.this);
        source.complete();
      }
    }
  }
}
