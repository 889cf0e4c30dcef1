package io.rankmesh.internal.cast;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.rankmesh.admin.AskProgress;
import io.rankmesh.protocol.cast.BranchMessage;
import io.rankmesh.protocol.cast.CastId;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** The casts and asks on this node that are not complete. Thread-safe. */
final class OpenCasts {
  /**
   * Age at which a cast is first checked for members that have terminated. This delay saves work,
   * because members rarely terminate.
   */
  private static final long SWEEP_AFTER = Duration.ofMillis(100).toNanos();

  private static final Duration TICK = Duration.ofMillis(50);

  /**
   * Exceeds the number of casts that can be in transit to a node and arrive again by another route.
   */
  private static final int DONE_KEPT = 131_072;

  /** Number of asks whose reply times are kept. */
  private static final int TIMES_KEPT = 64;

  private final long forgetAfter;
  private final Map<CastId, LocalFanout> fanouts = new ConcurrentHashMap<>();
  private final Map<CastId, ReplyCollector> replies = new ConcurrentHashMap<>();
  private final AtomicBoolean isChecking = new AtomicBoolean();
  private final Set<CastId> done = new LinkedHashSet<>(); // guarded by itself
  private final Deque<ReplyTimes> latest = new ArrayDeque<>(); // guarded by itself

  /** A cast is open, so that periodic checks are necessary. */
  record Wake() {}

  /** All replies to an ask have arrived. */
  record Flush(ReplyCollector replies) {}

  private record Tick() {}

  OpenCasts(long forgetAfter) {
    this.forgetAfter = forgetAfter;
  }

  /**
   * Returns the behaviour of the node's actor for casts. The actor checks the open casts every few
   * milliseconds while there are any, and exchanges replies with other nodes of the cast tree. It
   * accepts {@link Wake}, {@link Flush} and {@link BranchMessage}.
   */
  Behavior<Object> behavior() {
    Behavior<Object> behavior =
        Behaviors.withTimers(
            timers -> {
              startTicks(timers);
              return Behaviors.receive(Object.class)
                  .onMessage(Wake.class, wake -> startTicks(timers))
                  .onMessage(
                      Flush.class,
                      flush -> {
                        flush.replies().flush();
                        return Behaviors.same();
                      })
                  .onMessage(Tick.class, tick -> onTick(timers))
                  .onMessage(BranchMessage.class, this::onBranchMessage)
                  .onSignal(PostStop.class, stopped -> onStopped())
                  .build();
            });
    return Behaviors.supervise(behavior).onFailure(SupervisorStrategy.restart());
  }

  private static Behavior<Object> startTicks(TimerScheduler<Object> timers) {
    if (!timers.isTimerActive(Tick.class)) {
      timers.startTimerWithFixedDelay(Tick.class, new Tick(), TICK);
    }
    return Behaviors.same();
  }

  /** Stops the checks if nothing is open. Code that adds a cast or ask restarts them. */
  private Behavior<Object> onTick(TimerScheduler<Object> timers) {
    tick();
    if (isEmpty()) {
      isChecking.set(false);
      if (isEmpty() || !startChecks()) { // otherwise, a cast was added in the meantime
        timers.cancel(Tick.class);
      }
    }
    return Behaviors.same();
  }

  /** Reports the members that have terminated since the last check. */
  private Behavior<Object> onStopped() {
    fanouts.values().stream().filter(fanout -> !fanout.isOver()).forEach(LocalFanout::sweep);
    return Behaviors.same();
  }

  void add(LocalFanout fanout) {
    fanouts.put(fanout.envelope.id(), fanout);
  }

  void add(ReplyCollector added) {
    replies.put(added.envelope.id(), added);
  }

  /** Returns the cast with this id if some members have not begun to handle it, otherwise null. */
  LocalFanout find(CastId id) {
    return fanouts.get(id);
  }

  /**
   * Removes a cast that all members have begun to handle, after its link was notified. Also removes
   * an expired cast.
   */
  void remove(LocalFanout fanout) {
    if (fanout.envelope.relay().isPresent() && fanout.isDone()) {
      synchronized (done) {
        if (done.add(fanout.envelope.id()) && done.size() > DONE_KEPT) {
          Iterator<CastId> oldest = done.iterator();
          oldest.next();
          oldest.remove();
        }
      }
    }
    fanouts.remove(fanout.envelope.id(), fanout);
  }

  /** Returns whether all members have begun to handle a forwarded cast. */
  boolean wasDone(CastId id) {
    synchronized (done) {
      return done.contains(id);
    }
  }

  void remove(ReplyCollector removed) {
    replies.remove(removed.envelope.id(), removed);
  }

  /** Returns true if no periodic checks are running, so that the caller must start them. */
  boolean startChecks() {
    return !isChecking.get() && isChecking.compareAndSet(false, true);
  }

  boolean isEmpty() {
    return fanouts.isEmpty() && replies.isEmpty();
  }

  /**
   * Checks all open casts and asks.
   *
   * <p>A cast whose epoch has ended may be retransmitted, even after a long time in a mailbox.
   * Until then, this node must remember which members have begun to handle it. Members that have
   * terminated are reported when the cast arrives again.
   */
  void tick() {
    long now = System.nanoTime();
    for (LocalFanout fanout : fanouts.values()) {
      if (fanout.overFor(now) > forgetAfter) {
        remove(fanout);
        fanout.abandonReports();
      } else if (!fanout.isOver() && fanout.age(now) > SWEEP_AFTER) {
        fanout.sweep();
      }
    }
    replies.values().forEach(ReplyCollector::tick);
  }

  /**
   * Handles a message from another node in the cast tree. Messages about closed asks are ignored.
   */
  private Behavior<Object> onBranchMessage(BranchMessage message) {
    if (message instanceof BranchMessage.Replied replied) {
      replies(replied.cast()).ifPresent(collector -> collector.onReplied(replied));
    } else if (message instanceof BranchMessage.Confirmed confirmed) {
      replies(confirmed.cast()).ifPresent(collector -> collector.onConfirmed(confirmed.number()));
    }
    return Behaviors.same();
  }

  /** Keeps the reply times of an ask that has completed or was abandoned. */
  void keep(ReplyTimes times) {
    synchronized (latest) {
      latest.addLast(times);
      if (latest.size() > TIMES_KEPT) {
        latest.removeFirst();
      }
    }
  }

  /** Returns the open asks to a world on this node, and the most recent closed ones. */
  List<AskProgress> asks(WorldId world) {
    List<ReplyTimes> closed;
    synchronized (latest) {
      closed = List.copyOf(latest);
    }
    long now = System.nanoTime();
    return Stream.concat(
            closed.stream()
                .filter(times -> times.world().equals(world))
                .map(times -> times.progress(false, now)),
            replies.values().stream()
                .filter(open -> open.envelope.world().equals(world))
                .flatMap(open -> open.progress().stream())
                .map(times -> times.progress(true, now)))
        .toList();
  }

  /** Returns the replies to an ask that is open on this node. */
  Optional<ReplyCollector> replies(CastId id) {
    return Optional.ofNullable(replies.get(id));
  }
}
