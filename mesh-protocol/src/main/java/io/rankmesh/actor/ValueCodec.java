package io.rankmesh.actor;

import static java.nio.charset.StandardCharsets.UTF_8;

import akka.actor.typed.ActorSystem;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.wire.PayloadCodec;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts values to bytes and back, with the same rules as for messages. Use it to store a value,
 * or to give each receiver its own copy. Thread-safe; works on the caller's thread.
 */
public final class ValueCodec {
  private final PayloadCodec codec;

  private ValueCodec(PayloadCodec codec) {
    this.codec = codec;
  }

  /** Returns a codec that uses the serializers and class loader of an ActorSystem. */
  public static ValueCodec of(ActorSystem<?> system) {
    return new ValueCodec(new PayloadCodec(system));
  }

  /**
   * Serializes a value, including its type.
   *
   * @throws IllegalArgumentException if the value can't be serialized or exceeds {@code
   *     mesh.max-message-size}; names the type and the cause
   */
  public byte[] serialize(Object value) {
    Payload payload = codec.encode(value);
    List<byte[]> parts = new ArrayList<>();
    parts.add(payload.manifest().getBytes(UTF_8));
    parts.add(payload.bytes());
    parts.addAll(payload.attachments());
    long size = Integer.BYTES * (1L + parts.size()) + parts.get(0).length + payload.size();
    ByteBuffer out = ByteBuffer.allocate(Math.toIntExact(size)).putInt(payload.serializerId());
    parts.forEach(part -> out.putInt(part.length).put(part));
    return out.array();
  }

  /**
   * Deserializes a value. A primitive type stands for its wrapper.
   *
   * @throws IllegalArgumentException if the bytes can't be read, or contain another type
   */
  public <T> T deserialize(byte[] bytes, Class<T> type) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    Payload payload;
    try {
      int serializerId = in.getInt();
      String manifest = new String(part(in), UTF_8);
      byte[] body = part(in);
      List<byte[]> attachments = new ArrayList<>();
      while (in.hasRemaining()) {
        attachments.add(part(in));
      }
      payload = new Payload(serializerId, manifest, body, attachments);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException(
          "cannot read a %s: the %s bytes are not a serialized value"
              .formatted(type.getTypeName(), bytes.length),
          e);
    }
    return codec.decode(payload, type);
  }

  private static byte[] part(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] part = new byte[length];
    in.get(part);
    return part;
  }
}
