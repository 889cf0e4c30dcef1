package io.rankmesh.protocol.cast;

import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.ValueOverlay;
import java.util.List;
import java.util.Optional;

/**
 * Answers to a question that a node returns to the sender. Ranks are those that the sender uses.
 */
public sealed interface CastReply extends MeshSerializable {
  /**
   * Answers of some members. The answer of each member is sent once; a lost answer counts as
   * missing.
   *
   * <p>This message also reports that a question did not reach a node, or may not have, even when
   * answers are combined. Members that have already answered keep their answers.
   */
  record Replies(ValueOverlay<MemberReply> replies) implements CastReply {}

  /**
   * Combined answers, and the members without an answer.
   *
   * @param pieces combined answers, in rank order
   * @param failures failures of ranks that these pieces cover
   */
  record Combined(List<Piece> pieces, ValueOverlay<MemberReply.Failure> failures)
      implements CastReply {}

  /**
   * Combined answers that a node sends directly, because the node that should have passed them on
   * has not confirmed them. The same answers may also arrive within a larger piece, before or after
   * this message. Each piece is then either wholly contained in the larger one or not at all.
   */
  record Resent(Combined replies) implements CastReply {}

  /**
   * The combined answers of ranks {@code start} to {@code end - 1}.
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
