package io.rankmesh.internal.compute.collective;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rankmesh.internal.compute.graph.Primitive;
import io.rankmesh.internal.compute.transport.ArrayPool;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A message between two {@linkplain Endpoint endpoints}. It shares no memory with the user's data,
 * so a rank in the same JVM can receive the object itself.
 *
 * @param bytes the serialized header, followed by the payload if {@code shared} is empty
 * @param shared a payload that is {@linkplain Body#shared passed by reference}, and serialized only
 *     if the packet leaves the JVM
 */
public record Packet(byte[] bytes, Optional<Body> shared) {
  /**
   * The tag that marks a packet as part of a collective. It can't clash with the tags of user
   * messages, which are never negative.
   */
  public static final int COLLECTIVE = -1;

  /** The tag of a serialized {@link PeerMessage}. */
  static final int SIGNAL = -2;

  /**
   * Identifies a sequence of messages that are received in order.
   *
   * @param source rank of the sender in its world
   * @param group identifies the {@link Group}
   */
  record Stream(int source, String group, int tag) {}

  /**
   * A received packet.
   *
   * @param number position in its {@link Sequence}, from 0
   * @param call the collective that its sender is in, if the receiver is to check it; else empty
   * @param shared the sender's own array, in place of the body
   */
  record Content(Stream stream, int number, String call, ByteBuffer body, Optional<Object> shared) {
    Content withoutBody() {
      return new Content(stream, number, call, ByteBuffer.allocate(0), Optional.empty());
    }

    /**
     * Returns the packet's payload as a primitive array, which may be the sender's own. Do not read
     * {@code body} afterwards, because its buffer may be reused.
     */
    Object takeElements(Primitive type) {
      return shared.orElseGet(
          () -> {
            int count = body.remaining() / type.bytes();
            Object array = ArrayPool.acquire(type, count);
            copyTo(type, array, 0, count);
            release(type);
            return array;
          });
    }

    void copyTo(Primitive type, Object array, int from, int count) {
      shared.ifPresentOrElse(
          elements -> System.arraycopy(elements, 0, array, from, count),
          () -> type.unpack(body.duplicate(), array, from, count));
    }

    /** Recycles the memory of a packet whose sender has kept no reference to it. */
    @SuppressWarnings("ByteBufferBackingArray") // the whole array is released, with the header
    void release(Primitive type) {
      shared.ifPresentOrElse(
          elements -> ArrayPool.release(type, elements),
          () -> ArrayPool.release(Primitive.BYTE, body.array()));
    }
  }

  /**
   * The key of a counter that numbers the packets to one rank. Each {@link Group} has one counter
   * for collectives, and one for point-to-point messages.
   */
  record Sequence(String group, boolean isCollective) {
    static Sequence of(Stream stream) {
      return new Sequence(stream.group(), stream.tag() == COLLECTIVE);
    }
  }

  static Packet of(Stream stream, int number, String call, Body body) {
    byte[] group = stream.group().getBytes(UTF_8);
    byte[] text = call.getBytes(UTF_8);
    Body header =
        new Body(
            5L * Integer.BYTES + group.length + text.length,
            out -> {
              out.putInt(stream.source()).putInt(stream.tag()).putInt(number);
              out.putInt(group.length).put(group);
              out.putInt(text.length).put(text);
            });
    return body.shared().isPresent()
        ? new Packet(header.toBuffer().array(), Optional.of(body))
        : new Packet(header.followedBy(body).toBuffer().array(), Optional.empty());
  }

  byte[] serialize() {
    return shared
        .map(body -> Body.of(ByteBuffer.wrap(bytes)).followedBy(body).toBuffer().array())
        .orElse(bytes);
  }

  /** Returns the rank of its sender. */
  int source() {
    return ByteBuffer.wrap(bytes).getInt();
  }

  Content read() {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int source = in.getInt();
    int tag = in.getInt();
    int number = in.getInt();
    String group = text(in);
    String call = text(in);
    return new Content(
        new Stream(source, group, tag), number, call, in.slice(), shared.flatMap(Body::shared));
  }

  private String text(ByteBuffer in) {
    int length = in.getInt();
    String text = new String(bytes, in.position(), length, UTF_8);
    in.position(in.position() + length);
    return text;
  }
}
