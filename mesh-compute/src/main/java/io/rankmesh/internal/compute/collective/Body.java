package io.rankmesh.internal.compute.collective;

import io.rankmesh.internal.compute.graph.Primitive;
import io.rankmesh.internal.compute.transport.ArrayPool;
import io.rankmesh.internal.compute.transport.Elements;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The payload of a packet between ranks, as a function that writes it into a buffer. Deferring the
 * write saves a copy of an array.
 *
 * @param size number of bytes that {@code writer} puts into a buffer, or that the elements have
 * @param elements an array that travels as it is, in place of anything that {@code writer} would
 *     write
 */
record Body(long size, Consumer<ByteBuffer> writer, Optional<Elements> elements) {
  /**
   * The size limit of {@link #toBuffer}, in bytes. Not all JVMs can allocate an array of a full 2
   * GiB.
   */
  private static final long LARGEST = 2047L << 20;

  Body(long size, Consumer<ByteBuffer> writer) {
    this(size, writer, Optional.empty());
  }

  /** Returns a body that writes the remaining bytes of a buffer, without changing its position. */
  static Body of(ByteBuffer bytes) {
    return new Body(bytes.remaining(), out -> out.put(bytes.duplicate()));
  }

  /** Returns a body that writes {@code count} elements of an array, starting at {@code from}. */
  static Body of(Primitive type, Object array, int from, int count) {
    return new Body((long) count * type.bytes(), out -> type.pack(array, from, count, out));
  }

  /**
   * Returns a body that sends an array without copying it. The array must therefore not be one that
   * the user's code can change.
   */
  static Body of(Elements elements) {
    return new Body(elements.bytes(), out -> {}, Optional.of(elements));
  }

  Body followedBy(Body next) {
    return new Body(size + next.size, writer.andThen(next.writer));
  }

  ByteBuffer toBuffer() {
    if (size > LARGEST) {
      throw new IllegalArgumentException(
          "cannot send %s bytes in one message; send the array in parts".formatted(size));
    }
    ByteBuffer buffer = ByteBuffer.wrap(ArrayPool.acquire((int) size));
    writer.accept(buffer);
    return buffer.flip();
  }
}
