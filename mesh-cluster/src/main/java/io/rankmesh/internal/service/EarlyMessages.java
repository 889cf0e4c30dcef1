package io.rankmesh.internal.service;

import io.rankmesh.internal.concurrent.Callbacks;
import io.rankmesh.internal.concurrent.Futures;
import io.rankmesh.internal.messaging.Cast;
import io.rankmesh.internal.telemetry.Trace;
import io.rankmesh.internal.time.AwakeClock;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * The messages that a node sends before it knows which replicas a service has. Thread-safe.
 *
 * <p>Each is addressed to replica 0 of its shards, and waits in the outbox with the usual limits
 * and timeouts. If the service turns out to have other replicas, the messages are withdrawn, and
 * sent again in their order, before any later one.
 */
public final class EarlyMessages {
  private final Set<Entry<?>> entries = new LinkedHashSet<>(); // guarded by itself

  /** Whether messages go to replica 0, and must not be delivered yet. */
  private volatile boolean isHolding = true;

  /** Whether a new message can overtake no early one. */
  private volatile boolean isOver;

  private volatile CompletableFuture<?> repeated = CompletableFuture.completedFuture(null);

  private enum Fate {
    OPEN,
    FINAL,
    REPLACED
  }

  /** One attempt to send a message. Either it reports outcomes, or a later attempt does. */
  public static final class Attempt {
    private final Duration waited;
    private final AtomicReference<Fate> fate = new AtomicReference<>(Fate.OPEN);
    private Runnable withdrawal = () -> {};
    private Runnable onReplaced = () -> {};

    private Attempt(Duration waited) {
      this.waited = waited;
    }

    /** Returns how long the message has waited in an earlier attempt. */
    public Duration waited() {
      return waited;
    }

    /** Returns whether an outcome may be reported. If so, there will be no further attempt. */
    public boolean mayReport() {
      return decide(Fate.FINAL);
    }

    private boolean decide(Fate wanted) {
      return fate.compareAndSet(Fate.OPEN, wanted) || fate.get() == wanted;
    }

    /** Names the envelopes of this attempt. */
    public void sends(Cast cast) {
      withdrawal = cast::withdraw;
    }

    public void whenReplaced(Runnable action) {
      onReplaced = action;
    }
  }

  private static final class Entry<T> {
    final Function<Attempt, CompletableFuture<T>> sender;
    final Executor caller = Trace.current().wrap(Runnable::run);
    final long sentAt = AwakeClock.nanos();
    final Attempt first = new Attempt(Duration.ZERO);
    final CompletableFuture<T> firstResult;
    final CompletableFuture<T> result = new CompletableFuture<>();

    Entry(Function<Attempt, CompletableFuture<T>> sender) {
      this.sender = sender;
      this.firstResult = sender.apply(first);
    }

    void follow(Attempt attempt, CompletableFuture<T> own) {
      Futures.always(result, () -> own.cancel(false));
      var _ =
          own.whenComplete((value, failure) -> {
            if (attempt.mayReport()) {
              var _ =
                  failure == null ? result.complete(value) : result.completeExceptionally(failure);
            }
          });
    }

    /** Returns whether it can be sent again. If a part has failed already, the rest fails too. */
    boolean withdraw() {
      boolean isReplaced = first.decide(Fate.REPLACED);
      if (isReplaced) {
        first.onReplaced.run();
        firstResult.cancel(false);
      }
      first.withdrawal.run();
      return isReplaced && !result.isDone();
    }

    void repeat() {
      Attempt second = new Attempt(AwakeClock.since(sentAt));
      try {
        caller.execute(() -> follow(second, sender.apply(second)));
      } catch (RuntimeException e) {
        result.completeExceptionally(e);
      }
    }
  }

  /**
   * Returns whether a message must go through {@link #send}. Call it before choosing the receivers.
   */
  public boolean isNeeded() {
    return !isOver;
  }

  boolean isHolding() {
    return isHolding;
  }

  /**
   * Sends a message, in order with the early ones.
   *
   * @param sender sends it to the current receivers. It is called now, and at most once more.
   */
  public synchronized <T> CompletableFuture<T> send(
      Function<Attempt, CompletableFuture<T>> sender) {
    if (!isHolding) {
      return sender.apply(new Attempt(Duration.ZERO));
    }
    Entry<T> entry = new Entry<>(sender);
    synchronized (entries) {
      entries.add(entry);
    }
    Futures.always(
        entry.result,
        () -> {
          synchronized (entries) {
            entries.remove(entry);
          }
        });
    entry.follow(entry.first, entry.firstResult);
    return Callbacks.forCaller(entry.result);
  }

  /** Holds the messages from now on, because the service has stopped or is stopping. */
  void hold() {
    isOver = false;
    isHolding = true;
    synchronized (entries) {
      entries.clear(); // those of an earlier world may have been delivered
    }
  }

  /** Lets the messages go on, because each shard has just replica 0. */
  void release() {
    isHolding = false;
    isOver = true;
  }

  /** Sends the messages again, to the real replicas. It may run the application's code. */
  synchronized void repeat() {
    if (!isHolding) {
      return;
    }
    List<Entry<?>> all;
    synchronized (entries) {
      all = List.copyOf(entries);
    }
    repeated =
        CompletableFuture.allOf(
            all.stream().map(entry -> entry.result).toArray(CompletableFuture<?>[]::new));
    List<Entry<?>> withdrawn = all.stream().filter(Entry::withdraw).toList();
    isHolding = false;
    withdrawn.forEach(Entry::repeat);
    isOver = true;
  }

  /** Completes when the messages that have been withdrawn and sent again have their outcomes. */
  CompletableFuture<?> whenRepeated() {
    return repeated;
  }
}
