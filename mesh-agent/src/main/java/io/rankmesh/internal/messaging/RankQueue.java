package io.rankmesh.internal.messaging;

import static java.util.Objects.requireNonNull;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.FailureCause.MemberUnavailable;
import io.rankmesh.internal.link.core.Outgoing;
import io.rankmesh.internal.messaging.Directory.Location;
import io.rankmesh.internal.messaging.Directory.Location.Restart;
import io.rankmesh.internal.messaging.Directory.Location.Running;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one node to one member that may come back. Decides when each is sent, sent again
 * or returned. Times are monotonic, in nanoseconds. Not thread-safe.
 *
 * <p>A message is sent again only if it was certainly not delivered. Three rules keep the order:
 *
 * <ol>
 *   <li>After a refusal, nothing is sent until all messages in flight have their outcome.
 *   <li>A refused message is returned if a later one may have been delivered.
 *   <li>A member that may not have started gets one message at a time, so that rule 2 rarely
 *       applies.
 * </ol>
 */
final class RankQueue<E extends RankQueue.Entry> {
  /**
   * The maximum number of messages in flight to a member that its own proc restarts. More could
   * queue in the link until after the restart, and then overtake earlier messages that were
   * refused. A member that its owner restarts needs no limit, because the owner's restart request
   * travels behind the messages in the same link.
   */
  static final int WINDOW = 1024;

  static final long WINDOW_BYTES = 4 << 20;

  private static final FailureCause OVERTAKEN =
      new MemberUnavailable("its member refused it, and a later message has overtaken it");

  private final long timeout;
  private final long lateOutcomes;
  private final Executor returns;
  private final NavigableSet<E> waiting =
      new TreeSet<>(Comparator.comparingLong(entry -> entry.number));
  private final Deque<E> inFlight = new ArrayDeque<>();
  private final AtomicLong added = new AtomicLong();
  private Location location = new Location.ComingBack(true);
  private long progressAt; // the latest move of the rank, or failure of an attempt
  private long openBytes;
  private int open; // messages in flight without an outcome
  private boolean hasRefusals; // among the messages in flight
  private boolean awaitsTick;
  private boolean isRefusing; // the member is missing, or has taken no message since a refusal
  private OptionalLong stalledSince;

  /** A message and the state of its latest attempt. */
  static class Entry {
    /**
     * Completes when the message will not be sent again, with the proc to which it was last sent.
     */
    final CompletableFuture<Running> bound = new CompletableFuture<>();

    final long postedAt;
    @Nullable Outgoing message; // null after its outcome, which its ask may long outlive
    @Nullable Running to;
    State state = State.WAITING;
    long number;
    boolean isLastAttempt;
    boolean wasRefused;
    boolean isOutdated;
    @Nullable Runnable onRefused; // null after a withdrawal, because it may refer to the whole ask

    /**
     * The sequence number of the first message that was posted after the call that posted this one
     * had ended. Messages from that number on must not overtake this one.
     */
    volatile long firstSuccessor = Long.MAX_VALUE;

    Entry(Outgoing message, long now) {
      this.message = message;
      this.postedAt = now;
    }

    Outgoing message() {
      return requireNonNull(message);
    }

    Running to() {
      return requireNonNull(to);
    }

    /** Calls an action as soon as the message has had to wait for a missing or refusing member. */
    void watchRefusal(Runnable action) {
      onRefused = action;
      if (wasRefused) {
        action.run();
      }
    }

    void markRefused() {
      if (!wasRefused && onRefused != null) {
        onRefused.run();
      }
      wasRefused = true;
    }
  }

  enum State {
    WAITING,
    /** The message is in flight, and has no outcome. */
    OPEN,
    /** The message was not delivered, and can be sent again. */
    REFUSED,
    /** The message was not delivered, and has been returned. */
    RETURNED,
    /** The message was delivered, or may have been. */
    TAKEN
  }

  /**
   * @param timeout how long a message waits for a member that takes none
   * @param lateOutcomes how long the next outcome from a replaced proc may take to arrive
   * @param returns returns messages to their senders
   */
  RankQueue(long timeout, long lateOutcomes, Executor returns, long now) {
    this.timeout = timeout;
    this.lateOutcomes = lateOutcomes;
    this.returns = returns;
    this.stalledSince = OptionalLong.of(now);
  }

  /** Adds a message. Returns true if it need not wait, so that the caller must send it. */
  boolean add(E entry, boolean maySend) {
    entry.number = added.getAndIncrement();
    if (maySend && waiting.isEmpty() && hasRoom()) {
      open(entry);
      return true;
    }
    hold(entry);
    return false;
  }

