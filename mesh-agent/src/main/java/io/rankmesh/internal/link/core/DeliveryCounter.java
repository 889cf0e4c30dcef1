package io.rankmesh.internal.link.core;

import static java.util.Objects.requireNonNull;

import io.rankmesh.actor.FailureCause;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The receiver's state of a destination in one epoch. An actor must call {@link #begin} before it
 * handles each message. The non-public methods are reserved for the receiver's thread.
 */
public final class DeliveryCounter {
  private static final long SEALED = Long.MIN_VALUE;
  private static final VarHandle BEGUN;

  static {
    try {
      BEGUN = MethodHandles.lookup().findVarHandle(DeliveryCounter.class, "begun", long.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  final Target target;
  final InboundPort port;
  private final int number;
  private final Rejects rejects;
  private final ReceivedEcho echo;
  private final Runnable wake;
  private final Queue<LinkAck.Reject> rejected = new ConcurrentLinkedQueue<>();
  private boolean isFinal; // whether further rejects are too late to count
  private volatile long begun;

  /** The count of begun messages up to which the sender wants a prompt ack. */
  private volatile long awaited;

  private long taken;
  private long reported;
  private long reportedIn = Long.MIN_VALUE;
  private boolean endReported;

  private boolean active;

  DeliveryCounter(
      int number,
      Target target,
      InboundPort port,
      ReceivedEcho echo,
      Rejects rejects,
      Runnable wake) {
    this.rejects = rejects;
    this.target = target;
    this.wake = wake;
    this.number = number;
    this.port = port;
    this.echo = echo;
  }

  /**
   * Begins the handling of the next message, if allowed. Messages of the same sender begin in the
   * order of their arrival.
   *
   * @param now {@link System#nanoTime}
   * @return false if the message must not be handled, because it was returned to its sender or will
   *     be retransmitted
   */
  public boolean begin(long now) {
    if (!mayBegin(now)) {
      echo.revoke();
      return false;
    }
    long seen = begun;
    while (seen >= 0) {
      if (BEGUN.compareAndSet(this, seen, seen + 1)) {
        if (seen < awaited) {
          wake.run();
        }
        return true;
      }
      seen = begun;
    }
    return false;
  }

  /**
   * Returns the next message to its sender, instead of {@linkplain #begin beginning} it. That has
   * no effect if the message is returned or retransmitted anyway.
   */
  public void reject(long message, FailureCause why) {
    rejected.add(new LinkAck.Reject(number, message, why));
  }

  /** Passes on the rejected messages, which then no longer count as taken. */
  private void collectRejects() {
    for (var next = rejected.poll(); next != null && !isFinal; next = rejected.poll()) {
      taken--;
      rejects.add(next);
    }
  }

  /**
   * Converts a time of this node to the sender's clock. The result is too late by about the latency
   * of the network, however long a message has waited on its way. Valid after a successful {@link
   * #begin}.
   */
  public long senderTime(long now) {
    return now - echo.clockOffset();
  }

  /** Returns true if the actor may start handling a message now. */
  boolean mayBegin(long now) {
    return target.isForReplies() || echo.isValid(now);
  }

  /** Records that the sender waits for the message that is delivered next. */
  void awaitNext() {
    awaited = taken + 1;
  }

  void taken() {
    taken++;
  }

  /**
   * Makes {@link #begin} return false from now on, so that the actor skips the remaining messages.
   */
  void seal() {
    BEGUN.getAndBitwiseOr(this, SEALED);
    collectRejects();
    isFinal = true;
  }

  /**
   * Marks this inbox as having messages to handle or to report. Returns true if it was inactive.
   */
  boolean activate() {
    boolean first = !active;
    active = true;
    return first;
  }

  /**
   * Returns whether there is progress that the sender may not have received.
   *
   * @param confirmed number of the last ack that the sender has received
   */
  boolean mustReport(long confirmed) {
    return hasNewProgress() || (reportedIn != Long.MIN_VALUE && reportedIn > confirmed);
  }

  /** Returns whether there is progress that was never reported. */
  boolean hasNewProgress() {
    return count() != reported || (!endReported && isOver());
  }

  LinkAck.Progress report(long ackNumber) {
    boolean over = isOver();
    if (over) {
      seal();
    }
    if (hasNewProgress()) {
      reported = count();
      endReported = over;

      reportedIn = ackNumber;
    }
    collectRejects(); // after the count, which the sender would otherwise take to include them
    return over
        ? new LinkAck.Progress(number, reported, taken - reported, port.whyClosed())
        : new LinkAck.Progress(number, reported, 0, Optional.empty());
  }

  /**
   * Marks this inbox as inactive and returns true if no message is left to handle or to report.
   * Acks then skip the inbox until more messages arrive.
   */
  boolean deactivate(long confirmed) {
    boolean idle = (count() == taken || endReported) && !mustReport(confirmed);
    active &= !idle;
    return idle;
  }

  /** Returns whether messages are waiting although their receiver has terminated. */
  private boolean isOver() {
    return endReported || (port.isClosed() && count() < taken);
  }

  private long count() {
    return begun & ~SEALED;
  }

  /** The destinations of an epoch by number, as the receiver sees them. */
  static final class DeliveryCounters {
    private final ReceivedEcho echo;
    private final Runnable wake;
    private final Rejects rejects;
    private final List<DeliveryCounter> active = new ArrayList<>();
    private final Map<Integer, DeliveryCounter> places = new HashMap<>();
    private long confirmed = Long.MIN_VALUE;

    /**
     * Creates an empty table.
     *
     * @param wake called on any thread when an actor starts to handle a message that the sender
     *     waits for
     */
    DeliveryCounters(ReceivedEcho echo, Rejects rejects, Runnable wake) {
      this.rejects = rejects;
      this.wake = wake;
      this.echo = echo;
    }

    /** Assigns a number to a port. */
    void put(int number, Target target, InboundPort port) {
      places.put(
          Destinations.place(number),
          new DeliveryCounter(number, target, port, echo, rejects, wake));
    }

    DeliveryCounter of(int number) {
      return requireNonNull(places.get(Destinations.place(number)));
    }

    /**
     * Replaces an inbox whose port has closed, because a new actor has its name. The new inbox
     * continues the count, so its progress must be reported after that of the old one.
     */
    DeliveryCounter replace(DeliveryCounter closed, InboundPort port) {
      closed.seal();
      put(closed.number, closed.target, port);
      DeliveryCounter next = of(closed.number);
      next.taken = closed.taken;
      next.begun = closed.taken;
      next.reported = closed.taken;
      return next;
    }

    /** Counts a message that was passed to the inbox's port, and marks the inbox as active. */
    void taken(DeliveryCounter inbox) {
      inbox.taken();
      if (inbox.activate()) {
        active.add(inbox);
      }
    }

    /** Records that the sender has received all acks up to the given number. */
    void confirmed(long ackNumber) {
      confirmed = Math.max(confirmed, ackNumber);
    }

    /**
     * Returns the number of messages that have reached their ports and still wait to be handled.
     */
    long waiting() {
      return active.stream().mapToLong(inbox -> inbox.taken - inbox.count()).sum();
    }

    /** Returns true while messages are waiting or progress must be reported. */
    boolean isBusy() {
      return !active.isEmpty();
    }

    /**
     * Returns whether an inbox has progress that no ack has reported yet.
     *
     * @param onlyAwaited whether to consider only inboxes with a message that the sender waits for
     */
    boolean hasNewProgress(boolean onlyAwaited) {
      for (DeliveryCounter inbox : active) {
        if ((!onlyAwaited || inbox.reported < inbox.awaited) && inbox.hasNewProgress()) {
          return true;
        }
      }
      return false;
    }

    void collectRejects() {
      active.forEach(DeliveryCounter::collectRejects);
    }

    /**
     * Returns all progress that the sender may not have received. Call it before Rejects.report.
     */
    List<LinkAck.Progress> report(long ackNumber) {
      active.removeIf(inbox -> inbox.deactivate(confirmed));
      List<LinkAck.Progress> progress = new ArrayList<>();
      for (DeliveryCounter inbox : active) {
        if (inbox.mustReport(confirmed)) {
          progress.add(inbox.report(ackNumber));
        }
      }
      return progress;
    }

    /** Revokes the echo, so that actors handle no further messages of this epoch. */
    void seal() {
      echo.revoke();
      active.forEach(DeliveryCounter::seal);
    }
  }
}
