package io.rankmesh.internal.compute.collective;

import io.rankmesh.internal.compute.graph.Primitive;
import io.rankmesh.internal.compute.transport.ArrayPool;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The payload of a packet between ranks, as a function that writes it into a buffer. Deferring the
 * write saves a copy of an array.
 *
 * @param size number of bytes that {@code writer} puts into a buffer
 * @param shared the source array, if a rank in the same JVM may receive it without a copy
 */
record Body(long size, Consumer<ByteBuffer> writer, Optional<Object> shared) {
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
   * Returns a body that passes its array to a rank in the same JVM without a copy. The array must
   * not be the user's, and the sender must not change it afterwards.
   */
  static Body shared(Primitive type, Object array) {
    Body elements = of(type, array, 0, Array.getLength(array));
    return new Body(elements.size, elements.writer, Optional.of(array));
  }

  /**
   * Like {@link #shared(Primitive, Object)}, but writing the body returns the array to the {@link
   * ArrayPool}. Write it at most once.
   */
  static Body owning(Primitive type, Object array) {
    Body elements = shared(type, array);
    return new Body(
        elements.size,
        elements.writer.andThen(out -> ArrayPool.release(type, array)),
        elements.shared);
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
