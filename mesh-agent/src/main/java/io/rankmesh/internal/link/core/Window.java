package io.rankmesh.internal.link.core;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The frames of an epoch that the other node has not accepted, and the limit on those in flight.
 *
 * <p>Echoes and Akka's own messages share the connection with the frames, so its queue must stay
 * short. Like TCP Vegas (Brakmo and Peterson, 1995), the window therefore follows the round-trip
 * time: it grows while that is short, and shrinks when it exceeds a tenth of an echo's TTL.
 */
final class Window {
  /**
   * Maximum number of frames in flight. It is far below the capacity of Artery's outbound queue,
   * which drops what does not fit.
   */
  private static final int MAX_FRAMES = 256;

  /**
   * The number of parts of the window. A frame is sized to fit one part, and the sender requests an
   * ack after each part.
   */
  private static final int PARTS = 4;

  private static final int MAX_TO_MIN = 256;
  private static final int MAX_TO_INITIAL = 8;

  private final LinkSettings limits;
  private final Deque<FrameContent> inFlight = new ArrayDeque<>();
  private final Deque<FrameContent> lost =
      new ArrayDeque<>(); // to be sent again, after those in flight
  private long size;
  private long used;
  private long sinceAckRequest;
  private long accepted;
  private long round = 1;
  private long adjustedUntil; // frames up to this number were sent before the last adjustment
  private boolean wasFull;

  Window(LinkSettings limits) {
    this.limits = limits;
    this.size = limits.window() / MAX_TO_INITIAL;
  }

  /** Returns the number of the last frame that the other node has accepted. */
  long accepted() {
    return accepted;
  }

  /** Returns the number of the frame to send next. */
  long next() {
    return accepted + inFlight.size() + 1;
  }

  long round() {
    return round;
  }

  boolean isEmpty() {
    return inFlight.isEmpty() && lost.isEmpty();
  }

  /** Returns the messages that are completely sent, but not accepted. */
  Stream<Outgoing> messages() {
    return Stream.concat(inFlight.stream(), lost.stream())
        .flatMap(batch -> batch.completed.stream());
  }

  /** Returns the content of the next frame, or null if the window is full or nothing is ready. */
  @Nullable FrameContent send(Lanes lanes, long now) {
    if (!inFlight.isEmpty() && (used >= size || inFlight.size() >= MAX_FRAMES)) {
      wasFull |= used >= size;
      return null;
    }
    FrameContent batch =
        lost.isEmpty() ? lanes.pack(Math.min(limits.frameBytes(), size / PARTS)) : lost.remove();
    if (batch.isEmpty()) {
      return null;
    }
    batch.sentAt = now;
    inFlight.add(batch);
    used += batch.wireBytes;
    sinceAckRequest += batch.wireBytes;
    batch.ackRequested |= sinceAckRequest >= size / PARTS;
    sinceAckRequest = batch.ackRequested ? 0 : sinceAckRequest;
    return batch;
  }

  /**
   * Removes the frames that an ack accepts, and schedules the others again if it reports a loss.
   */
  void onAck(LinkAck ack, Consumer<FrameContent> onAccepted, long now) {
    FrameContent last = null;
    while (accepted < ack.accepted()) {
      accepted++;
      if (inFlight.isEmpty()) {
        last = lost.remove();
      } else {
        last = inFlight.remove();
        used -= last.wireBytes;
      }
      onAccepted.accept(last);
    }
    if (last != null && !last.isRetransmitted && accepted > adjustedUntil) {
      adjust(now - last.sentAt);
    }
    if (ack.lostIn() == round) {
      goBack();
    }
  }

  private void adjust(long roundTrip) {
    long target = limits.echoTtl() / 10;
    if (roundTrip > target) {
      resize((long) (size / 2.0 * target / roundTrip));
    } else if (wasFull && roundTrip < target / 2) {
      resize(2 * size);
    }
  }

  private void resize(long bytes) {
    size = Math.max(limits.window() / MAX_TO_MIN, Math.min(limits.window(), bytes));
    adjustedUntil = next() - 1;
    wasFull = false;
  }

  private void goBack() {
    round++;
    used = 0;
    while (!inFlight.isEmpty()) {
      lost.addFirst(inFlight.removeLast());
      lost.element().isRetransmitted = true;
    }
  }
}
