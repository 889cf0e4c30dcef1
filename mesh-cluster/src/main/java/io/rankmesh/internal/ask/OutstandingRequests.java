package io.rankmesh.internal.ask;

import io.rankmesh.topology.Slice;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Supplier;

/** Counts the outstanding requests to single members, by rank in the world. */
public final class OutstandingRequests {
  private final AtomicIntegerArray open;
  private final AtomicInteger turn = new AtomicInteger();

  public OutstandingRequests(int ranks) {
    this.open = new AtomicIntegerArray(ranks);
  }

  /**
   * Returns the rank in the slice with the fewest outstanding requests. Ties are broken
   * round-robin.
   */
  public int least(Slice slice) {
    int size = slice.size();
    int first = Math.floorMod(turn.getAndIncrement(), size);
    int least = first;
    for (int i = 1; i < size && openAt(slice, least) > 0; i++) {
      int next = (first + i) % size;
      if (openAt(slice, next) < openAt(slice, least)) {
        least = next;
      }
    }
    return least;
  }

  private int openAt(Slice slice, int rank) {
    return open.get(slice.baseRank(rank));
  }

  /**
   * Sends a request and counts it until it completes. Requests to several members are not counted.
   */
  public <T> CompletableFuture<T> during(Slice slice, Supplier<CompletableFuture<T>> request) {
    if (slice.size() != 1) {
      return request.get();
    }
    int rank = slice.baseRank(0);
    open.incrementAndGet(rank);
    return request.get().whenComplete((reply, failure) -> open.decrementAndGet(rank));
  }
}
