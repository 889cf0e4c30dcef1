package io.rankmesh.internal.link.core;

import static java.util.Objects.requireNonNull;

import io.rankmesh.actor.FailureCause;
import io.rankmesh.internal.link.core.Destinations.Destination;
import io.rankmesh.internal.protocol.ReturnedMessage;
import io.rankmesh.protocol.routing.MessageBody;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.MessageEnvelope.Headers;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ProcId;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** An envelope on the sender's node, kept until its outcome is known. */
public final class Outgoing {
  /** Approximate number of bytes that a frame needs per message or array besides its content. */
  static final int OVERHEAD = 8;

  private final MessageEnvelope envelope;
  private final Listener listener;
  private Target target;
  final Content content;
  SendMemory.@Nullable Account account; // where the message is counted until its outcome
  int overhead; // the bytes that the account counts besides the payload
  boolean isAttempt; // its memory is counted with the message that it is a copy of

  // The state in the current epoch of a link, which only the sender's thread uses.
  Lanes.@Nullable Lane lane; // until the other node has accepted all of the message
  @Nullable Destination destination;
  Lanes.@Nullable Transfer transfer; // null until it has credit
  long position; // in the order of posting
  boolean sent; // whether the other node may have all of the message
  int restarts; // how often a new epoch has restarted the transfer

  /** Receives the one outcome of a message, on any thread. Must not block or throw. */
  public interface Listener {
    /** The handling of the message has begun. */
    default void onBegun() {}

    /** The message was not delivered, or its outcome is unknown. */
    void onReturned(ReturnedMessage returned);

    /**
     * Returns true if someone waits for {@link #onBegun}. The other node then reports it without
     * the usual delay, at the cost of more acks.
     */
    default boolean isAwaited() {
      return false;
    }
  }

  /**
   * The payload that the envelopes of a cast share. It counts once towards the memory limit, and
   * crosses a link once.
   */
  static final class Content {
    final @Nullable Payload payload; // null if the message is not serialized
    final long size;
    final AtomicInteger admitted = new AtomicInteger();
    private int headerBytes = -1;

    private Content(MessageBody body) {
      this.payload = body.payload().orElse(null);
      this.size = body.size();
    }
  }

  public Outgoing(MessageEnvelope envelope, Target target, Listener listener) {
    this(envelope, target, listener, new Content(envelope.body()));
  }

  private Outgoing(MessageEnvelope envelope, Target target, Listener listener, Content content) {
    this.envelope = envelope;
    this.target = target;
    this.listener = listener;
    this.content = content;
  }

  /** Returns the same message for another receiver. */
  public Outgoing copyFor(Target other) {
    MessageEnvelope copy =
        new MessageEnvelope(envelope.sender(), other.port(), envelope.body(), envelope.headers());
    return new Outgoing(copy, other, listener, content);
  }

  /**
   * Returns a copy for one attempt to deliver this message. The copy has an outcome of its own, and
   * takes no further {@link SendMemory}.
   */
  public Outgoing attempt(Listener outcome) {
    Outgoing copy = new Outgoing(envelope, target, outcome, content);
    copy.isAttempt = true;
    return copy;
  }

  /** Returns a replacement with another body. Call it before the message is posted. */
  @SuppressWarnings("ReferenceEquality") // asks whether the bodies share their memory
  public Outgoing withBody(MessageBody body) {
    MessageEnvelope other =
        new MessageEnvelope(envelope.sender(), target.port(), body, envelope.headers());
    boolean isShared = body.payload().isEmpty() || body.payload().get() == content.payload;
    Outgoing copy = new Outgoing(other, target, listener, isShared ? content : new Content(body));
    copy.isAttempt = isAttempt;
    return copy;
  }

  public MessageEnvelope envelope() {
    return envelope;
  }

  public Target target() {
    return target;
  }

  /** Returns the serialized message, which each message on a link has. */
  Payload payload() {
    return requireNonNull(content.payload);
  }

  Destination destination() {
    return requireNonNull(destination);
  }

  Lanes.Transfer transfer() {
    return requireNonNull(transfer);
  }

  /** Sets the incarnation that the message is meant for. Call it before the message is posted. */
  public void bind(long incarnation) {
    if (target.incarnation() != incarnation) {
      target = new Target(target.port(), incarnation, target.lane());
    }
  }

  /** Reports that the handling of the message has begun. */
  public void begun() {
    release();
    listener.onBegun();
  }

  /** Returns the message to its sender. */
  public void returned(FailureCause why) {
    release();
    listener.onReturned(new ReturnedMessage(envelope, forDestination(why)));
  }

  /**
   * Returns the cause with this message's destination as the lost proc. A link to a shared JVM is
   * closed with the loss of just one of its procs.
   */
  private FailureCause forDestination(FailureCause why) {
    if (why instanceof FailureCause.Unknown unknown) {
      return new FailureCause.Unknown(
          unknown.loss().map(lost -> (FailureCause.ProcLost) forDestination(lost)));
    }
    ProcId destination = envelope.destination().owner().owner();
    return why instanceof FailureCause.ProcLost lost
            && lost.proc().world().equals(destination.world())
        ? new FailureCause.ProcLost(destination, lost.how(), lost.isPlanned())
        : why;
  }

  private void release() {
    if (account != null) {
      account.release(this);
    }
  }

  public boolean isAwaited() {
    return listener.isAwaited();
  }

  /** Returns true if the other node has accepted all of the message in this epoch. */
  boolean isAccepted() {
    return lane == null;
  }

  /** Marks the message as unsent, because the receiver has ended the epoch without handling it. */
  void onSealed() {
    sent = false;
    restarts += transfer == null ? 0 : 1;
  }

  /**
   * Marks the message as unsent, because the receiver never got the echo that it needs to handle
   * it. Has no effect on replies, which need no echo.
   */
  void onNeverEchoed() {
    sent &= target.isForReplies();
  }

  /** Returns the approximate number of bytes that the headers take in a frame. */
  int headerBytes() {
    if (content.headerBytes < 0) {
      Headers headers = envelope.headers();
      int bytes =
          headers.cast().map(slice -> slice.text().length()).orElse(0)
              + headers
                  .replyTo()
                  .map(to -> to.node().length() + to.ask().length() + 3 * OVERHEAD)
                  .orElse(0)
              + 3 * headers.replyTo().flatMap(to -> to.slot()).map(String::length).orElse(0)
              + headers.inReplyTo().map(String::length).orElse(0);
      for (Map.Entry<String, String> label : headers.labels().entries().entrySet()) {
        int characters = label.getKey().length() + label.getValue().length();
        bytes += OVERHEAD + 3 * characters; // at most, in UTF-8
      }
      content.headerBytes = bytes;
    }
    return content.headerBytes;
  }

  /** Returns the approximate number of bytes that the whole message takes in a frame. */
  long wireSize() {
    return size() + headerBytes() + (long) OVERHEAD * arrays();
  }

  /** Returns true if the message must be fragmented. */
  boolean isLarge(LinkSettings limits) {
    return wireSize() > limits.frameBytes();
  }

  /** Returns the size of the payload. */
  public long size() {
    return content.size;
  }

  /** Returns the number of arrays: the bytes of the payload, and each attachment. */
  int arrays() {
    return 1 + payload().attachments().size();
  }

  byte[] array(int index) {
    return index == 0 ? payload().bytes() : payload().attachments().get(index - 1);
  }
}
