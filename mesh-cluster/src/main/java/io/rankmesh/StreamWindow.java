package io.rankmesh;

import akka.NotUsed;
import akka.stream.javadsl.Flow;
import io.rankmesh.internal.link.core.LinkSettings;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Limits the elements of a stream that are in flight, in number and in bytes. The window is the
 * buffer of {@code mapAsync}, which emits in order. Each of its slots stands for an equal share of
 * the bytes, and a larger element is followed by empty results that occupy further slots.
 *
 * @param slots maximum number of elements in flight
 * @param bytes size of the elements in flight at which no further element is sent
 */
record StreamWindow(int slots, long bytes) {
  /**
   * Divisor that turns the limits of a link into those of a window, so that several streams can
   * share the link.
   */
  private static final int SHARE = 16;

  /**
   * Maximum size of a window in bytes. It is large enough to keep a link busy, and small enough for
   * receivers with a smaller heap than the sender's.
   */
  private static final long MAX_BYTES = 4 << 20;

  /** An element that was sent, and its result, which is never null. */
  record Sent<T>(long sizeBytes, CompletionStage<T> result) {}

  /** Returns the largest window for which the queues of links and members have room. */
  static StreamWindow of(LinkSettings link) {
    return new StreamWindow(
        Math.max(1, link.queued() / SHARE), Math.min(MAX_BYTES, link.credit() / SHARE));
  }

  StreamWindow atMost(int parallelism) {
    if (parallelism < 1) {
      throw new IllegalArgumentException("parallelism must be at least 1, was " + parallelism);
    }
    return new StreamWindow(Math.min(slots, parallelism), bytes);
  }

  /** Returns a flow that sends each element when there is room, and emits the results in order. */
  <I, T> Flow<I, T, NotUsed> flow(Function<I, Sent<T>> send) {
    return Flow.<I>create()
        .mapConcat(element -> occupiedSlots(send.apply(element)))
        .mapAsync(slots, slot -> slot)
        .filter(Optional::isPresent)
        .map(Optional::get);
  }

  private <T> List<CompletionStage<Optional<T>>> occupiedSlots(Sent<T> sent) {
    int further = (int) Math.min(slots - 1, sent.sizeBytes() * slots / bytes);
    List<CompletionStage<Optional<T>>> occupied = new ArrayList<>(1 + further);
    occupied.add(sent.result().thenApply(Optional::of));
    occupied.addAll(
        Collections.nCopies(further, CompletableFuture.completedFuture(Optional.empty())));
    return occupied;
  }
}