  /**
   * Marks the end of the sender's call. Messages that other threads have posted during that call
   * may overtake this one. This method alone is thread-safe.
   */
  void onPosted(E entry) {
    entry.firstSuccessor = added.get();
  }

  private void hold(E entry) {
    entry.state = State.WAITING;
    waiting.add(entry);
    if (isRefusing) {
      entry.markRefused();
    }
  }

  private void setRefusing(boolean refuses) {
    if (refuses && !isRefusing) {
      waiting.forEach(Entry::markRefused);
    }
    isRefusing = refuses;
  }

  private void giveBack(E entry, FailureCause why) {
    Outgoing message = entry.message();
    waiting.remove(entry);
    entry.message = null;
    entry.state = why instanceof FailureCause.Unknown ? State.TAKEN : State.RETURNED;
    returns.execute(() -> message.returned(why));
  }

  void setLocation(Location next, long now) {
    Location last = location;
    location = next;
    if (!(next instanceof Running at) || !isAt(last, at)) {
      progressAt = now;
      awaitsTick = false;
      stall(now);
      setRefusing(!(next instanceof Running));
      if (inFlight.isEmpty() && next instanceof Running to && to.restart() != Restart.BY_PROC) {
        // The owner restarts this member itself, and so knows that it is running.
        stalledSince = OptionalLong.empty();
      }
    }
    if (next instanceof Location.Gone gone) {
      abandon(gone.why());
      inFlight.forEach(entry -> entry.bound.complete(entry.to()));
    }
  }

  /** Returns the messages that are not on their way, and sends none of the others again. */
  void abandon(FailureCause why) {
    Stream.concat(inFlight.stream(), waiting.stream()).toList().forEach(it -> withdraw(it, why));
  }

  /** Removes the messages that wait. The caller must return them to their senders. */
  List<Outgoing> removeWaiting() {
    List<Outgoing> removed = waiting.stream().map(Entry::message).toList();
    waiting.forEach(entry -> entry.state = State.RETURNED);
    waiting.clear();
    return removed;
  }

  private static boolean isAt(Location location, Running proc) {
    return location instanceof Running at && at.incarnation() == proc.incarnation();
  }

  private void stall(long now) {
    stalledSince = OptionalLong.of(stalledSince.orElse(now));
  }

  /** Returns whether the member has taken no message since it last moved or refused one. */
  boolean isStalled() {
    return stalledSince.isPresent();
  }

  /**
   * Returns whether the member gets one message at a time. That includes an unreachable one, so
   * that few outcomes are unknown if it has crashed.
   */
  boolean isProbing() {
    return isStalled() || (location instanceof Running at && !at.isReachable());
  }

  private boolean hasRoom() {
    if (awaitsTick || !(location instanceof Running at)) {
      return false;
    }
    return (isProbing() && at.mayComeBack())
        ? inFlight.isEmpty()
        : at.restart() != Restart.BY_PROC || (inFlight.size() < WINDOW && openBytes < WINDOW_BYTES);
  }

  /** Returns whether a waiting message may be sent now. */
  boolean hasNext() {
    return !waiting.isEmpty() && hasRoom();
  }

  /** Returns the message that {@link #hasNext} has announced. The caller must send it. */
  E next() {
    return open(requireNonNull(waiting.pollFirst()));
  }

  private E open(E entry) {
    entry.to = (Running) location;
    entry.state = State.OPEN;
    inFlight.add(entry);
    open++;
    openBytes += entry.message().size();
    return entry;
  }

  /** Records that the member has begun to handle a message. */
  void onBegun(E entry) {
    if (entry.state == State.OPEN) {
      if (!hasRefusals && isAt(location, entry.to())) {
        stalledSince = OptionalLong.empty();
        setRefusing(false);
      }
      Outgoing message = entry.message();
      entry.message = null;
      entry.state = State.TAKEN;
      message.begun();
      settle(entry, message.size());
    }
  }

  /** Records that an attempt has failed. */
  void onReturned(E entry, FailureCause why, long now) {
    if (entry.state != State.OPEN) {
      return;
    }
    long size = entry.message().size();
    progressAt = now;
    boolean isTemporary = entry.to().mayComeBack() && isTemporary(why, entry.to().restart());
    if (isTemporary) {
      stall(now);
      awaitsTick = isAt(location, entry.to());
      setRefusing(isRefusing || awaitsTick);
    }
    if (isTemporary && !entry.isLastAttempt) {
      hasRefusals = true;
      entry.state = State.REFUSED;
      entry.markRefused();
    } else {
      giveBack(entry, why);
    }
    settle(entry, size);
  }

