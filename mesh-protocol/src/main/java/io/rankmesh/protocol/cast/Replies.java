package io.rankmesh.protocol.cast;

import io.rankmesh.actor.FailureKind;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ValueOverlay;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The replies and failures of some members, which their node sends to the caller of an ask over the
 * link. If the link returns this message, the members that have replied are reported as failed. The
 * first result for a member counts. Ranks are those that the caller uses.
 */
public record Replies(List<Piece> pieces, ValueOverlay<Failure> failures)
    implements MeshSerializable {
  public Replies {
    pieces = List.copyOf(pieces);
  }

  /** Returns the ranks that have replied. */
  public IntStream replied() {
    return pieces.stream().flatMapToInt(Piece::ranks);
  }

  /** Returns the number of bytes of the serialized replies. */
  public long sizeBytes() {
    return pieces.stream().mapToLong(piece -> piece.value().size()).sum();
  }

  /**
   * The equal replies of ranks {@code start} to {@code end - 1}.
   *
   * @param value the reply of each of them
   */
  public record Piece(int start, int end, Payload value) {
    public Piece {
      if (start < 0 || end <= start) {
        throw new IllegalArgumentException(
            "a piece needs 0 <= start < end, was [" + start + ", " + end + ")");
      }
    }

    public IntStream ranks() {
      return IntStream.range(start, end);
    }
  }

  /**
   * The caller will get no reply from a member.
   *
   * @param cause the reason, without the name of the member
   */
  public record Failure(FailureKind kind, String cause) {
    /** Maximum length of a cause, because the message of an exception can have any length. */
    private static final int LONGEST_CAUSE = 1000;

    /** Returns the failure for a reply that cannot be serialized or deserialized. */
    public static Failure invalidReply(Throwable why) {
      boolean isExplained = why instanceof IllegalArgumentException && why.getMessage() != null;
      String cause = "invalid reply: " + (isExplained ? why.getMessage() : why);
      return new Failure(
          FailureKind.INVALID_REPLY, cause.substring(0, Math.min(cause.length(), LONGEST_CAUSE)));
    }
  }
}
