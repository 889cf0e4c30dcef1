package io.rankmesh.internal.ask;

import io.rankmesh.Reply;
import io.rankmesh.internal.concurrent.Callbacks;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.messaging.CallerSession;
import io.rankmesh.internal.messaging.SessionHeader;
import io.rankmesh.internal.messaging.shedding.LaterAsks;
import io.rankmesh.internal.protocol.Timeouts;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** What the asks of a session share, apart from their priority and key. Thread-safe. */
public final class SessionState {
  private final LongSupplier clock;
  private final long startedAt;
  private final Optional<Duration> timeout;
  private final int seed;
  private final SessionReplicas replicas;
  private final Set<CompletableFuture<?>> open = ConcurrentHashMap.newKeySet();
  private final AtomicInteger phase = new AtomicInteger();
  private volatile boolean isCancelled;
  private volatile Optional<FirstAsk> first = Optional.empty();

  private record FirstAsk(LaterAsks later, long endedAt) {}

  private SessionState(LongSupplier clock, long startedAt, Optional<Duration> timeout, int seed) {
    this.clock = clock;
    this.startedAt = startedAt;
    this.timeout = timeout;
    this.seed = seed;
    this.replicas = new SessionReplicas(seed);
  }

  /**
   * Starts a session now.
   *
   * @param timeout empty if the session has no deadline
   */
  public static SessionState start(LongSupplier clock, Optional<Duration> timeout) {
    return new SessionState(
        clock, clock.getAsLong(), timeout, ThreadLocalRandom.current().nextInt());
  }

  /** Continues the session of a request at its receiver. */
  public static SessionState continuing(CallerSession caller) {
    SessionState state =
        new SessionState(
            caller.clock(),
            caller.startedAt(),
            Optional.of(caller.timeout()),
            caller.header().seed());
    state.phase.set(caller.header().phase());
    Executor callbacks = Callbacks.threads(); // the notice arrives on a thread of the links
    Futures.always(
        caller.cancelled(),
        () -> {
          state.isCancelled = true;
          callbacks.execute(state::cancel);
        });
    return state;
  }

  public SessionReplicas replicas() {
    return replicas;
  }

  /** Returns a time from zero to {@link Timeouts#LONGEST}. */
  public Duration timeLeft() {
    Duration left = timeout.map(total -> total.minusNanos(age())).orElse(Timeouts.LONGEST);
    return isCancelled || left.isNegative() ? Duration.ZERO : left;
  }

  private long age() {
    return Math.max(clock.getAsLong() - startedAt, 0);
  }

  /**
   * Returns the session's timeout if an ask must use it; empty if the ask's own timeout applies.
   */
  public Optional<AskTimeout> timeoutInsteadOf(Optional<AskTimeout> own) {
    return timeout
        .filter(_ -> own.isEmpty() || own.get().base().compareTo(timeLeft()) >= 0)
        .map(AskTimeout::fixed);
  }

  /**
   * Returns the header for an ask that is sent now.
   *
   * @param hasDeadline whether the ask has the timeout of the session
   * @param later how long other sessions have needed after a first ask like this one
   */
  public SessionHeader header(int priority, OptionalInt key, boolean hasDeadline, LaterAsks later) {
    int before = phase.get();
    long reserve =
        hasDeadline && before == 0
            ? later.reserve(timeout.orElseThrow().toNanos(), clock.getAsLong())
            : 0;
    return new SessionHeader(
        priority, seed, before, hasDeadline ? age() : 0, reserve, OptionalInt.of(key.orElse(seed)));
  }

  /** Returns a sink that also lets a value for an ask begin the next phase. */
  public <R, T> ReplySink<R, T> observing(SessionHeader ask, ReplySink<R, T> sink) {
    return ReplySink.observing(
        sink,
        (_, reply) -> {
          if (reply instanceof Reply.Value) {
            phase.accumulateAndGet(ask.phase() + 1, Math::max);
          }
        });
  }

  /** Sends an ask, unless the session has been cancelled, and cancels it with the session. */
  @SuppressWarnings("UndefinedEquals") // futures are compared by identity
  public <T> CompletableFuture<T> run(
      SessionHeader header, LaterAsks later, Supplier<CompletableFuture<T>> ask) {
    CompletableFuture<T> result = isCancelled ? new CompletableFuture<>() : ask.get();
    open.add(result);
    Futures.always(
        result,
        () -> {
          open.remove(result);
          onEnded(header, later);
        });
    if (isCancelled) {
      result.cancel(false);
    }
    return result;
  }

  private void onEnded(SessionHeader header, LaterAsks later) {
    long now = clock.getAsLong();
    if (header.phase() == 0) {
      first = Optional.of(new FirstAsk(later, now));
    } else {
      first.ifPresent(ask -> ask.later.add(Math.max(now - ask.endedAt, 0), now));
    }
  }

  public void cancel() {
    isCancelled = true;
    open.forEach(ask -> ask.cancel(false));
  }
}
