package io.rankmesh.internal.cast;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import io.rankmesh.actor.FailureKind;
import io.rankmesh.protocol.cast.Replies;
import io.rankmesh.protocol.cast.Replies.Failure;
import io.rankmesh.protocol.cast.Replies.Piece;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.testing.TestKits;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ReplyBatchTest {
  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = TestKits.create();

  private final PayloadCodec codec = new PayloadCodec(KIT.system());
  private final ReplyBatch batch = new ReplyBatch();

  @Test
  @DisplayName("equal replies of neighbours are sent once")
  void equalRepliesAreOnePiece() {
    IntStream.range(0, 10_000).forEach(rank -> batch.addReply(rank, codec.encode("same")));
    batch.addReply(10_000, codec.encode("other"));

    assertThat(only(batch.messages()).pieces())
        .containsExactly(piece(0, 10_000, "same"), piece(10_000, 10_001, "other"));
  }

  @Test
  @DisplayName("each large reply is a message of its own, after the small ones")
  void largeRepliesShareNoMessage() {
    String large = "x".repeat(ReplyBatch.FULL_BYTES);
    List<String> replies = List.of(large + 0, "a", large + 2, "b");
    IntStream.range(0, 4).forEach(i -> batch.addReply(i, codec.encode(replies.get(i))));
    batch.addFailure(4, new Failure(FailureKind.ACTOR_TERMINATED, "has terminated"));

    assertThat(
            batch.messages().stream()
                .map(
                    message ->
                        IntStream.concat(message.replied(), message.failures().ranks())
                            .boxed()
                            .toList()))
        .containsExactly(List.of(1, 3, 4), List.of(0), List.of(2));
  }

  private Piece piece(int start, int end, Object value) {
    return new Piece(start, end, codec.encode(value));
  }

  private static Replies only(List<Replies> messages) {
    assertThat(messages).hasSize(1);
    return messages.get(0);
  }
}
