package io.rankmesh.internal.subprocess.pipes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RankFramesTest {
  private static final String LIKE_A_MARKER = "\u00ffran";

  private final ByteArrayOutputStream pipe = new ByteArrayOutputStream();

  @ParameterizedTest
  @ValueSource(ints = {1, 5, 511, 100_000})
  void givesEachRankItsBytesHoweverTheyAreRead(int bytesPerRead) throws IOException {
    String longText = LIKE_A_MARKER.repeat(1000);
    write(Optional.of(3), "one");
    write(Optional.empty(), "native" + LIKE_A_MARKER);
    write(Optional.of(70_000), longText);
    write(Optional.of(3), "two");
    write(Optional.empty(), LIKE_A_MARKER);

    assertThat(read(bytesPerRead))
        .isEqualTo(
            Map.of(
                3,
                "onetwo",
                70_000,
                longText,
                RankFrames.UNKNOWN,
                "native" + LIKE_A_MARKER.repeat(2)));
  }

  private void write(Optional<Integer> rank, String text) throws IOException {
    new RankFrames.Writer(pipe, () -> rank).write(text.getBytes(ISO_8859_1));
  }

  private Map<Integer, String> read(int bytesPerRead) {
    byte[] all = pipe.toByteArray();
    RankFrames.Reader reader = new RankFrames.Reader();
    List<RankFrames.Piece> pieces = new ArrayList<>();
    for (int at = 0; at < all.length; at += bytesPerRead) {
      pieces.addAll(
          reader.read(Arrays.copyOfRange(all, at, Math.min(all.length, at + bytesPerRead))));
    }
    pieces.addAll(reader.rest());
    Map<Integer, String> texts = new HashMap<>();
    pieces.forEach(
        piece -> texts.merge(piece.rank(), new String(piece.bytes(), ISO_8859_1), String::concat));
    return texts;
  }
}
