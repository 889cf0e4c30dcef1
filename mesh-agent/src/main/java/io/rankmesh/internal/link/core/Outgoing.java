package io.rankmesh.internal.link.core;

import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.internal.link.core.Destinations.Destination;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.Labels;
import java.util.Map;

/** A message on the sender's node, kept until its outcome is known. */
public final class Outgoing {
  /** Approximate number of bytes that a frame needs per message or array besides its content. */
  static final int OVERHEAD = 8;

  private final Target target;
  private final Payload payload;
  private final Labels headers;
  private final Listener listener;
  private final long size;
  private final long wireSize;
  private Lanes.Lane lane; // until the other node has accepted all of the message

  // The state in the current epoch, which only the sender's thread uses.
  Destination destination;
  long position; // in the order of posting
  long number; // 0 until the head is sent
  boolean sent; // whether the other node may have all of the message
  boolean begunInPart;
  int restarts; // of its transfer, after a seal

  /** Receives the one outcome of a message, on any thread. Must not block or throw. */
  public interface Listener {
    /**
     * The handling of the message has begun. A message to a port of the node has several
     * recipients, and has begun when all of them have begun to handle it.
     */
    default void onBegun() {}

    /** The message was not delivered, or its outcome is unknown. */
    void onReturned(Outgoing message, UndeliverableReason why);

    /**
     * Returns true if someone waits for {@link #onBegun}. The other node then reports it without
     * the usual delay, at the cost of more acks.
     */
    default boolean isAwaited() {
      return false;
    }
  }

  /** Creates a message without headers. */
  public Outgoing(Target target, Payload payload, Listener listener) {
    this(target, payload, Labels.none(), listener);
  }

  public Outgoing(Target target, Payload payload, Labels headers, Listener listener) {
    this.target = target;
    this.payload = payload;
    this.headers = headers;
    this.listener = listener;
    this.size = payload.size();
    this.wireSize = size + headerBytes() + (long) OVERHEAD * arrays();
  }

  public Target target() {
    return target;
  }

  public Payload payload() {
    return payload;
  }

  public Labels headers() {
    return headers;
  }

  /** Returns the message to its sender. */
  public void returned(UndeliverableReason why) {
    listener.onReturned(this, why);
  }

  Listener listener() {
    return listener;
  }

  Lanes.Lane lane() {
    return lane;
  }

  void enter(Lanes.Lane entered) {
    lane = entered;
  }

  void leaveLane() {
    lane = null;
  }

  /** Returns true if the other node has accepted all of the message in this epoch. */
  boolean isAccepted() {
    return lane == null;
  }

  /**
   * Records that the epoch was sealed before the message had begun. A message that has partially
   * begun still counts as sent. Only an accepted message for several recipients can have partially
   * begun.
   */
  void onSealed() {
    begunInPart |= isAccepted() && target.incarnation() == Target.OF_NODE;
    sent = begunInPart;
    restarts += number == 0 ? 0 : 1;
  }

  /** Records that the other node has had no lease under which the message could begin. */
  void onUnleased() {
    sent &= target.isForReplies();
  }

  /** Returns the approximate number of bytes that the headers take in a frame. */
  int headerBytes() {
    int bytes = 0;
    if (!headers.isEmpty()) {
      for (Map.Entry<String, String> header : headers.entries().entrySet()) {
        int characters = header.getKey().length() + header.getValue().length();
        bytes += OVERHEAD + 3 * characters; // at most, in UTF-8
      }
    }
    return bytes;
  }

  /** Returns the approximate number of bytes that the whole message takes in a frame. */
  long wireSize() {
    return wireSize;
  }

  /** Returns true if the message must be fragmented. */
  boolean isLarge(LinkSettings limits) {
    return wireSize > limits.frameBytes();
  }

  /** Returns the number of bytes that count towards the limits of the link. */
  long size() {
    return size;
  }

  /** Returns the number of arrays: the bytes of the payload, and each attachment. */
  int arrays() {
    return 1 + payload.attachments().size();
  }

  byte[] array(int index) {
    return index == 0 ? payload.bytes() : payload.attachments().get(index - 1);
  }
}
