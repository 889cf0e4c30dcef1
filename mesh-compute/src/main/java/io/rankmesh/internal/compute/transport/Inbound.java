package io.rankmesh.internal.compute.transport;

import java.io.IOException;
import java.net.ProtocolException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reads the frames of an accepted connection, passes them to their receivers, and replies. */
final class Inbound {
  // Error codes, which are sent in the length field of a reply.
  static final int REFUSED = -1;
  static final int TOO_LARGE = -2;

  /**
   * Frames are acknowledged after this many bytes or {@link #ACK_DELAY_NANOS}, even in the middle
   * of a frame.
   */
  private static final int ACK_BYTES = 1 << 20;

  private static final long ACK_DELAY_NANOS = Duration.ofMillis(10).toNanos();

  private final Wire wire;
  private final Connections node;
  private long handled;
  private long unacknowledgedBytes;
  private long repliedNanos;

  Inbound(Wire wire, Connections node) {
    this.wire = wire;
    this.node = node;
  }

  /**
   * Tells the peer that its connection is accepted, and then reads and handles frames until the
   * connection fails.
   */
  void run() throws IOException {
    reply(0, Connections.NO_BYTES);
    while (true) {
      long target = wire.in.readLong();
      long sender = wire.in.readLong();
      int length = wire.in.readInt();
      if (length < 0) {
        throw new ProtocolException("a frame has the length " + length);
      }
      onFrame(node.receiver(target), sender, length);
    }
  }

  private void onFrame(Connections.@Nullable Receiver receiver, long sender, int length)
      throws IOException {
    byte[] bytes = receiver == null ? null : Wire.allocate(length);
    wire.read(bytes, length, this::onRead);
    byte[] response = receiver == null || bytes == null ? null : receiver.receive(sender, bytes);
    handled++;
    if (response == null) {
      reply(receiver != null && bytes == null ? TOO_LARGE : REFUSED, Connections.NO_BYTES);
    } else if (response.length > 0 || isAckDue()) {
      node.countSent(response.length);
      reply(response.length, response);
    }
  }

  /**
   * Counts received bytes, and sends a due acknowledgement in the middle of a long frame. A short
   * frame is left to {@link #onFrame}, whose acknowledgement covers it.
   */
  private void onRead(int bytes) throws IOException {
    unacknowledgedBytes += bytes;
    if (bytes == Wire.CHUNK_BYTES && isAckDue()) {
      reply(0, Connections.NO_BYTES);
    }
  }

  private boolean isAckDue() {
    return unacknowledgedBytes >= ACK_BYTES || System.nanoTime() - repliedNanos >= ACK_DELAY_NANOS;
  }

  private void reply(int lengthOrError, byte[] response) throws IOException {
    wire.out.writeLong(handled);
    wire.out.writeInt(lengthOrError);
    wire.out.write(response);
    wire.out.flush();
    unacknowledgedBytes = 0;
    repliedNanos = System.nanoTime();
  }
}
