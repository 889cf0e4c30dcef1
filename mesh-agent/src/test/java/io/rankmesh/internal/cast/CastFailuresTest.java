package io.rankmesh.internal.cast;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.FailureKind;
import io.rankmesh.actor.UndeliverableReason.Unknown;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastId;
import io.rankmesh.protocol.cast.MemberReply.Failure;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.topology.Run;
import io.rankmesh.topology.Selection;
import io.rankmesh.topology.Shape;
import io.rankmesh.topology.Slice;
import io.rankmesh.topology.ValueOverlay;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class CastFailuresTest {
  private static final WorldId WORLD = new WorldId("train");
  private static final Unknown UNKNOWN = new Unknown();

  @Test
  @DisplayName("RT-5: a cast is returned from a node in one message for all members")
  void aCastIsReturnedInOneMessage() {
    assertThat(CastFailures.ofAll(cast(1, Optional.empty(), 3, 4, 9), UNKNOWN).reasons().runs())
        .containsExactly(new Run<>(3, 5, UNKNOWN), new Run<>(9, 10, UNKNOWN));
  }

  @Test
  @DisplayName("AM-4: a returned question is a failure of each rank in the slice")
  void aReturnedQuestionIsAFailureOfEachRank() {
    Slice slice = Slice.all(Shape.parse("gpu=10")).select("gpu", Selection.list(9, 4, 3));

    CastEnvelope cast = cast(1, Optional.of(slice), 3, 4, 9);
    assertThat(CastFailures.ofAll(cast, UNKNOWN).replies())
        .containsOnlyKeys(0, 1, 2)
        .hasEntrySatisfying(
            0,
            failure ->
                assertThat(failure)
                    .isEqualTo(
                        new Failure(
                            FailureKind.UNDELIVERABLE,
                            "train[9].worker[0]: the request could not be delivered: " + UNKNOWN)));
  }

  private static CastEnvelope cast(int messages, Optional<Slice> slice, int... ranks) {
    return new CastEnvelope(
        new CastId(1, 1),
        "akka://mesh@here:1",
        WORLD,
        "worker",
        new ValueOverlay<>(
            IntStream.of(ranks).mapToObj(rank -> new Run<>(rank, rank + 1, 7L)).toList()),
        slice,
        IntStream.range(0, messages).mapToObj(CastFailuresTest::payload).toList(),
        List.of(),
        Optional.empty(),
        false,
        Optional.empty());
  }

  private static Payload payload(int index) {
    return new Payload(1, "", new byte[] {(byte) index});
  }
}
