package io.rankmesh.internal.cast;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import io.rankmesh.actor.FailureKind;
import io.rankmesh.internal.cast.ReplyParts.ReplyCodec;
import io.rankmesh.internal.cast.ReplyParts.SingleReplies;
import io.rankmesh.protocol.cast.CastReply;
import io.rankmesh.protocol.cast.CastReply.Replies;
import io.rankmesh.protocol.cast.MemberReply;
import io.rankmesh.protocol.cast.MemberReply.Failure;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.testing.TestKits;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SingleRepliesTest {
  private static final ActorTestKit KIT = TestKits.create();

  private final ReplyCodec codec =
      new ReplyCodec(new PayloadCodec(KIT.system()), TestReplies.LARGEST);

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @ParameterizedTest(name = "AM-4: seed {0}")
  @ValueSource(longs = {21, 22, 23, 24, 25, 26, 27, 28, 29, 30})
  @DisplayName("AM-4: each answer is sent once, and equal neighbours as one run")
  void sendsEachAnswerOnce(long seed) {
    Random random = new Random(seed);
    SortedMap<Integer, Object> answers = TestReplies.answers(random, 3000);

    SortedMap<Integer, MemberReply> sent = new TreeMap<>();
    for (CastReply reply : new SingleReplies(codec).of(answers, TestReplies.CAST)) {
      Replies part = (Replies) reply;
      TestReplies.each(part.replies())
          .forEach((rank, answer) -> assertThat(sent.put(rank, answer)).isNull());
    }

    assertThat(sent.keySet()).isEqualTo(answers.keySet());
    answers.forEach(
        (rank, answer) -> {
          MemberReply got = sent.get(rank);
          if (answer instanceof String) {
            assertThat(text(((MemberReply.Value) got).value())).isEqualTo(answer);
          } else if (answer instanceof TestReplies.Secret) {
            assertThat(((Failure) got).kind()).isEqualTo(FailureKind.INVALID_REPLY);
          } else {
            assertThat(got).isEqualTo(answer);
          }
        });
  }

  @Test
  @DisplayName("AM-4: equal answers of neighbours are sent once")
  void equalAnswersAreOneRun() {
    SortedMap<Integer, Object> answers = new TreeMap<>();
    for (int rank = 0; rank < 100_000; rank++) {
      answers.put(rank, "same");
    }

    List<CastReply> parts = new SingleReplies(codec).of(answers, TestReplies.CAST);

    assertThat(((Replies) parts.get(0)).replies().runs()).hasSize(1);
    assertThat(parts).hasSize(1);
  }

  @Test
  @DisplayName("AM-4: an answer larger than a frame fails alone")
  void anAnswerLargerThanAFrameFailsAlone() {
    SortedMap<Integer, Object> answers = new TreeMap<>();
    answers.put(0, "a".repeat(47 * 1024));
    answers.put(1, "b".repeat(TestReplies.LARGEST - 10));
    answers.put(2, "c".repeat(TestReplies.LARGEST + 1));
    answers.put(3, "d");

    List<CastReply> parts = new SingleReplies(codec).of(answers, TestReplies.CAST);

    assertThat(parts).allSatisfy(this::fitsIntoAFrame).hasSize(3);
    Replies last = (Replies) parts.get(2);
    assertThat(((Failure) TestReplies.each(last.replies()).get(2)).cause())
        .contains("the limit is " + TestReplies.LARGEST);
  }

  @Test
  @DisplayName("AM-4: many answers are split into messages that fit a frame")
  void manyAnswersAreSplit() {
    SortedMap<Integer, Object> answers = new TreeMap<>();
    for (int rank = 0; rank < 25_000; rank++) {
      answers.put(2 * rank, "forty bytes of an answer, of rank %07d".formatted(rank));
    }

    assertThat(new SingleReplies(codec).of(answers, TestReplies.CAST))
        .allSatisfy(this::fitsIntoAFrame);
  }

  @Test
  @DisplayName("AM-4: many failures are split into messages that fit a frame")
  void manyFailuresAreSplit() {
    SortedMap<Integer, Object> answers = new TreeMap<>();
    for (int rank = 0; rank < 5000; rank++) {
      answers.put(rank, new Failure(FailureKind.ACTOR_TERMINATED, "\u20ac".repeat(100) + rank));
    }

    assertThat(new SingleReplies(codec).of(answers, TestReplies.CAST))
        .allSatisfy(this::fitsIntoAFrame);
  }

  private String text(Payload payload) {
    return codec.codec().decode(payload, String.class);
  }

  private void fitsIntoAFrame(CastReply reply) {
    TestReplies.verifyFits(codec, reply);
  }
}
