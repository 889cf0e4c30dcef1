package io.rankmesh.internal.link.core;

import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.Labels;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * A message in a {@link Frame}, a part of one, or a notice. Both sides number the messages of an
 * epoch from 1, in the order of their heads. No array is ever modified.
 */
public sealed interface Parcel {
  /** A message that fits into a frame. */
  record Whole(Head head, byte[] bytes, List<byte[]> attachments) implements Parcel {}

  /**
   * The start of a larger message. Its fragments follow when an ack has granted it.
   *
   * @param size total length of its arrays
   * @param arrays number of its arrays: the bytes of the payload, and each attachment
   */
  record Announcement(Head head, long size, int arrays) implements Parcel {}

  /**
   * The next bytes of an announced message. They belong to one of its arrays.
   *
   * @param message number of the message
   * @param arrayLength length of the whole array
   */
  record Fragment(long message, int arrayLength, ByteBuffer bytes) implements Parcel {}

  /**
   * The next message for several recipients waits for credit, until its head arrives. Like QUIC's
   * STREAM_DATA_BLOCKED, this lets the receiver decide whether to make room.
   */
  record Blocked(int destination) implements Parcel {}

  /**
   * Describes a message. The first message that needs a name carries it, and later ones carry only
   * its number.
   *
   * @param destination number of the destination in this epoch
   * @param newDestination the destination to which the number refers, if this message is the first
   *     to use it
   * @param type number of the payload's type in this epoch
   * @param newType the type to which the number refers, if this message is the first to use it
   * @param headers the headers, which most messages do not have
   * @param awaited whether the receiver should report immediately when handling has begun
   */
  record Head(
      int destination,
      Optional<Target> newDestination,
      int type,
      Optional<PayloadType> newType,
      Labels headers,
      boolean awaited) {}

  /**
   * Identifies how the bytes of a payload are deserialized.
   *
   * @param serializerId identifier of the serializer in Akka's registry
   * @param manifest manifest for that serializer
   */
  record PayloadType(int serializerId, String manifest) {
    static PayloadType of(Payload payload) {
      return new PayloadType(payload.serializerId(), payload.manifest());
    }

    Payload payload(byte[] bytes, List<byte[]> attachments) {
      return new Payload(serializerId, manifest, bytes, attachments);
    }
  }
}
