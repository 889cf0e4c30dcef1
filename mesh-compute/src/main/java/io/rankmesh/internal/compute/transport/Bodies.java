package io.rankmesh.internal.compute.transport;

import io.rankmesh.internal.compute.graph.Primitive;
import java.io.IOException;
import java.lang.reflect.Array;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the arrays of frames and responses. A large array travels in chunks, each of
 * which takes {@link SharedSlots} if it can, and else the socket. A byte on the socket says which.
 */
final class Bodies {
  /** Smaller arrays are written to the socket as they are. */
  static final int LARGE_BYTES = 32 << 10;

  private static final int ON_SOCKET = 0;
  private static final int IN_SLOT = 1;

  /**
   * The marker byte with which a writer offers shared memory before its first chunk. The writer's
   * process id and the id of its {@code SharedSlots} follow.
   */
  static final int OFFER = 2;

  private Bodies() {}

  /** What a writer and a reader have in common: their slots, and a buffer for packed elements. */
  abstract static class Side implements AutoCloseable {
    final Wire wire;
    final Path directory;
    Optional<SharedSlots> slots = Optional.empty();
    boolean isOffered;
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    Side(Wire wire, Path directory) {
      this.wire = wire;
      this.directory = directory;
    }

    ByteBuffer buffer(int bytes) {
      buffer = buffer.capacity() < bytes ? ByteBuffer.allocate(bytes) : buffer;
      return buffer.clear();
    }

    /** Frees the shared memory. Call it on the thread that handles the large arrays. */
    @Override
    public void close() {
      slots.ifPresent(SharedSlots::close);
      slots = Optional.empty();
    }
  }

  /** Writes arrays, on one thread at a time. */
  static final class Writer extends Side {
    Writer(Wire wire, Path directory) {
      super(wire, directory);
    }

    void write(Primitive type, Object array) throws IOException {
      int length = Array.getLength(array);
      if ((long) length * type.bytes() < LARGE_BYTES) {
        toSocket(type, array, 0, length);
        return;
      }
      offer();
      int chunk = SharedSlots.SLOT_BYTES / type.bytes();
      for (int from = 0, count; from < length; from += count) {
        count = Math.min(chunk, length - from);
        Optional<ByteBuffer> slot = slots.isPresent() ? slots.get().nextToFill() : Optional.empty();
        if (slot.isPresent()) {
          type.pack(array, from, count, slot.get());
          wire.out.writeByte(IN_SLOT);
          wire.out.flush();
        } else {
          wire.out.writeByte(ON_SOCKET);
          toSocket(type, array, from, count);
        }
        if (from > 0) {
          wire.onProgress();
        }
      }
    }

    private void offer() throws IOException {
      if (!isOffered && wire.isLocal()) {
        isOffered = true;
        slots = SharedSlots.create(directory);
        if (slots.isPresent()) {
          wire.out.writeByte(OFFER);
          wire.out.writeLong(ProcessHandle.current().pid());
          wire.out.writeLong(slots.get().id().getMostSignificantBits());
          wire.out.writeLong(slots.get().id().getLeastSignificantBits());
        }
      }
    }

    @SuppressWarnings("ByteBufferBackingArray") // the buffer is a whole array
    private void toSocket(Primitive type, Object array, int from, int count) throws IOException {
      if (array instanceof byte[] bytes) {
        wire.out.write(bytes, from, count);
        return;
      }
      int most = Wire.CHUNK_BYTES / type.bytes();
      for (int done = 0; done < count; done += most) {
        int part = Math.min(most, count - done);
        ByteBuffer packed = buffer(part * type.bytes());
        type.pack(array, from + done, part, packed);
        wire.out.write(packed.array(), 0, packed.position());
      }
    }
  }

  /** Reads what a {@link Writer} has written, on one thread. */
  static final class Reader extends Side {
    /**
     * A callback that is told how many bytes of an array have just been read. For data from the
     * socket, it is called at least once every {@link Wire#CHUNK_BYTES}.
     */
    interface Progress {
      void onRead(int bytes, boolean isLast) throws IOException;
    }

    private final Progress progress;

    Reader(Wire wire, Path directory, Progress progress) {
      super(wire, directory);
      this.progress = progress;
    }

    /** Reads {@code length} elements into an array, or skips them if that is null. */
    void read(Primitive type, @Nullable Object array, int length) throws IOException {
      boolean isLarge = (long) length * type.bytes() >= LARGE_BYTES;
      int chunk = SharedSlots.SLOT_BYTES / type.bytes();
      for (int from = 0, count; from < length; from += count) {
        count = Math.min(chunk, length - from);
        if (isLarge && isInSlot()) {
          ByteBuffer slot = slots.orElseThrow().next();
          if (array != null) {
            type.unpack(slot, array, from, count);
          }
          slots.orElseThrow().onEmptied();
          progress.onRead(count * type.bytes(), from + count == length);
        } else {
          fromSocket(type, array, from, count, length);
        }
      }
    }

    /** Reads the byte that precedes a chunk, and joins the writer's slots if it offers them. */
    private boolean isInSlot() throws IOException {
      int way = wire.in.readByte();
      if (way == OFFER && !isOffered) {
        isOffered = true;
        long pid = wire.in.readLong();
        slots = SharedSlots.join(directory, pid, new UUID(wire.in.readLong(), wire.in.readLong()));
        return isInSlot();
      }
      if (way != ON_SOCKET && (way != IN_SLOT || slots.isEmpty())) {
        throw new ProtocolException("a chunk starts with " + way);
      }
      return way == IN_SLOT;
    }

    @SuppressWarnings("ByteBufferBackingArray") // the buffer is a whole array
    private void fromSocket(Primitive type, @Nullable Object array, int from, int count, int length)
        throws IOException {
      int most = Wire.CHUNK_BYTES / type.bytes();
      for (int done = 0; done < count; done += most) {
        int part = Math.min(most, count - done);
        int bytes = part * type.bytes();
        if (array == null) {
          wire.in.skipNBytes(bytes);
        } else if (array instanceof byte[] target) {
          wire.in.readFully(target, from + done, part);
        } else {
          ByteBuffer packed = buffer(bytes);
          wire.in.readFully(packed.array(), 0, bytes);
          type.unpack(packed, array, from + done, part);
        }
        progress.onRead(bytes, from + done + part == length);
      }
    }
  }
}
