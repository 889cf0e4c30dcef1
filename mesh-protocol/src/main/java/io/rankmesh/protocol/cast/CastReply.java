package io.rankmesh.protocol.cast;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ValueOverlay;
import java.util.List;
import java.util.Optional;

/** Replies to an ask that a node returns to the sender. Ranks are those that the sender uses. */
public sealed interface CastReply extends MeshSerializable {
  /**
   * Replies from some members. The reply of each member is sent once; a lost reply counts as
   * missing.
   *
   * <p>This message also reports that an ask did not reach a node, or may not have, even when
   * replies are combined. Members that have already replied keep their replies.
   */
  record Replies(ValueOverlay<MemberReply> replies) implements CastReply {}

  /**
   * Combined replies, and the members without a reply.
   *
   * @param pieces combined replies, in rank order
   * @param failures failures of ranks that these pieces cover
   */
  record Combined(List<Piece> pieces, ValueOverlay<MemberReply.Failure> failures)
      implements CastReply {}

  /**
   * Combined replies that a node sends directly, because the node that should have passed them on
   * has not confirmed them. The same replies may also arrive within a larger piece, before or after
   * this message. Each piece is then either wholly contained in the larger one or not at all.
   */
  record Resent(Combined replies) implements CastReply {}

  /**
   * The combined replies of ranks {@code start} to {@code end - 1}.
   *
   * @param end last rank plus 1
   * @param value empty when all of these ranks have failed
   */
  record Piece(int start, int end, Optional<Payload> value) {
    public Piece {
      if (start < 0 || end <= start) {
        throw new IllegalArgumentException(
            "a piece needs 0 <= start < end, was [" + start + ", " + end + ")");
      }
    }
  }
}
