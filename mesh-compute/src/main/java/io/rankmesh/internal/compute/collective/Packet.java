package io.rankmesh.internal.compute.collective;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;

/**
 * A message between two {@linkplain Endpoint endpoints}, in its serialized form. It shares no
 * memory with the sender's data, so a rank in the same JVM can receive the object itself.
 */
public record Packet(byte[] bytes) {
  /** The tag of the messages of collectives. Those of users are not negative. */
  public static final int COLLECTIVE = -1;

  /** The tag of a serialized {@link Signal}. */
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
   */
  record Content(Stream stream, int number, String call, ByteBuffer body) {}

  /** The packets to one rank that are sent one after the other, and are therefore numbered. */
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
    return new Packet(header.followedBy(body).toBuffer().array());
  }

  Content read() {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    int source = in.getInt();
    int tag = in.getInt();
    int number = in.getInt();
    String group = text(in);
    String call = text(in);
    return new Content(new Stream(source, group, tag), number, call, in.slice());
  }

  private String text(ByteBuffer in) {
    int length = in.getInt();
    String text = new String(bytes, in.position(), length, UTF_8);
    in.position(in.position() + length);
    return text;
  }
}
