package io.rankmesh.internal.compute.collective;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.rankmesh.internal.compute.transport.Elements;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A message between two {@linkplain Endpoint endpoints}. It shares no memory with the user's data,
 * so a rank in the same JVM can receive the object itself.
 *
 * @param bytes the serialized header, followed by the payload unless that is in {@code elements}
 */
public record Packet(byte[] bytes, Optional<Elements> elements) {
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
  @JsonTypeName("packet.stream")
  record Stream(int source, String group, int tag) {}

  /**
   * A received packet.
   *
   * @param number position in its {@link Sequence}, from 0
   * @param call the collective that its sender is in, if the receiver is to check it; else empty
   * @param elements the payload, if it was sent as an array instead of in {@code body}. Within a
   *     JVM, this is the sender's array, not a copy.
   */
  record Content(
      Stream stream, int number, String call, ByteBuffer body, Optional<Elements> elements) {
    Content withoutBody() {
      return new Content(stream, number, call, ByteBuffer.allocate(0), Optional.empty());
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
    Body bytes = body.elements().isPresent() ? header : header.followedBy(body);
    return new Packet(bytes.toBuffer().array(), body.elements());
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
    return new Content(new Stream(source, group, tag), number, call, in.slice(), elements);
  }

  private String text(ByteBuffer in) {
    int length = in.getInt();
    String text = new String(bytes, in.position(), length, UTF_8);
    in.position(in.position() + length);
    return text;
  }
}
