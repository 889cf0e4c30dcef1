package io.rankmesh.internal.cast;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import io.rankmesh.actor.FailureKind;
import io.rankmesh.actor.Reducer;
import io.rankmesh.actor.Reducers;
import io.rankmesh.protocol.cast.BranchMessage.Replied;
import io.rankmesh.protocol.cast.CastReply.Failure;
import io.rankmesh.protocol.cast.CastReply.Piece;
import io.rankmesh.protocol.cast.CastReply.Replies;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.testing.TestKits;
import java.util.List;
import java.util.Random;
import java.util.function.BinaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplyBatchTest {
  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = TestKits.create();

  private final PayloadCodec codec = new PayloadCodec(KIT.system());
  private final ReplyBatch batch = new ReplyBatch();

  /** A type without a serializer. */
  private record Secret(int number) {}

  private record Combining<R>(R identity, BinaryOperator<R> op) implements Reducer<R> {
    @Override
    public R combine(R left, R right) {
      return op.apply(left, right);
    }
  }

  @Test
  @DisplayName("AM-4: equal replies of neighbours are sent once")
  void equalRepliesAreOnePiece() {
    IntStream.range(0, 10_000).forEach(rank -> batch.addReply(rank, codec.encode("same")));
    batch.addReply(10_000, codec.encode("other"));

    assertThat(only(batch.separate()).pieces())
        .containsExactly(piece(0, 10_000, "same"), piece(10_000, 10_001, "other"));
  }

  @Test
  @DisplayName("AM-21: each large reply is a message of its own, after the small ones")
  void largeRepliesShareNoMessage() {
    String large = "x".repeat(ReplyBatch.FULL_BYTES);
    List<String> replies = List.of(large + 0, "a", large + 2, "b");
    IntStream.range(0, 4).forEach(i -> batch.addReply(i, codec.encode(replies.get(i))));
    batch.addFailure(4, new Failure(FailureKind.ACTOR_TERMINATED, "has terminated"));

    assertThat(batch.separate().stream().map(message -> message.ranks().boxed().toList()))
        .containsExactly(List.of(1, 3, 4), List.of(0), List.of(2));
  }

  @ParameterizedTest(name = "AM-4: seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
  @DisplayName("AM-4: replies are combined in rank order, also those from other nodes")
  void combinesInRankOrder(long seed) {
    Random random = new Random(seed);
    List<ReplyBatch> nodes = Stream.generate(ReplyBatch::new).limit(3).toList();
    ReplyBatch oneNode = new ReplyBatch();
    StringBuilder expected = new StringBuilder();
    for (int rank = 0; rank < 400; rank++) {
      int kind = random.nextInt(16); // 0 has not replied
      for (ReplyBatch to : List.of(oneNode, nodes.get(random.nextInt(3)))) {
        if (kind == 1) {
          to.addFailure(rank, new Failure(FailureKind.ACTOR_TERMINATED, "of " + rank));
        } else if (kind > 1) {
          to.addReply(rank, codec.encode("<" + rank + ">"));
        }
      }
      expected.append(kind > 1 ? "<" + rank + ">" : "");
    }
    for (ReplyBatch node : nodes) {
      Replies sent = only(node.combined(codec, Reducers.concat()));
      batch.addReceived(new Replied(1, sent, KIT.system().ignoreRef()));
    }

    Replies relayed = only(batch.combined(codec, Reducers.concat()));

    assertThat(relayed).isEqualTo(only(oneNode.combined(codec, Reducers.concat())));
    assertThat(relayed.failures().isEmpty()).isFalse();
    assertThat(
            relayed.pieces().stream()
                .map(piece -> codec.decode(piece.value(), String.class))
                .collect(joining()))
        .isEqualTo(expected.toString());
  }

  @Test
  @DisplayName("AM-4: a reply of another type fails alone, even if it is the first")
  void failsTheReplyOfAnotherTypeAlone() {
    Replies sent = combined(Reducers.longSum(), "text", 1L, 40L, 2L);

    assertThat(sent.failures().ranks()).containsExactly(0);
    assertThat(sent.pieces()).containsExactly(piece(1, 2, 1L), piece(2, 4, 42L));
  }

  @Test
  @DisplayName("AM-4: a reply that combines to null fails alone")
  void failsAReplyThatCombinesToNull() {
    Reducer<String> forgetful =
        new Combining<>("", (left, right) -> right.equals("forget") ? null : left + right);

    Replies sent = combined(forgetful, "a", "b", "forget");

    assertThat(sent.pieces()).containsExactly(piece(0, 2, "ab"));
    assertThat(sent.failures().ranks()).containsExactly(2);
  }

  @Test
  @DisplayName("PA-23: an error in a reducer fails the replies concerned")
  void anErrorOfAReducerIsAFailure() {
    Reducer<String> deadly =
        new Combining<>(
            "",
            (left, right) -> {
              throw new NoClassDefFoundError("not on this node");
            });

    Replies sent = combined(deadly, "a", "b");

    assertThat(sent.pieces()).isEmpty();
    assertThat(sent.failures().ranks()).containsExactly(0, 1);
    assertThat(sent.failures().get(0).orElseThrow().cause()).contains("not on this node");
  }

  @Test
  @DisplayName("AM-20: two replies that cannot be combined with each other are both sent")
  void passesOnRepliesThatCannotBeCombined() {
    Replies sent = combined(new Combining<Long>(0L, Math::addExact), Long.MAX_VALUE, 1L);

    assertThat(sent.pieces()).containsExactly(piece(0, 1, Long.MAX_VALUE), piece(1, 2, 1L));
  }

  @Test
  @DisplayName("AM-21: a combined reply that cannot be serialized fails the ranks that it includes")
  void failsAnUnserializableCombinedReply() {
    Replies sent =
        combined(new Combining<Object>("", (left, right) -> new Secret(1)), "a", "b", "c");

    assertThat(sent.pieces()).containsExactly(piece(2, 3, "c"));
    assertThat(sent.failures().ranks()).containsExactly(0, 1);
    assertThat(sent.failures().get(1).orElseThrow().cause()).contains("Secret");
  }

  private Replies combined(Reducer<?> reducer, Object... replies) {
    IntStream.range(0, replies.length)
        .forEach(rank -> batch.addReply(rank, codec.encode(replies[rank])));
    return only(batch.combined(codec, reducer));
  }

  private Piece piece(int start, int end, Object value) {
    return new Piece(start, end, codec.encode(value));
  }

  private static Replies only(List<Replies> messages) {
    assertThat(messages).hasSize(1);
    return messages.get(0);
  }
}
