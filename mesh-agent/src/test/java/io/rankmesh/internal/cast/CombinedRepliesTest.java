package io.rankmesh.internal.cast;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import io.rankmesh.actor.FailureKind;
import io.rankmesh.actor.Reducer;
import io.rankmesh.actor.Reducers;
import io.rankmesh.internal.cast.ReplyParts.ReplyCodec;
import io.rankmesh.protocol.cast.CastReply;
import io.rankmesh.protocol.cast.CastReply.Combined;
import io.rankmesh.protocol.cast.CastReply.Piece;
import io.rankmesh.protocol.cast.MemberReply.Failure;
import io.rankmesh.protocol.routing.Payload;
import io.rankmesh.protocol.wire.PayloadCodec;
import io.rankmesh.testing.TestKits;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CombinedRepliesTest {
  private static final ActorTestKit KIT = TestKits.create();

  private final ReplyCodec codec =
      new ReplyCodec(new PayloadCodec(KIT.system()), TestReplies.LARGEST);

  /** Combines to null. */
  private record Forgetful() implements Reducer<String> {
    @Override
    public String identity() {
      return "";
    }

    @Override
    public String combine(String left, String right) {
      return right.equals("forget") ? null : left + right;
    }
  }

  /** Throws an error. */
  private record Deadly() implements Reducer<String> {
    @Override
    public String identity() {
      return "";
    }

    @Override
    public String combine(String left, String right) {
      throw new NoClassDefFoundError("not on this node");
    }
  }

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @ParameterizedTest(name = "AM-4: seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
  @DisplayName("AM-4: the pieces contain all answers in rank order")
  void combinesInRankOrder(long seed) {
    Random random = new Random(seed);
    SortedMap<Integer, Object> answers = TestReplies.answers(random, 400);
    Map<Integer, String> pieces = new TreeMap<>();
    SortedMap<Integer, Failure> failures = new TreeMap<>();
    SortedMap<Integer, Integer> covered = new TreeMap<>();

    for (SortedMap<Integer, Object> some : inSeveralFlushes(answers, random)) {
      for (CastReply reply : combined(Reducers.concat(), some)) {
        Combined part = (Combined) reply;
        TestReplies.each(part.failures()).forEach(failures::put);
        for (Piece piece : part.pieces()) {
          pieces.put(piece.start(), piece.value().map(this::text).orElse(""));
          assertThat(covered.put(piece.start(), piece.end())).isNull();
        }
      }
    }

    StringBuilder expected = new StringBuilder();
    SortedMap<Integer, Object> failed = new TreeMap<>();
    answers.forEach(
        (rank, answer) -> {
          if (answer instanceof String text) {
            expected.append(text);
          } else {
            failed.put(rank, answer);
          }
        });
    assertThat(String.join("", pieces.values())).isEqualTo(expected.toString());
    assertThat(failures.keySet()).isEqualTo(failed.keySet());
    int ranks = 0;
    for (Map.Entry<Integer, Integer> piece : covered.entrySet()) {
      ranks += piece.getValue() - piece.getKey();
    }
    assertThat(ranks).isEqualTo(answers.size());
  }

  @ParameterizedTest(name = "AM-4: seed {0}")
  @ValueSource(longs = {31, 32, 33, 34, 35, 36, 37, 38, 39, 40})
  @DisplayName("AM-4: combined answers of other nodes are combined in rank order")
  void combinesAnswersOfOtherNodes(long seed) {
    Random random = new Random(seed);
    SortedMap<Integer, Object> answers = TestReplies.answers(random, 400);
    SortedMap<Integer, Object> received = new TreeMap<>();
    for (SortedMap<Integer, Object> some : inSeveralFlushes(answers, random)) {
      combined(Reducers.concat(), some)
          .forEach(reply -> received.putAll(CombinedReplies.partsOf((Combined) reply)));
    }

    assertThat(combined(Reducers.concat(), received))
        .isEqualTo(combined(Reducers.concat(), answers));
  }

  @Test
  @DisplayName("AM-4: a combined answer too large for a message is sent in parts, in rank order")
  void sendsALargeAnswerInParts() {
    SortedMap<Integer, Object> answers = new TreeMap<>();
    String half = "x".repeat(TestReplies.LARGEST / 2 + 1);
    answers.put(0, "x".repeat(TestReplies.LARGEST + 1));
    answers.put(1, half + "1");
    Failure ended = new Failure(FailureKind.ACTOR_TERMINATED, "it");
    answers.put(2, ended);
    answers.put(3, half + "3");
    answers.put(4, "small");

    List<CastReply> parts = combined(Reducers.concat(), answers);

    SortedMap<Integer, Failure> failures = new TreeMap<>();
    StringBuilder joined = new StringBuilder();
    for (CastReply part : parts) {
      failures.putAll(TestReplies.each(((Combined) part).failures()));
      ((Combined) part)
          .pieces()
          .forEach(piece -> joined.append(piece.value().map(this::text).orElse("")));
    }
    assertThat(joined.toString()).isEqualTo(half + "1" + half + "3small");
    assertThat(failures).containsOnlyKeys(0, 2).containsEntry(2, ended);
    assertThat(failures.get(0).kind()).isEqualTo(FailureKind.INVALID_REPLY);
    assertThat(failures.get(0).cause()).startsWith("train.worker: ");
  }

  @Test
  @DisplayName("AM-4: an answer of another type fails alone, even if it is the first")
  void failsTheAnswerOfAnotherTypeAlone() {
    SortedMap<Integer, Object> answers = new TreeMap<>(Map.of(0, "text", 1, 40L, 2, 2L));

    Combined only = (Combined) combined(Reducers.longSum(), answers).get(0);

    assertThat(TestReplies.each(only.failures())).containsOnlyKeys(0);
    assertThat(codec.codec().decode(only.pieces().get(0).value().orElseThrow(), Long.class))
        .isEqualTo(42L);
  }

  @Test
  @DisplayName("AM-4: an answer that returned null fails alone")
  void failsAnAnswerThatCombinesToNull() {
    SortedMap<Integer, Object> answers = new TreeMap<>(Map.of(0, "a", 1, "forget", 2, "b"));

    Combined only = (Combined) combined(new Forgetful(), answers).get(0);

    assertThat(only.pieces().get(0).value().map(this::text)).hasValue("ab");
    assertThat(TestReplies.each(only.failures())).containsOnlyKeys(1);
  }

  @Test
  @DisplayName("PA-23: an error in a reducer fails the answers concerned")
  void anErrorOfAReducerIsAFailure() {
    Combined only = (Combined) combined(new Deadly(), new TreeMap<>(Map.of(4, "a", 5, "b"))).get(0);

    assertThat(TestReplies.each(only.failures())).containsOnlyKeys(4, 5);
    assertThat(only.pieces()).containsExactly(new Piece(4, 6, Optional.empty()));
  }

  @Test
  @DisplayName("AM-4: many answers are split into messages that fit a frame")
  void manyAnswersAreSplit() {
    SortedMap<Integer, Object> answers = new TreeMap<>();
    for (int rank = 0; rank < 25_000; rank++) {
      answers.put(2 * rank, "forty bytes of an answer, of rank %07d".formatted(rank));
    }

    assertThat(combined(Reducers.concat(), answers)).allSatisfy(this::fitsIntoAFrame);
  }

  @Test
  @DisplayName("AM-4: many failures are split into messages that fit a frame")
  void manyFailuresAreSplit() {
    SortedMap<Integer, Object> answers = new TreeMap<>();
    for (int rank = 0; rank < 5000; rank++) {
      answers.put(rank, new Failure(FailureKind.ACTOR_TERMINATED, "\u20ac".repeat(100) + rank));
    }

    List<CastReply> parts = combined(Reducers.concat(), answers);

    assertThat(parts).allSatisfy(this::fitsIntoAFrame).hasSizeGreaterThan(1);
    int answerCount = 0;
    for (CastReply part : parts) {
      Combined some = (Combined) part;
      for (int rank : TestReplies.each(some.failures()).keySet()) {
        assertThat(some.pieces())
            .as("pieces that come with the failure of rank %s", rank)
            .anyMatch(piece -> piece.start() <= rank && rank < piece.end());
        answerCount++;
      }
    }
    assertThat(answerCount).isEqualTo(5000);
  }

  private List<CastReply> combined(Reducer<?> reducer, SortedMap<Integer, Object> answers) {
    return new CombinedReplies(codec, reducer).of(answers, TestReplies.CAST);
  }

  private String text(Payload payload) {
    return codec.codec().decode(payload, String.class);
  }

  private static List<SortedMap<Integer, Object>> inSeveralFlushes(
      SortedMap<Integer, Object> answers, Random random) {
    List<SortedMap<Integer, Object>> flushes =
        List.of(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
    answers.forEach((rank, answer) -> flushes.get(random.nextInt(3)).put(rank, answer));
    return flushes;
  }

  private void fitsIntoAFrame(CastReply reply) {
    TestReplies.verifyFits(codec, reply);
  }
}
