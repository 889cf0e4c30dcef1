package io.rankmesh.internal.compute.collective;

import static java.util.Objects.requireNonNull;

import io.rankmesh.internal.compute.graph.GraphCodec;
import io.rankmesh.internal.compute.graph.Primitive;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;

/**
 * A value as a primitive array: the value itself, or else its serialized bytes. On the wire, a
 * header with the type and length precedes the elements.
 */
record Encoded(Primitive type, Object array, boolean isSerialized) {
  private static final int HEADER_BYTES = 2 + Integer.BYTES;

  /**
   * Wraps a primitive array, or serializes any other value. Throws IllegalArgumentException if the
   * value can't be serialized.
   */
  static Encoded of(Object value, GraphCodec codec) {
    return Primitive.ofArray(requireNonNull(value, "null can't be sent; use Optional.empty()"))
        .map(type -> new Encoded(type, value, false))
        .orElseGet(() -> new Encoded(Primitive.BYTE, codec.serialize(value), true));
  }

  /**
   * The element type and length that precede an encoded value on the wire, so that the receiver can
   * allocate its array.
   */
  record Header(Primitive type, boolean isSerialized, int length) {
    static Header read(ByteBuffer in) {
      return new Header(Primitive.ofOrdinal(in.get()), in.get() != 0, in.getInt());
    }

    Encoded allocate() {
      return new Encoded(type, type.newArray(length), isSerialized);
    }

    @Override
    public String toString() {
      return isSerialized ? "value" : type + "[" + length + "]";
    }
  }

  /** Reads a {@link #body}, without changing the position of the buffer. */
  static Object read(ByteBuffer body, GraphCodec codec) {
    ByteBuffer in = body.duplicate();
    Encoded encoded = Header.read(in).allocate();
    encoded.type.unpack(in, encoded.array, 0, encoded.length());
    return encoded.value(codec);
  }

  Object value(GraphCodec codec) {
    return isSerialized ? codec.deserialize((byte[]) array, Object.class) : array;
  }

  int length() {
    return Array.getLength(array);
  }

  Body header() {
    return new Body(
        HEADER_BYTES,
        out -> out.put((byte) type.ordinal()).put((byte) (isSerialized ? 1 : 0)).putInt(length()));
  }

  Body elements() {
    return Body.of(type, array, 0, length());
  }

  Body body() {
    return header().followedBy(elements());
  }
}
