package io.rankmesh.internal.wire;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdScalarSerializer;
import java.io.IOException;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The form of a primitive array: the bits of its elements, little-endian as in the memory of common
 * processors. A large array is copied once when it is written, and at most once when it is read.
 *
 * <p>A byte[] is binary data. Any other array is an object with one property, whose name is the
 * JVM's letter for the element type, so that the bits are never read as another type.
 */
enum PackedArray {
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

  Class<?> type() {
    return type;
  }

  /** Registers this form for its {@link #type}. */
  <T> void addTo(SimpleModule module, Class<T> arrayType) {
    module.addSerializer(
        arrayType,
        new StdScalarSerializer<T>(arrayType) {
          private static final long serialVersionUID = 1L;

          @Override
          public void serialize(T array, JsonGenerator out, SerializerProvider provider)
              throws IOException {
            write(array, out);
          }
        });
    module.addDeserializer(
        arrayType,
        new StdScalarDeserializer<T>(arrayType) {
          private static final long serialVersionUID = 1L;

          @Override
          public T deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return arrayType.cast(read(in, context));
          }
        });
  }

  private String letter() {
    return type.getComponentType().descriptorString();
  }

  private void write(Object array, JsonGenerator out) throws IOException {
    long length = (long) Array.getLength(array) * elementBytes;
    if (this == BYTES) {
      Attachments.write(out, length, ((byte[]) array)::clone);
      return;
    }
    out.writeStartObject(array, 1);
    out.writeFieldName(letter());
    Attachments.write(out, length, () -> pack(array, length));
    out.writeEndObject();
  }

  private Object read(JsonParser in, DeserializationContext context) throws IOException {
    String written = "another type";
    if (in.hasToken(JsonToken.START_OBJECT)) {
      String letter = in.nextFieldName();
      in.nextToken();
      for (PackedArray other : values()) {
        if (other != BYTES && other.letter().equals(letter)) {
          written = other.type.getTypeName();
        }
      }
    } else if (in.hasToken(JsonToken.VALUE_EMBEDDED_OBJECT) || Attachments.isAttached(in)) {
      written = BYTES.type.getTypeName();
    }
    if (!written.equals(type.getTypeName())) {
      return context.reportInputMismatch(
          type,
          "written as %s, but declared as %s; use the same version of the class on both sides",
          written,
          type.getTypeName());
    }
    if (this == BYTES) {
      return Attachments.readToKeep(in, context);
    }
    byte[] data = Attachments.readToCopy(in, context);
    if (data.length % elementBytes != 0 || in.nextToken() != JsonToken.END_OBJECT) {
      return context.reportInputMismatch(type, "malformed %s", written);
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
