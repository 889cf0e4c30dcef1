package io.rankmesh.internal.messaging;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.ServiceUnavailable;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.protocol.routing.MessageEnvelope.ReplyAddress;
import io.rankmesh.protocol.routing.Payload;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The messages of one node to one rank of a service. Decides when each is sent, sent again or
 * returned. Times are monotonic, in nanoseconds. Not thread-safe.
 *
 * <p>A message is sent again only if it was certainly not delivered. Three rules keep the order:
 *
 * <ol>
 *   <li>After a refusal, nothing is sent until all attempts in flight have their outcome.
 *   <li>A refused message is returned if a later one may have been delivered.
 *   <li>A member gets one message at a time until it has taken one, so that rule 2 rarely applies.
 * </ol>
 */
final class RankQueue {
  /**
   * The most attempts in flight, and their size at which no further one is sent. So few don't queue
   * in their link, where they could outlast the restart of a member and overtake refused ones.
   */
  static final int WINDOW = 1024;

  static final long WINDOW_BYTES = 4 << 20;

  private static final FailureCause OVERTAKEN =
      new ServiceUnavailable("its member refused it, and a later message has overtaken it");

  private final long timeout;
  private final long lateOutcomes;
  private final NavigableSet<Entry> waiting =
      new TreeSet<>(Comparator.comparingLong(entry -> entry.number));
  private final Map<String, Entry> waitingByAsk = new HashMap<>();
  private final Deque<Attempt> inFlight = new ArrayDeque<>();
  private Optional<Outbox.Location> location = Optional.empty();
  private long locatedAt;
  private long added;
  private long openBytes;
  private int open; // attempts without an outcome
  private boolean hasRefusals; // among the attempts in flight
  private boolean isAccepting;
  private boolean awaitsTick;
  private OptionalLong stalledSince;

  /** A message without a final outcome. */
  static final class Entry {
    final Outgoing message;
    final Outbox.Bodies bodies;
    final Optional<SentRequests> sent;
    private final long postedAt;
    private long number;
    private boolean isWithdrawn;

    Entry(Outgoing message, Outbox.Bodies bodies, Optional<SentRequests> sent, long now) {
      this.message = message;
      this.bodies = bodies;
      this.sent = sent;
      this.postedAt = now;
    }

    Optional<ReplyAddress> replyTo() {
      return message.envelope().headers().replyTo();
    }

    private long bytes() {
      return message.envelope().body().payload().map(Payload::size).orElse(0L);
    }

    private boolean isOf(String ask) {
      return replyTo().filter(to -> to.ask().equals(ask)).isPresent();
    }
  }

  private enum State {
    OPEN,
    /** The message was not delivered, and can be sent again. */
    REFUSED,
    /** The message was not delivered, and has been returned. */
    RETURNED,
    /** The message was delivered, or may have been. */
    TAKEN
  }

  /** One transmission of a message. */
  static final class Attempt {
    final Entry entry;
    final Outbox.Location to;

    /** Whether all later messages wait for the outcome of this attempt. */
    final boolean isProbe;

    private State state = State.OPEN;

    private Attempt(Entry entry, Outbox.Location to, boolean isProbe) {
      this.entry = entry;
      this.to = to;
      this.isProbe = isProbe;
    }
  }

  /**
   * @param timeout how long a message waits for a member that takes none
   * @param lateOutcomes how long the outcomes from a replaced proc may take to arrive
   */
  RankQueue(long timeout, long lateOutcomes, long now) {
    this.timeout = timeout;
    this.lateOutcomes = lateOutcomes;
    this.stalledSince = OptionalLong.of(now);
  }

  void add(Entry entry) {
    entry.number = added++;
    hold(entry);
  }

  private void hold(Entry entry) {
    waiting.add(entry);
    entry.replyTo().ifPresent(to -> waitingByAsk.put(to.ask(), entry));
  }

  private Entry take(Entry entry) {
    waiting.remove(entry);
    entry.replyTo().ifPresent(to -> waitingByAsk.remove(to.ask()));
    return entry;
  }

  /** Sets where the rank runs; empty if it does not. */
  void locate(Optional<Outbox.Location> next, long now) {
    if (!next.map(Outbox.Location::incarnation)
        .equals(location.map(Outbox.Location::incarnation))) {
      locatedAt = now;
      awaitsTick = false;
      stall(now);
    }
    location = next;
  }

  private void stall(long now) {
    isAccepting = false;
    stalledSince = OptionalLong.of(stalledSince.orElse(now));
  }

  /**
   * Returns the next attempt to send now. An unreachable rank gets one message at a time, so that
   * few outcomes are unknown if it has crashed.
   */
  Optional<Attempt> next() {
    if (waiting.isEmpty() || location.isEmpty() || awaitsTick) {
      return Optional.empty();
    }
    boolean isProbe = !isAccepting || !location.get().isReachable();
    if (inFlight.size() >= (isProbe ? 1 : WINDOW) || openBytes >= WINDOW_BYTES) {
      return Optional.empty();
    }
    Attempt attempt = new Attempt(take(waiting.first()), location.get(), isProbe);
    inFlight.add(attempt);
    open++;
    openBytes += attempt.entry.bytes();
    return Optional.of(attempt);
  }

