package io.rankmesh.internal.ask;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.Reduced;
import io.rankmesh.Reply;
import io.rankmesh.actor.FailureKind;
import io.rankmesh.actor.Reducers;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ReplySinkTest {
  private final ReplySink<String, Reduced<String>> sink = ReplySink.reduce(Reducers.concat());

  @Test
  @DisplayName("AM-4: a reply that also arrives in a combined piece counts once")
  void countsARepeatedAnswerOnce() {
    sink.onCombined(1, 2, "b");
    sink.onCombined(0, 4, "abcd");
    sink.onCombined(4, 5, "e");
    sink.onCombined(3, 4, "d");

    assertThat(sink.result(Map.of()).valueOrThrow()).isEqualTo("abcde");
  }

  @Test
  @DisplayName("AM-4: a member that was reported as failed counts if a combined piece includes it")
  void aCombinedPieceReplacesFailures() {
    sink.onReply(1, new Reply.Failure<>(FailureKind.PROC_LOST, "after its reply"));
    sink.onReply(2, new Reply.Failure<>(FailureKind.PROC_LOST, "before its reply"));
    sink.onReply(3, new Reply.Value<>("d"));
    sink.onCombined(0, 2, "ab");

    Reduced<String> reduced = sink.result(Map.of());

    assertThat(reduced.value()).isEqualTo("abd");
    assertThat(reduced.failures()).containsExactly("before its reply");
  }
}
