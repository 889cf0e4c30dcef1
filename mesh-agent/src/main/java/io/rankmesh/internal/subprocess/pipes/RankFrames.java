package io.rankmesh.internal.subprocess.pipes;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Tells the host which rank of a shared JVM has written which bytes. A frame has a marker, the
 * rank, a length and the bytes. What native code and other threads write lies between the frames.
 */
public final class RankFrames {
  /** The rank of bytes outside a frame. */
  static final int UNKNOWN = -1;

  /** The start of a frame. Its first byte never occurs in UTF-8. */
  private static final byte[] MARKER = {-1, 'r', 'a', 'n', 'k', 0, -2, 27};

  private static final int HEADER_BYTES = MARKER.length + Integer.BYTES + Character.BYTES;

  /**
   * Maximum size of a frame, including its header. POSIX guarantees that a write of this size to a
   * pipe is not interleaved with others.
   */
  private static final int FRAME_BYTES = 512;

  private RankFrames() {}

  record Piece(int rank, byte[] bytes) {}

  /** Frames each write with the rank of the calling thread, if it has one. */
  public static final class Writer extends OutputStream {
    private final OutputStream pipe;
    private final Supplier<Optional<Integer>> currentRank;

    /** Creates a stream that writes to {@code pipe}, which must not be buffered. */
    public Writer(OutputStream pipe, Supplier<Optional<Integer>> currentRank) {
      this.pipe = pipe;
      this.currentRank = currentRank;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value});
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
      Optional<Integer> rank = currentRank.get();
      if (rank.isEmpty()) {
        pipe.write(bytes, from, length);
        return;
      }
      for (int left = length; left > 0; left -= FRAME_BYTES - HEADER_BYTES) {
        int count = Math.min(left, FRAME_BYTES - HEADER_BYTES);
        ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + count).put(MARKER);
        pipe.write(
            frame
                .putInt(rank.get())
                .putChar((char) count)
                .put(bytes, from + length - left, count)
                .array());
      }
    }
  }

  /** Splits one stream, however it is cut into reads. Thread-safe. */
  static final class Reader {
    private byte[] held = new byte[0]; // may be the beginning of a frame

    synchronized List<Piece> read(byte[] more) {
      ByteBuffer in = ByteBuffer.allocate(held.length + more.length).put(held).put(more).flip();
      byte[] bytes = in.array();
      List<Piece> pieces = new ArrayList<>();
      int at = 0;
      while (at < bytes.length) {
        int marker = nextMarker(bytes, at);
        if (marker > at) {
          pieces.add(new Piece(UNKNOWN, Arrays.copyOfRange(bytes, at, marker)));
        }
        at = marker;
        int body = at + HEADER_BYTES;
        if (body > bytes.length || body + in.getChar(body - Character.BYTES) > bytes.length) {
          break;
        }
        int end = body + in.getChar(body - Character.BYTES);
        pieces.add(new Piece(in.getInt(at + MARKER.length), Arrays.copyOfRange(bytes, body, end)));
        at = end;
      }
      held = Arrays.copyOfRange(bytes, at, bytes.length);
      return pieces;
    }

    /** Returns where a marker begins, even if the bytes end inside it; otherwise their end. */
    private static int nextMarker(byte[] bytes, int from) {
      for (int at = from; at < bytes.length; at++) {
        int length = Math.min(MARKER.length, bytes.length - at);
        if (bytes[at] == MARKER[0] && Arrays.equals(bytes, at, at + length, MARKER, 0, length)) {
          return at;
        }
      }
      return bytes.length;
    }

    /** Returns and clears the bytes of an incomplete frame, at the end of the stream. */
    synchronized List<Piece> rest() {
      List<Piece> rest = held.length == 0 ? List.of() : List.of(new Piece(UNKNOWN, held));
      held = new byte[0];
      return rest;
    }
  }
}
