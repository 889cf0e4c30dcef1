package io.rankmesh.internal.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Encodes numbers as varints, and strings with a length prefix. */
record WireBuffer(ByteBuffer buffer) {
  private static final int MAX_SHIFT = 63;

  void octet(int value) {
    buffer.put((byte) value);
  }

  /** Writes a varint. Small non-negative numbers take few bytes. */
  void number(long value) {
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      buffer.put((byte) ((rest & 0x7F) | 0x80));
      rest >>>= 7;
    }
    buffer.put((byte) rest);
  }

  /** Writes a number in eight bytes. */
  void fixed(long value) {
    buffer.putLong(value);
  }

  void bytes(byte[] value) {
    number(value.length);
    buffer.put(value);
  }

  void bytes(ByteBuffer value) {
    number(value.remaining());
    buffer.put(value.duplicate());
  }

  void text(String value) {
    bytes(value.getBytes(UTF_8));
  }

  <T> void list(Collection<T> elements, Consumer<T> write) {
    number(elements.size());
    elements.forEach(write);
  }

  <T> void optional(Optional<T> value, Consumer<T> write) {
    octet(value.isPresent() ? 1 : 0);
    value.ifPresent(write);
  }

  <T> Optional<T> optional(Supplier<T> value) {
    return octet() == 0 ? Optional.empty() : Optional.of(value.get());
  }

  int octet() {
    return buffer.get();
  }

  long number() {
    long value = 0;
    for (int shift = 0; shift <= MAX_SHIFT; shift += 7) {
      byte next = buffer.get();
      value |= (next & 0x7FL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new IllegalArgumentException("varint exceeds 64 bits");
  }

  int integer() {
    return (int) number();
  }

  /**
   * Returns the number of elements that follow, each of at least one byte.
   *
   * @throws IllegalArgumentException if fewer bytes are left
   */
  int count() {
    long count = number();
    if (count < 0 || count > buffer.remaining()) {
      throw new IllegalArgumentException(
          count + " elements expected, but only " + buffer.remaining() + " bytes remain");
    }
    return (int) count;
  }

  <T> List<T> list(Supplier<T> element) {
    int count = count();
    List<T> elements = new ArrayList<>(count);
    while (elements.size() < count) {
      elements.add(element.get());
    }
    return elements;
  }

  long fixed() {
    return buffer.getLong();
  }

  byte[] bytes() {
    byte[] value = new byte[count()];
    buffer.get(value);
    return value;
  }

  /**
   * Reads bytes like {@link #bytes()}, without a copy if possible. Artery reuses only its direct
   * buffers; over TCP, each frame arrives in an array of its own.
   */
  ByteBuffer slice() {
    if (buffer.isDirect()) {
      return ByteBuffer.wrap(bytes());
    }
    int count = count();
    int start = buffer.position();
    return buffer.position(start + count).slice(start, count);
  }

  String text() {
    return new String(bytes(), UTF_8);
  }
}
