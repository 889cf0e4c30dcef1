package io.rankmesh.protocol.wire;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.SerializerProvider;
import java.io.IOException;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;

/**
 * The form of a primitive array: the bits of its elements, little-endian as in the memory of common
 * processors. A large array is copied once when it is written, and once when it is read.
 */
enum PackedArray implements Form {
  BOOLEANS(boolean[].class, 1),
  BYTES(byte[].class, Byte.BYTES),
  CHARS(char[].class, Character.BYTES),
  SHORTS(short[].class, Short.BYTES),
  INTS(int[].class, Integer.BYTES),
  LONGS(long[].class, Long.BYTES),
  FLOATS(float[].class, Float.BYTES),
  DOUBLES(double[].class, Double.BYTES);

  private final Class<?> type;
  private final int elementBytes;

  PackedArray(Class<?> type, int elementBytes) {
    this.type = type;
    this.elementBytes = elementBytes;
  }

  static Optional<PackedArray> of(Class<?> type) {
    return Arrays.stream(values()).filter(form -> form.type == type).findFirst();
  }

  @Override
  public void write(Object array, JsonGenerator out, SerializerProvider provider)
      throws IOException {
    long length = (long) Array.getLength(array) * elementBytes;
    Attachments.write(
        out, length, () -> this == BYTES ? ((byte[]) array).clone() : pack(array, length));
  }

  @Override
  public Object read(JsonParser in, DeserializationContext context) throws IOException {
    byte[] data = Attachments.readToCopy(in, context);
    if (this == BYTES) {
      return Attachments.isAttached(in) ? data.clone() : data;
    }
    if (data.length % elementBytes != 0) {
      return context.reportInputMismatch(
          type, "%s bytes are not a %s", data.length, type.getTypeName());
    }
    return unpack(data);
  }

  private byte[] pack(Object array, long length) {
    ByteBuffer data = ByteBuffer.allocate(Math.toIntExact(length)).order(ByteOrder.LITTLE_ENDIAN);
    switch (this) {
      case CHARS -> data.asCharBuffer().put((char[]) array);
      case SHORTS -> data.asShortBuffer().put((short[]) array);
      case INTS -> data.asIntBuffer().put((int[]) array);
      case LONGS -> data.asLongBuffer().put((long[]) array);
      case FLOATS -> data.asFloatBuffer().put((float[]) array);
      case DOUBLES -> data.asDoubleBuffer().put((double[]) array);
      default -> {
        for (boolean element : (boolean[]) array) {
          data.put((byte) (element ? 1 : 0));
        }
      }
    }
    return data.array();
  }

  private Object unpack(byte[] bytes) {
    ByteBuffer data = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    Object array = Array.newInstance(type.getComponentType(), bytes.length / elementBytes);
    switch (this) {
      case CHARS -> data.asCharBuffer().get((char[]) array);
      case SHORTS -> data.asShortBuffer().get((short[]) array);
      case INTS -> data.asIntBuffer().get((int[]) array);
      case LONGS -> data.asLongBuffer().get((long[]) array);
      case FLOATS -> data.asFloatBuffer().get((float[]) array);
      case DOUBLES -> data.asDoubleBuffer().get((double[]) array);
      default -> {
        boolean[] booleans = (boolean[]) array;
        for (int i = 0; i < booleans.length; i++) {
          booleans[i] = bytes[i] != 0;
        }
      }
    }
    return array;
  }
}
