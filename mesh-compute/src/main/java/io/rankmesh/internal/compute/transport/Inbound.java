package io.rankmesh.internal.compute.transport;

import io.rankmesh.internal.compute.graph.Primitive;
import java.io.IOException;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the frames of an accepted connection, passes them to their receivers, and replies. */
final class Inbound {
  // Error codes, which are sent in the length field of a reply.
  static final int REFUSED = -1;
  static final int TOO_LARGE = -2;

  /** Takes the place of the element type in a frame without {@link Elements}. */
  static final int NO_ELEMENTS = -1;

  /**
   * Frames are acknowledged after this many bytes or {@link #ACK_DELAY_NANOS}, even in the middle
   * of a frame.
   */
  private static final int ACK_BYTES = 1 << 20;

  private static final long ACK_DELAY_NANOS = Duration.ofMillis(10).toNanos();

  private final Wire wire;
  private final Connections node;
  private final Bodies.Reader frames;
  private final Bodies.Writer responses;
  private long handled;
  private long unacknowledgedBytes;
  private long repliedNanos;

  Inbound(Wire wire, Connections node) {
    this.wire = wire;
    this.node = node;
    this.frames = new Bodies.Reader(wire, node.sharedMemory(), this::onRead);
    this.responses = new Bodies.Writer(wire, node.sharedMemory());
  }

  /**
   * Tells the peer that its connection is accepted, and then reads and handles frames until the
   * connection fails.
   */
  void run() throws IOException {
    try (frames;
        responses) {
      reply(0, Connections.NO_BYTES);
      while (true) {
        long target = wire.in.readLong();
        long sender = wire.in.readLong();
        onFrame(node.receiver(target), sender);
      }
    }
  }

  /**
   * Reads the length of an array, and the array. Returns null if it is not wanted, or too large.
   */
  private @Nullable Object readArray(Primitive type, boolean isWanted) throws IOException {
    int length = wire.in.readInt();
    if (length < 0) {
      throw new ProtocolException("a frame has the length " + length);
    }
    Object array = isWanted ? Wire.allocate(type, length) : null;
    frames.read(type, array, length);
    return array;
  }

  private void onFrame(Connections.@Nullable Receiver receiver, long sender) throws IOException {
    byte[] bytes = (byte[]) readArray(Primitive.BYTE, receiver != null);
    int ordinal = wire.in.readByte();
    Optional<Elements> elements = Optional.empty();
    if (ordinal != NO_ELEMENTS) {
      Primitive type = Primitive.ofOrdinal(ordinal);
      elements =
          Optional.ofNullable(readArray(type, bytes != null))
              .map(array -> new Elements(type, array, true));
      bytes = elements.isPresent() ? bytes : null;
    }
    byte[] response =
        receiver == null || bytes == null ? null : receiver.receive(sender, bytes, elements);
    handled++;
    if (response == null) {
      reply(receiver != null && bytes == null ? TOO_LARGE : REFUSED, Connections.NO_BYTES);
    } else if (response.length > 0 || isAckDue()) {
      node.countSent(response.length);
      reply(response.length, response);
    }
  }

  /**
   * Counts the bytes received while a long array is being read, and sends an acknowledgement if one
   * is due. Sends none for the last part of the array, because {@link #onFrame} acknowledges the
   * whole frame.
   */
  private void onRead(int bytes, boolean isLast) throws IOException {
    unacknowledgedBytes += bytes;
    if (!isLast && isAckDue()) {
      reply(0, Connections.NO_BYTES);
    }
  }

  private boolean isAckDue() {
    return unacknowledgedBytes >= ACK_BYTES || System.nanoTime() - repliedNanos >= ACK_DELAY_NANOS;
  }

  private void reply(int lengthOrError, byte[] response) throws IOException {
    wire.out.writeLong(handled);
    wire.out.writeInt(lengthOrError);
    responses.write(Primitive.BYTE, response);
    wire.out.flush();
    unacknowledgedBytes = 0;
    repliedNanos = System.nanoTime();
  }
}
