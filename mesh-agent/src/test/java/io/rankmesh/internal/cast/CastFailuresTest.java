package io.rankmesh.internal.cast;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.actor.FailureKind;
import io.rankmesh.actor.Undeliverable;
import io.rankmesh.actor.UndeliverableReason;
import io.rankmesh.actor.UndeliverableReason.NoSuchName;
import io.rankmesh.actor.UndeliverableReason.Unknown;
import io.rankmesh.protocol.cast.CastEnvelope;
import io.rankmesh.protocol.cast.CastId;
import io.rankmesh.protocol.cast.CastReturned;
import io.rankmesh.protocol.cast.MemberReply.Failure;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.routing.ReturnedMessage;
import io.rankmesh.topology.ActorId;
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
    List<CastReturned> back = CastFailures.ofAll(cast(1, 3, 4, 9), UNKNOWN).returned();

    assertThat(back).hasSize(1);
    assertThat(back.get(0).reasons().runs())
        .containsExactly(new Run<>(3, 5, UNKNOWN), new Run<>(9, 10, UNKNOWN));
    assertThat(back.get(0).undeliverables())
        .extracting(undeliverable -> undeliverable.destination())
        .containsExactly(
            WORLD.proc(3).actor("worker", 0).inbox(),
            WORLD.proc(4).actor("worker", 0).inbox(),
            WORLD.proc(9).actor("worker", 0).inbox());
  }

  @Test
  @DisplayName("RT-5: each scattered message is returned with its member")
  void eachScatteredMessageIsReturnedWithItsMember() {
    List<Undeliverable> back =
        CastFailures.ofAll(cast(3, 3, 4, 9), UNKNOWN).returned().stream()
            .flatMap(part -> part.undeliverables().stream())
            .toList();

    assertThat(back)
        .extracting(undeliverable -> ((ReturnedMessage) undeliverable).envelope().payload())
        .containsExactly(payload(0), payload(1), payload(2));
  }

  @Test
  @DisplayName("RT-5: unreachable members are reported in rank order, in parts")
  void unreachableMembersAreReportedInParts() {
    int[] ranks = IntStream.range(0, 500).toArray();
    CastFailures failures = new CastFailures(cast(1, ranks));
    for (int rank : ranks) {
      failures.add(rank, new NoSuchName(WORLD.proc(rank)));
    }

    List<CastReturned> back = failures.returned();

    assertThat(back).hasSize(3);
    List<Run<UndeliverableReason>> all =
        back.stream().flatMap(part -> part.reasons().runs().stream()).toList();
    assertThat(all)
        .extracting(Run::start)
        .containsExactlyElementsOf(IntStream.of(ranks).boxed().toList());
  }

  @Test
  @DisplayName("RT-5: the message scattered to an unreachable member is returned")
  void theScatteredMessageIsReturned() {
    CastFailures failures = new CastFailures(cast(3, 3, 4, 9));
    failures.add(4, UNKNOWN);
    failures.add(9, UNKNOWN);

    List<CastReturned> back = failures.returned();

    assertThat(back).extracting(CastReturned::message).containsExactly(payload(1), payload(2));
    assertThat(back)
        .extracting(CastReturned::reasons)
        .containsExactly(ValueOverlay.of(4, UNKNOWN), ValueOverlay.of(9, UNKNOWN));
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

  private static CastEnvelope cast(int messages, int... ranks) {
    return cast(messages, Optional.empty(), ranks);
  }

  private static CastEnvelope cast(int messages, Optional<Slice> slice, int... ranks) {
    return new CastEnvelope(
        new CastId(1, 1),
        ActorId.parse("system[0].caster[0]"),
        "akka://mesh@here:1",
        WORLD,
        "worker",
        new ValueOverlay<>(
            IntStream.of(ranks).mapToObj(rank -> new Run<>(rank, rank + 1, 7L)).toList()),
        slice,
        IntStream.range(0, messages).mapToObj(CastFailuresTest::payload).toList(),
        List.of(),
        false,
        Optional.empty());
  }

  private static Payload payload(int index) {
    return new Payload(1, "", new byte[] {(byte) index});
  }
}
