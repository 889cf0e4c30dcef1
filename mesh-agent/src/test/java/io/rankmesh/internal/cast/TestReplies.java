package io.rankmesh.internal.cast;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.FailureKind;
import io.rankmesh.internal.cast.ReplyParts.ReplyCodec;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastId;
import io.rankmesh.protocol.cast.CastReply;
import io.rankmesh.protocol.cast.MemberReply.Failure;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.Run;
import io.rankmesh.topology.ValueOverlay;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;

/** Sample answers of members. */
final class TestReplies {
  static final int LARGEST = 200_000;
  private static final int FRAME = 256 * 1024;
  static final CastEnvelope CAST =
      new CastEnvelope(
          new CastId(1, 1),
          "akka://mesh@here:1",
          new WorldId("train"),
          "worker",
          ValueOverlay.of(0, 7L),
          Optional.empty(),
          List.of(new Payload(1, "", new byte[0])),
          List.of(),
          Optional.empty(),
          false,
          Optional.empty());

  /** A type without a serializer. */
  record Secret(int number) {}

  private TestReplies() {}

  /** Returns texts, failures and answers that can't be serialized, with gaps between the ranks. */
  static SortedMap<Integer, Object> answers(Random random, int ranks) {
    SortedMap<Integer, Object> answers = new TreeMap<>();
    for (int rank = 0; rank < ranks; rank++) {
      switch (random.nextInt(8)) {
        case 0 -> {} // nothing yet
        case 1 -> answers.put(rank, new Failure(FailureKind.ACTOR_TERMINATED, "of " + rank));
        case 2 -> answers.put(rank, new Secret(random.nextInt(2)));
        default -> answers.put(rank, "<" + random.nextInt(3) + ">");
      }
    }
    return answers;
  }

  static <T> SortedMap<Integer, T> each(ValueOverlay<T> overlay) {
    SortedMap<Integer, T> values = new TreeMap<>();
    for (Run<T> run : overlay.runs()) {
      for (int rank = run.start(); rank < run.end(); rank++) {
        values.put(rank, run.value());
      }
    }
    return values;
  }

  static void verifyFits(ReplyCodec codec, CastReply reply) {
    assertThat(codec.codec().encode(reply).bytes().length).isLessThan(FRAME);
  }
}