  /** Records that the member has begun to handle a message. */
  void onBegun(Attempt attempt) {
    if (attempt.state == State.OPEN) {
      if (!hasRefusals && isCurrent(attempt)) {
        isAccepting = true;
        stalledSince = OptionalLong.empty();
      }
      attempt.entry.message.begun();
      settle(attempt, State.TAKEN);
    }
  }

  private boolean isCurrent(Attempt attempt) {
    return location.filter(now -> now.incarnation() == attempt.to.incarnation()).isPresent();
  }

  /** Records that an attempt has failed. */
  void onReturned(Attempt attempt, FailureCause why, long now) {
    if (attempt.state != State.OPEN) {
      return;
    }
    if (isTemporary(why)) {
      stall(now);
      awaitsTick = isCurrent(attempt);
    }
    if (isTemporary(why) && !attempt.entry.isWithdrawn) {
      hasRefusals = true;
      settle(attempt, State.REFUSED);
    } else {
      attempt.entry.message.returned(why);
      settle(attempt, why instanceof FailureCause.Unknown ? State.TAKEN : State.RETURNED);
    }
  }

  /** Returns whether a message was certainly not delivered, and a later attempt may succeed. */
  private static boolean isTemporary(FailureCause why) {
    return why instanceof FailureCause.ProcLost
        || why instanceof FailureCause.NoSuchName
        || why instanceof FailureCause.StaleIncarnation
        || why instanceof FailureCause.NodeUnreachable
        || why instanceof FailureCause.NodeRemoved
        || why instanceof FailureCause.TimedOut;
  }

  private void settle(Attempt attempt, State outcome) {
    attempt.state = outcome;
    openBytes -= attempt.entry.bytes();
    if (--open == 0) {
      requeueRefused();
    }
    while (!hasRefusals && !inFlight.isEmpty() && inFlight.element().state != State.OPEN) {
      inFlight.remove();
    }
  }

  private void requeueRefused() {
    while (!inFlight.isEmpty() && inFlight.getLast().state != State.TAKEN) {
      Attempt last = inFlight.removeLast();
      if (last.state == State.REFUSED) {
        hold(last.entry);
      }
    }
    for (Attempt earlier : inFlight) {
      if (earlier.state == State.REFUSED) {
        earlier.entry.message.returned(OVERTAKEN);
      }
    }
    inFlight.clear();
    hasRefusals = false;
  }

  /**
   * Permits the next attempt after a refusal, and returns the messages that have waited too long.
   * Gives up on the outcomes from a replaced proc, whose node may never report them.
   */
  void tick(Supplier<FailureCause> why, long now) {
    awaitsTick = false;
    if (location.isPresent()
        && now - locatedAt >= lateOutcomes
        && !inFlight.isEmpty()
        && !isCurrent(inFlight.element())) {
      List.copyOf(inFlight).forEach(old -> onReturned(old, new FailureCause.Unknown(), now));
    }
    long stalled = now - stalledSince.orElse(now);
    ToLongFunction<Entry> waited = entry -> Math.min(stalled, now - entry.postedAt);
    waiting.stream()
        .takeWhile(entry -> waited.applyAsLong(entry) >= timeout)
        .filter(
            entry ->
                entry.replyTo().stream()
                    .allMatch(ask -> waited.applyAsLong(entry) >= ask.timeout().toNanos()))
        .toList()
        .forEach(entry -> take(entry).message.returned(why.get()));
  }

  /** Returns the request of an ask that has ended. One in flight is only not sent again. */
  void withdraw(String ask, FailureCause why) {
    Entry unsent = waitingByAsk.get(ask);
    if (unsent != null) {
      take(unsent).message.returned(why);
      return;
    }
    for (Attempt attempt : inFlight) {
      if (attempt.entry.isOf(ask)) {
        attempt.entry.isWithdrawn = true;
        if (attempt.state == State.REFUSED) {
          attempt.state = State.RETURNED;
          attempt.entry.message.returned(why);
        }
        return;
      }
    }
  }

  /** Returns all messages that are not in flight. */
  void returnWaiting(FailureCause why) {
    while (!waiting.isEmpty()) {
      take(waiting.first()).message.returned(why);
    }
  }

  /** Returns whether the member has taken no message since it last moved or refused one. */
  boolean isStalled() {
    return stalledSince.isPresent();
  }

  /** Returns whether a message that was posted up to this time still lacks its outcome. */
  boolean holdsAnyFrom(long time) {
    return Stream.concat(
            inFlight.stream().limit(1).map(attempt -> attempt.entry), waiting.stream().limit(1))
        .anyMatch(oldest -> oldest.postedAt - time <= 0);
  }

  boolean isEmpty() {
    return waiting.isEmpty() && inFlight.isEmpty();
  }
}
