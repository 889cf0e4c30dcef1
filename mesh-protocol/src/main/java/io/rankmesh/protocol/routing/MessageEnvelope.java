package io.rankmesh.protocol.routing;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.internal.protocol.AskFailure;
import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.PortId;
import io.rankmesh.topology.Slice;
import java.time.Duration;
import java.util.Optional;

/**
 * A message for one receiver. Every message of an application travels in an envelope. A cast has
 * one envelope for each member, and the envelopes of an ask also have a reply address. A link
 * carries an envelope to another node, over Artery.
 *
 * @param sender notified when the message cannot be delivered
 * @param destination the port that receives the message
 * @param body shared by the envelopes of a cast
 */
public record MessageEnvelope(
    ActorId sender, PortId destination, MessageBody body, Headers headers) {

  /** Creates an envelope without headers. */
  public static MessageEnvelope of(ActorId sender, PortId destination, MessageBody body) {
    return new MessageEnvelope(sender, destination, body, Headers.NONE);
  }

  /**
   * The metadata that travels with a message.
   *
   * @param labels name/value pairs of the sender, such as trace ids
   * @param cast the slice that the message was cast to
   * @param replyTo present in a request
   * @param inReplyTo present in a reply: the {@linkplain ReplyAddress#ask id} of its ask
   */
  @JsonTypeName("envelope.headers")
  public record Headers(
      Labels labels,
      Optional<Slice> cast,
      Optional<ReplyAddress> replyTo,
      Optional<String> inReplyTo) {
    /** The headers of most messages by name. */
    public static final Headers NONE = of(Labels.none());

    /** Returns the headers of a message by name. */
    public static Headers of(Labels labels) {
      return new Headers(labels, Optional.empty(), Optional.empty(), Optional.empty());
    }
  }

  /**
   * Where the reply to a request goes.
   *
   * @param node address of the caller's node
   * @param ask identifies the ask in the whole mesh; valid as the name of an actor
   * @param slot name of the request's record component in which each receiver gets its own reply
   *     reference; empty if the request already contains that reference
   * @param expectsStatus whether the receiver's node unwraps a {@code StatusReply}. It then replies
   *     with the value, or with an {@link AskFailure} for an error.
   * @param sentAtNanos when the timeout began, on the monotonic clock of the caller's node
   * @param timeout how long the caller waits for the reply; positive
   * @param isLongRunning whether the ask waits for a whole job or task, so that a planned stop does
   *     not wait for its reply
   */
  @JsonTypeName("envelope.reply-address")
  public record ReplyAddress(
      String node,
      String ask,
      Optional<String> slot,
      boolean expectsStatus,
      long sentAtNanos,
      Duration timeout,
      boolean isLongRunning) {
    public ReplyAddress {
      Timeouts.checkPositive(timeout);
    }
  }
}