  /** Returns whether a message was certainly not delivered, and a later attempt may succeed. */
  private static boolean isTemporary(FailureCause why, Restart restart) {
    if (why instanceof FailureCause.NoSuchName missing) {
      // The missing name is that of the actor if it has stopped normally, and that of the proc if
      // the whole proc is stopping.
      boolean hasStopped = missing.name().actor().isPresent();
      return !hasStopped || restart == Restart.BY_PROC;
    }
    return why instanceof FailureCause.ActorTerminated
        || why instanceof FailureCause.ProcLost
        || why instanceof FailureCause.StaleIncarnation
        || why instanceof FailureCause.NodeUnreachable
        || why instanceof FailureCause.NodeRemoved
        || why instanceof FailureCause.TimedOut;
  }

  private void settle(E entry, long size) {
    if (entry.state == State.TAKEN) {
      entry.bound.complete(entry.to());
    }
    openBytes -= size;
    if (--open == 0 && hasRefusals) {
      requeueRefused();
    }
    while (!hasRefusals && !inFlight.isEmpty() && inFlight.element().state != State.OPEN) {
      inFlight.remove();
    }
  }

  private void requeueRefused() {
    long lastTaken =
        inFlight.stream()
            .filter(entry -> entry.state == State.TAKEN)
            .mapToLong(entry -> entry.number)
            .max()
            .orElse(-1);
    for (E entry : inFlight) {
      if (entry.state == State.REFUSED && lastTaken >= entry.firstSuccessor) {
        giveBack(entry, OVERTAKEN);
      } else if (entry.state == State.REFUSED) {
        hold(entry);
      }
    }
    inFlight.clear();
    hasRefusals = false;
  }

  /**
   * Permits the next attempt after a refusal, and returns the messages that have waited too long.
   * Gives up on the outcomes from a replaced proc, whose node may never report them.
   *
   * @param why called once for each message that has waited too long
   */
  void tick(Supplier<FailureCause> why, long now) {
    awaitsTick = false;
    if (location instanceof Running
        && now - progressAt >= lateOutcomes
        && !inFlight.isEmpty()
        && inFlight.element().to().mayComeBack()
        && !isAt(location, inFlight.element().to())) {
      List.copyOf(inFlight).forEach(old -> onReturned(old, new FailureCause.Unknown(), now));
    }
    // Only casts expire here. An ask has a timeout of its own.
    long stalled = now - stalledSince.orElse(now);
    waiting.stream()
        .takeWhile(entry -> Math.min(stalled, now - entry.postedAt) >= timeout)
        .filter(entry -> entry.message().envelope().headers().replyTo().isEmpty())
        .toList()
        .forEach(entry -> giveBack(entry, why.get()));
  }

  /** Cancels all further attempts. Returns true if the message is certainly undelivered. */
  boolean withdraw(E entry, FailureCause why) {
    entry.isLastAttempt = true;
    entry.onRefused = null;
    if (entry.state == State.WAITING || entry.state == State.REFUSED) {
      giveBack(entry, why);
    }
    return entry.state == State.RETURNED;
  }

  /**
   * Returns a message that the member can do without, and the earlier such ones. If the member may
   * have got an earlier message, they stay, because it would otherwise see a gap.
   */
  void dropOutdated(E entry, FailureCause why) {
    entry.isOutdated = true;
    if (inFlight.isEmpty() && isStalled()) {
      waiting.headSet(entry, /* inclusive= */ true).stream()
          .filter(earlier -> earlier.isOutdated)
          .toList()
          .forEach(earlier -> withdraw(earlier, why));
    }
  }

  /** Returns whether any message has yet to be sent, or sent again. */
  boolean isBehind() {
    return !waiting.isEmpty() || (isStalled() && !isEmpty());
  }

  /**
   * Returns whether a message that was posted at or before this time still has no outcome. Returns
   * false if no host is left that could start the member.
   */
  boolean expectsOutcomeFrom(long time) {
    return !location.equals(new Location.ComingBack(false))
        && Stream.concat(inFlight.stream().limit(1), waiting.stream().limit(1))
            .anyMatch(oldest -> oldest.postedAt - time <= 0);
  }

  /** Returns the number of messages without an outcome, whether they are in flight or not. */
  int unsettled() {
    return waiting.size() + open;
  }

  boolean isEmpty() {
    return waiting.isEmpty() && inFlight.isEmpty();
  }
}
