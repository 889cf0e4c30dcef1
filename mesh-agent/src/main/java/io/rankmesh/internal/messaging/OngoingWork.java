package io.rankmesh.internal.messaging;

import akka.Done;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Counts the work that may be using one prepared value outside the handlers of its members: the
 * asks that they have begun and not answered, and their blocking tasks. Times are monotonic, in
 * nanoseconds. Thread-safe.
 *
 * <p>An ask is <em>abandoned</em> when its caller has given up, or has been told of a failure. Its
 * work goes on all the same, so it counts until its reply. A member may never reply, so abandoned
 * asks are remembered only for a limited time, and in a limited number.
 */
public final class OngoingWork {
  static final int MAX_ABANDONED = 10_000;

  private final long memoryNanos;
  private final AtomicLong count = new AtomicLong();
  private final CompletableFuture<Done> ended = new CompletableFuture<>();
  private volatile boolean isAwaited;

  /** In the order in which they were abandoned. Guarded by this. */
  private final SequencedMap<Piece, Abandoned> abandoned = new LinkedHashMap<>();

  /** Stands for all abandoned asks without a place of their own. No reply ends it. */
  private @Nullable Piece surplus;

  private record Abandoned(long since, Runnable stopListening) {}

  /**
   * @param memory how long an abandoned ask counts without a reply
   */
  public OngoingWork(Duration memory) {
    this.memoryNanos = memory.toNanos();
  }

  /** Counts a piece of work until it ends. */
  public Piece begin() {
    count.incrementAndGet();
    return new Piece();
  }

  /** Completes when all work has ended. Call it when no member can begin any more. */
  public CompletableFuture<Done> whenEnded(long now) {
    synchronized (this) {
      abandoned.entrySet().stream()
          .filter(ask -> isOutdated(ask.getValue(), now))
          .map(Map.Entry::getKey)
          .toList()
          .forEach(this::forget);
    }
    isAwaited = true;
    if (count.get() == 0) {
      ended.complete(Done.getInstance());
    }
    return ended;
  }

  /** Completes {@link #whenEnded}, and forgets all asks that are abandoned, now or later. */
  public void giveUp() {
    ended.complete(Done.getInstance());
    synchronized (this) {
      List.copyOf(abandoned.keySet()).forEach(this::forget);
    }
  }

  private boolean isOutdated(Abandoned ask, long now) {
    return now - ask.since >= memoryNanos;
  }

  private synchronized void remember(Piece piece, Abandoned ask, long now) {
    while (!abandoned.isEmpty() && isOutdated(abandoned.firstEntry().getValue(), now)) {
      forget(abandoned.firstEntry().getKey());
    }
    abandoned.put(piece, ask);
    if (piece.isOver.get() || ended.isDone() || isOutdated(ask, now)) {
      forget(piece);
    } else if (abandoned.size() > MAX_ABANDONED) {
      renewSurplus(now);
      forget(piece);
    }
  }

  private void renewSurplus(long now) {
    Piece former = surplus;
    surplus = begin();
    abandoned.put(surplus, new Abandoned(now, () -> {}));
    if (former != null) {
      forget(former);
    }
  }

  private synchronized void forget(Piece piece) {
    Abandoned ask = abandoned.remove(piece);
    if (ask != null) {
      ask.stopListening.run();
    }
    piece.countDown();
  }

  /** One ask or task. */
  public final class Piece {
    private final AtomicBoolean isOver = new AtomicBoolean();
    private volatile boolean isAbandoned;

    private Piece() {}

    /** Stops counting this piece. Further calls have no effect. */
    public void end() {
      countDown();
      if (isAbandoned) {
        forget(this);
      }
    }

    private void countDown() {
      if (isOver.compareAndSet(false, true) && count.decrementAndGet() == 0 && isAwaited) {
        ended.complete(Done.getInstance());
      }
    }

    /**
     * Limits the time for which this ask counts.
     *
     * @param since when its caller has stopped waiting
     * @param stopListening runs when its reply no longer matters
     */
    void abandon(long since, long now, Runnable stopListening) {
      isAbandoned = true;
      remember(this, new Abandoned(since, stopListening), now);
    }
  }
}
