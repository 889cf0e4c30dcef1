package io.rankmesh.internal.link.core;

import io.rankmesh.protocol.routing.MessageEnvelope.Headers;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ActorId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * One element of a {@link Frame}: a whole message, the announcement or a fragment of a large
 * message, or the number of a destination. Sender and receiver number the messages of an epoch from
 * 1, in the order of their {@linkplain Head heads}. No array is ever modified.
 */
public sealed interface Chunk {
  /** Returns the number of envelopes in the chunks. A part of a large message counts as one. */
  static int envelopes(List<Chunk> chunks) {
    int count = 0;
    for (Chunk chunk : chunks) {
      if (chunk instanceof Whole whole) {
        count += whole.head().destinations().size();
      } else if (!(chunk instanceof Name)) {
        count++;
      }
    }
    return count;
  }

  /** A message that fits into a frame. */
  record Whole(Head head, byte[] bytes, List<byte[]> attachments) implements Chunk {}

  /**
   * Announces a message that exceeds a frame. Its fragments follow when the receiver has granted
   * the memory for them in an ack.
   *
   * @param size total length of its arrays
   * @param arrays number of its arrays: the bytes of the payload, and each attachment
   */
  record Announcement(Head head, long size, int arrays) implements Chunk {}

  /**
   * The next bytes of an announced message. They belong to one of its arrays.
   *
   * @param message number of the message
   * @param arrayLength length of the whole array
   */
  record Fragment(long message, int arrayLength, ByteBuffer bytes) implements Chunk {}

  /** Assigns a number to a destination, before the first message to it. */
  record Name(int destination, Target target) implements Chunk {}

  /**
   * The header of a message. Describes the envelopes that share its payload, one for each
   * destination. What the other node already knows is left out.
   *
   * @param destinations numbers of the destinations in this epoch
   * @param type number of the payload's type in this epoch
   * @param newType the type to which the number refers, if this message is the first to use it
   * @param newSender the sender, unless it is that of the previous head
   * @param newHeaders the headers, unless they are those of the previous head
   * @param awaited whether the receiver should report immediately when handling has begun
   */
  record Head(
      List<Integer> destinations,
      int type,
      Optional<PayloadType> newType,
      Optional<ActorId> newSender,
      Optional<Headers> newHeaders,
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
