package io.rankmesh.internal.ask;

import static org.assertj.core.api.Assertions.assertThat;

import io.rankmesh.Reduced;
import io.rankmesh.actor.Reducers;
import io.rankmesh.protocol.cast.CastReply.Piece;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class ReplySinkTest {
  private final ReplySink<String, Reduced<String>> sink = ReplySink.reduce(Reducers.concat());

  @Test
  @DisplayName("AM-4: a reply that also arrives in a combined piece counts once")
  void countsARepeatedAnswerOnce() {
    sink.resent(piece(1, 2), "b");
    sink.combined(piece(0, 3), "abc");
    sink.combined(piece(3, 4), "d");
    sink.resent(piece(3, 4), "d");

    assertThat(sink.result(Map.of()).valueOrThrow()).isEqualTo("abcd");
  }

  @Test
  @DisplayName("AM-4: replies that only arrive directly are combined in rank order")
  void combinesAnswersThatArriveDirectly() {
    sink.combined(piece(4, 5), "e");
    sink.resent(piece(2, 3), "c");
    sink.resent(piece(1, 4), "bcd");
    sink.resent(piece(3, 4), "d");
    sink.combined(piece(0, 1), "a");

    assertThat(sink.result(Map.of()).valueOrThrow()).isEqualTo("abcde");
  }

  private static Piece piece(int start, int end) {
    return new Piece(start, end, Optional.empty());
  }
}
