package io.rankmesh.internal.link.core;

import io.rankmesh.actor.FailureCause.Overflow;
import io.rankmesh.internal.link.core.Destinations.Destination;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * All messages of an epoch whose handling has not begun, as far as the sender knows. A message is
 * first queued in the {@link Lanes}, then in flight in the {@link Window}, and then waits at its
 * {@link Destination}.
 */
final class SendBuffer {
  private final LinkSettings limits;
  private final Outcomes outcomes;
  private final Destinations destinations = new Destinations();
  private final Credit credit;
  private final Lanes lanes;
  private final Window window;

  private long posted;
  private int unaccepted;
  private int waiting;

  SendBuffer(LinkSettings limits, Outcomes outcomes) {
    this.limits = limits;
    this.outcomes = outcomes;

    this.credit = new Credit(limits.credit());
    this.lanes = new Lanes(limits, credit);
    this.window = new Window(limits);
  }

  Window window() {
    return window;
  }

  int queued() {
    return lanes.queued();
  }

  int inFlight() {
    return unaccepted - lanes.queued();
  }

  /** Returns the number of messages that the other node has accepted but not begun to handle. */
  int waiting() {
    return waiting;
  }

  boolean isEmpty() {
    return waiting == 0 && unaccepted == 0;
  }

  /** Adds a message, or returns the limit that it would exceed. */
  Optional<Overflow> add(Outgoing message) {
    message.destination = destinations.find(message.target());
    Optional<Overflow> full = Optional.ofNullable(exceededLimit(message)).map(Overflow::new);
    if (full.isEmpty()) {
      put(message);
    }
    return full;
  }

  /** Describes the limit that the message would exceed, or returns null if it fits. */
  private @Nullable String exceededLimit(Outgoing message) {
    if (message.destination == null) {
      return "messages to %s destinations on the node are queued, which is the limit"
          .formatted(Destinations.TABLE);
    }
    if (message.headerBytes() > limits.frameBytes()) {
      return "its headers exceed %s bytes, the limit of mesh.link.advanced.frame-bytes"
          .formatted(limits.frameBytes());
    }
    return null;
  }

  /** Adds a message of an earlier epoch. The limits were already checked when it was posted. */
  void requeue(Outgoing message) {
    message.destination = destinations.find(message.target());
    put(message);
  }

  private void put(Outgoing message) {
    message.position = posted++;
    message.transfer = null;
    message.destination().open++;
    lanes.add(message);
    unaccepted++;
  }

  /** Returns the content of the next frame, or null if nothing may be sent now. */
  @Nullable FrameContent send(long now) {
    FrameContent batch = window.send(lanes, now);
    if (batch != null) {
      outcomes.frames++;
      outcomes.bytes += batch.payloadBytes;
      outcomes.resent += batch.isRetransmitted ? Chunk.envelopes(batch.chunks) : 0;
    }
    return batch;
  }

  /** Applies an ack of this epoch. Returns true if a message has moved on or got its outcome. */
  boolean settle(LinkAck ack, long now) {
    boolean accepts = ack.accepted() > window.accepted();
    credit.setLimit(ack.credit());
    window.onAck(ack, this::onAccepted, now);
    boolean awaitedGrant = lanes.onGrants(ack.grants());
    int before = waiting;
    // Apply the rejects first, because the progress does not count rejected messages.
    ack.rejects().forEach(this::onReject);
    ack.progress().forEach(this::onProgress);
    return accepts || awaitedGrant || waiting < before;
  }

  private void onAccepted(FrameContent batch) {
    lanes.onAccepted(batch);
    batch.completed.forEach(
        message -> message.destination().waiting.put(message.transfer().number, message));
    unaccepted -= batch.completed.size();
    waiting += batch.completed.size();
  }

  private void onReject(LinkAck.Reject reject) {
    Destination destination = destinations.of(reject.destination());
    Outgoing message = destination == null ? null : destination.waiting.remove(reject.number());
    if (message == null) {
      return; // an earlier ack has reported it
    }
    outcomes.returnToSender(release(message), reject.reason());
  }

  private void onProgress(LinkAck.Progress progress) {
    Destination destination = destinations.of(progress.destination());
    if (destination == null) {
      return;
    }
    for (; destination.settled < progress.begun(); destination.settled++) {
      outcomes.begun(release(destination.removeOldest()));
    }
    for (; destination.settled < progress.begun() + progress.dropped(); destination.settled++) {
      outcomes.returnToSender(release(destination.removeOldest()), progress.reason().orElseThrow());
    }
  }

  /** Frees what a message has held while it was waiting. */
  private Outgoing release(Outgoing message) {
    waiting--;
    message.destination().open--;
    credit.release(message);

    return message;
  }

  /** Ends the epoch. Returns all messages in the order in which they were posted. */
  List<Outgoing> close() {
    List<Outgoing> all = new ArrayList<>();
    destinations.forEach(destination -> all.addAll(destination.waiting.values()));
    window.messages().forEach(all::add);
    lanes.messages().forEach(all::add);
    all.sort(Comparator.comparingLong(message -> message.position));

    return all;
  }
}
