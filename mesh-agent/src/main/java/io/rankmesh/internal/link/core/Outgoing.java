package io.rankmesh.internal.link.core;

import io.rankmesh.internal.link.core.Destinations.Destination;
import io.rankmesh.internal.link.core.Frame.Parcel;
import io.rankmesh.internal.link.core.Frame.PayloadType;
import io.rankmesh.internal.link.core.Frame.Target;
import io.rankmesh.protocol.routing.CurrentHeaders;
import io.rankmesh.protocol.routing.MessageEnvelope;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import io.rankmesh.topology.Labels;
import java.util.Map;
import java.util.Optional;

/** A message on the sender's node, kept until its outcome is known. */
public final class Outgoing {
  /** Approximate number of bytes that a frame needs per message besides the payload. */
  private static final int OVERHEAD = 8;

  /** Bytes of a name besides its characters, for its length and the number assigned to it. */
  private static final int NAME_BYTES = 12;

  private final ActorId sender;
  private final Target target;
  private final Payload payload;
  private final Labels headers = CurrentHeaders.get();
  private final int hopsLeft;
  private final Runnable whenBegun;
  long postedAt;
  Destination destination;
  long number;
  int type;
  boolean namesDestination;
  boolean namesType;
  boolean sent;
  private boolean begunInPart;

  /**
   * Creates a message with the {@link CurrentHeaders}. A message to a port of the node has several
   * recipients. It has begun when all of them have begun to handle it. After the other node has
   * accepted it, it may have partially begun.
   *
   * @param postedAt time of posting, by the clock that the link uses
   * @param whenBegun called on any thread when the message has begun; not called if it is returned
   */
  public Outgoing(
      ActorId sender,
      Target target,
      Payload payload,
      int hopsLeft,
      long postedAt,
      Runnable whenBegun) {
    this.sender = sender;
    this.target = target;
    this.payload = payload;
    this.hopsLeft = hopsLeft;
    this.postedAt = postedAt;
    this.whenBegun = whenBegun;
  }

  /** Notifies the poster that handling has begun. */
  void begun() {
    whenBegun.run();
  }

  public ActorId sender() {
    return sender;
  }

  /**
   * Prepares the message for another epoch. A message that has partially begun counts as sent. Only
   * an accepted message for several recipients can have partially begun.
   */
  void again(boolean wasTaken) {
    begunInPart |= wasTaken && target.isOfNode();
    sent = begunInPart;
  }

  public Target target() {
    return target;
  }

  Payload payload() {
    return payload;
  }

  /** Returns the envelope that the sender receives if the message is returned. */
  public MessageEnvelope envelope() {
    return new MessageEnvelope(sender, target.port(), payload, headers, hopsLeft);
  }

  /**
   * Returns the message in the form in which it is sent now. Artery serializes it later, on another
   * thread.
   */
  Parcel parcel() {
    return new Parcel(
        destination.number,
        namesDestination ? Optional.of(target) : Optional.empty(),
        type,
        namesType ? Optional.of(PayloadType.of(payload)) : Optional.empty(),
        payload.bytes(),
        headers);
  }

  /** Returns the approximate number of bytes of the payload and the headers. */
  public int contentSize() {
    int size = payload.bytes().length;
    for (Map.Entry<String, String> header : headers.entries().entrySet()) {
      size += 3 * (header.getKey().length() + header.getValue().length()); // at most, in UTF-8
    }
    return size;
  }

  /**
   * Returns the approximate number of bytes in a frame, including names that the message
   * introduces.
   */
  int wireSize() {
    int destinationBytes = namesDestination ? target.port().toString().length() + NAME_BYTES : 0;
    int typeBytes = namesType ? payload.manifest().length() + NAME_BYTES : 0;
    return contentSize() + OVERHEAD + destinationBytes + typeBytes;
  }

  /** Returns the number of bytes that count towards the limits of the link. */
  int size() {
    return payload.bytes().length;
  }
}
