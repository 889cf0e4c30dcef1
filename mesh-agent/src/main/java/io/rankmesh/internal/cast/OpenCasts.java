package io.rankmesh.internal.cast;

import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import io.rankmesh.protocol.cast.CastId;
import io.rankmesh.protocol.time.AwakeClock;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/** The casts on this node that are not complete. Thread-safe. */
final class OpenCasts {
  /**
   * Age at which a cast is first checked for members that have terminated. This delay saves work,
   * because members rarely terminate.
   */
  private static final long SWEEP_AFTER = Duration.ofMillis(100).toNanos();

  private static final Duration TICK = Duration.ofMillis(50);

  /** Exceeds the number of casts that can be in transit to a node. */
  private static final int EXPIRED_KEPT = 131_072;

  private final OpenAsks asks;
  private final long forgetAfter;
  private final Map<CastId, LocalFanout> fanouts = new ConcurrentHashMap<>();
  private final AtomicBoolean isChecking = new AtomicBoolean();
  private final Set<CastId> expired = new LinkedHashSet<>(); // guarded by itself

  /** A cast is open, so that periodic checks are necessary. */
  record Wake() {}

  private record Tick() {}

  OpenCasts(OpenAsks asks, long forgetAfter) {
    this.asks = asks;
    this.forgetAfter = forgetAfter;
  }

  /**
   * Returns the behaviour of the node's actor for casts. After a {@link Wake}, it checks the open
   * casts and asks every few milliseconds while there are any.
   */
  Behavior<Object> behavior() {
    Behavior<Object> behavior =
        Behaviors.withTimers(
            timers -> {
              startTicks(timers);
              return Behaviors.receive(Object.class)
                  .onMessage(Wake.class, wake -> startTicks(timers))
                  .onMessage(Tick.class, tick -> onTick(timers))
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
    fanouts.values().stream()
        .filter(fanout -> !fanout.isOver())
        .forEach(fanout -> fanout.sweep(AwakeClock.nanos()));
    return Behaviors.same();
  }

  void add(LocalFanout fanout) {
    fanouts.put(fanout.envelope.id(), fanout);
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

    fanouts.remove(fanout.envelope.id(), fanout);
  }

  private void markExpired(CastId id) {
    synchronized (expired) {
      if (expired.add(id) && expired.size() > EXPIRED_KEPT) {
        expired.remove(expired.iterator().next());
      }
    }
  }

  /** Returns whether this node has forgotten which members have begun to handle a cast. */
  boolean hasExpired(CastId id) {
    synchronized (expired) {
      return expired.contains(id);
    }
  }

  /** Returns true if no periodic checks are running, so that the caller must start them. */
  boolean startChecks() {
    return !isChecking.get() && isChecking.compareAndSet(false, true);
  }

  /** Returns true if every cast that another node waits for is acknowledged. */
  boolean isAcknowledged() {
    return fanouts.values().stream().allMatch(LocalFanout::isOver);
  }

  boolean isEmpty() {
    return fanouts.isEmpty() && asks.isEmpty();
  }

  /**
   * Checks all open casts and asks.
   *
   * <p>A cast whose epoch has ended may be retransmitted, even after a long time in a mailbox.
   * Until then, this node must remember which members have begun to handle it. Members that have
   * terminated are reported when the cast arrives again.
   */
  void tick() {
    long now = AwakeClock.nanos();
    for (LocalFanout fanout : fanouts.values()) {
      if (fanout.overFor(now) > forgetAfter) {
        markExpired(fanout.envelope.id());
        remove(fanout);
        fanout.abandonReports();
      } else if (!fanout.isOver() && fanout.age(now) > SWEEP_AFTER) {
        fanout.sweep(now);
      }
    }
    asks.tick(now);
  }
}
