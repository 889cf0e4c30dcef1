package io.rankmesh.internal.link.core;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.LeaseExpired;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.actor.UndeliverableReason.Overflow;
import io.rankmesh.actor.UndeliverableReason.ProcLost;
import io.rankmesh.actor.UndeliverableReason.StaleIncarnation;
import io.rankmesh.internal.link.core.Destinations.Destination;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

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
  private final SendMemory memory;

  private long posted;
  private int unaccepted;
  private int waiting;

  SendBuffer(LinkSettings limits, SendMemory memory, Outcomes outcomes) {
    this.limits = limits;
    this.outcomes = outcomes;
    this.memory = memory;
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
  private String exceededLimit(Outgoing message) {
    Destination destination = message.destination;
    if (unaccepted >= limits.queued()) {
      return limits.queued() + " messages are queued, the limit of mesh.link.advanced.queue";
    }
    if (destination == null) {
      return "messages to %s destinations on the node are queued, which is the limit"
          .formatted(Destinations.TABLE);
    }
    if (message.headerBytes() > limits.frameBytes()) {
      return "its headers exceed %s bytes, the limit of mesh.link.advanced.frame-bytes"
          .formatted(limits.frameBytes());
    }
    if (!memory.admits(message)) {
      return limits.queueBytes()
          + " bytes are queued, the limit of mesh.link.advanced.queue-bytes or a quarter of the heap";
    }
    if (message.target().isOfNode() && destination.waiting.size() >= limits.queued()) {
      return limits.queued()
          + " casts are queued for members of the mesh, the limit of mesh.link.advanced.queue";
    }
    if (!message.target().isOfNode() && destination.open() >= limits.perDestination()) {
      return limits.perDestination()
          + " messages to the actor are queued, the limit of mesh.link.advanced.destination-queue";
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
    message.number = 0;
    message.destination.post();
    memory.charge(message);
    lanes.add(message);
    unaccepted++;
  }

  /** Returns the content of the next frame, or null if nothing may be sent now. */
  Batch send(long now) {
    Batch batch = window.send(lanes, now);
    if (batch != null) {
      outcomes.frames++;
      outcomes.bytes += batch.payloadBytes;
      outcomes.resent += batch.isRetransmitted ? batch.parcels.size() : 0;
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
    ack.rejects().forEach(this::onReject); // first, because progress counts only the others
    ack.progress().forEach(this::onProgress);
    return accepts || awaitedGrant || waiting < before;
  }

  private void onAccepted(Batch batch) {
    lanes.onAccepted(batch);
    batch.completed.forEach(message -> message.destination.waiting.add(message));
    unaccepted -= batch.completed.size();
    waiting += batch.completed.size();
  }

  private void onReject(LinkAck.Reject reject) {
    Destination destination = destinations.of(reject.destination());
    Outgoing message = destination == null ? null : destination.removeWaiting(reject.number());
    if (message == null) {
      return; // an earlier ack has reported it
    }
    UndeliverableReason why = reject.reason();
    if (why instanceof NoSuchName
        || why instanceof LeaseExpired
        || why instanceof StaleIncarnation
        || why instanceof ProcLost) {
      destination.retire();
    }
    outcomes.returnToSender(release(message), why);
  }

  private void onProgress(LinkAck.Progress progress) {
    Destination destination = destinations.of(progress.destination());
    if (destination == null) {
      return;
    }
    for (long left = destination.begun(progress.begun()); left > 0; left--) {
      outcomes.begun(release(destination.waiting.remove()));
    }
    if (progress.ended()) {
      destination.retire();
      UndeliverableReason why =
          progress.reason().orElse(new NoSuchName(destination.target.port().owner()));
      while (!destination.waiting.isEmpty()) {
        outcomes.returnToSender(release(destination.waiting.remove()), why);
      }
    }
  }

  /** Frees what a message has held while it was waiting. */
  private Outgoing release(Outgoing message) {
    waiting--;
    message.destination.closed();
    credit.release(message);
    memory.release(message);
    return message;
  }

  /** Ends the epoch. Returns all messages in the order in which they were posted. */
  List<Outgoing> close() {
    List<Outgoing> all = new ArrayList<>();
    destinations.forEach(destination -> all.addAll(destination.waiting));
    window.messages().forEach(all::add);
    lanes.messages().forEach(all::add);
    all.sort(Comparator.comparingLong(message -> message.position));
    all.forEach(memory::release);
    return all;
  }
}
