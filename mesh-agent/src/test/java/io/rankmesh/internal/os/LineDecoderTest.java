package io.rankmesh.internal.os;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LineDecoderTest {
  private static final int MAX = LineDecoder.MAX_LINE_BYTES;

  @Test
  void deliversLinesWithoutTheirEnd() {
    assertThat(cut("a\n\nb\r\n\r\nc\rd\nlast")).containsExactly("a", "", "b", "", "d", "last");
    assertThat(cut("a\n")).containsExactly("a");
    assertThat(cut("")).isEmpty();
  }

  @Test
  @DisplayName("HA-4: a prompt is delivered when nothing has followed since the last check")
  void deliversALineWithoutItsEnd() {
    Checked reader = new Checked();

    reader.accept("waiting for a license ... ");
    reader.check();
    assertThat(reader.lines).isEmpty();
    reader.check();
    assertThat(reader.lines).containsExactly("waiting for a license ... ");

    reader.accept("found\n\r 10%\r 20%\r");
    reader.check();
    reader.check();
    reader.accept("\n");
    assertThat(reader.lines).containsExactly("waiting for a license ... ", "found", " 20%");
    assertThat(reader.later).isEmpty();
  }

  @Test
  void doesNotSplitALineThatIsWrittenInPieces() {
    Checked reader = new Checked();

    for (int i = 0; i < 3 * LineDecoder.MAX_CHECKS; i++) {
      reader.accept("loading");
      reader.check();
      reader.accept(" ... done\n");
    }

    assertThat(reader.lines).hasSize(3 * LineDecoder.MAX_CHECKS).containsOnly("loading ... done");
  }

  @Test
  @DisplayName("HA-4: a progress bar that changes all the time is delivered now and then")
  void deliversAProgressBarNowAndThen() {
    Checked reader = new Checked();

    for (int i = 1; i <= 2 * LineDecoder.MAX_CHECKS; i++) {
      reader.accept("\r" + i);
      reader.check();
    }

    assertThat(reader.lines).containsExactly("10", "20");
  }

  /** A reader whose unfinished line is checked when the test requests it. */
  private static final class Checked {
    final List<String> lines = new ArrayList<>();
    final List<Runnable> later = new ArrayList<>();
    final LineDecoder reader = new LineDecoder(lines::add, later::add);

    void accept(String text) {
      reader.accept(text.getBytes(UTF_8));
    }

    void check() {
      later.remove(0).run();
    }
  }

  @Test
  void cutsALongLineIntoPieces() {
    String piece = "x".repeat(MAX);

    assertThat(cut(piece + piece + "rest\nnext")).containsExactly(piece, piece, "rest", "next");
  }

  @Test
  void addsNoEmptyLineToALineThatFillsItsPieces() {
    String piece = "x".repeat(MAX);

    assertThat(cut(piece + "\nnext\n")).containsExactly(piece, "next");
    assertThat(cut(piece + "\r\nnext\n")).containsExactly(piece, "next");
    assertThat(cut(piece + piece + "\n\nnext\n")).containsExactly(piece, piece, "", "next");
  }

  @ParameterizedTest
  @ValueSource(strings = {"é", "€", "𝄞"})
  void cutsBetweenCharacters(String character) {
    for (int offset = 0; offset < 5; offset++) {
      String line = "x".repeat(offset) + character.repeat(2 * MAX);

      List<String> pieces = cut(line + "\n");

      assertThat(String.join("", pieces)).isEqualTo(line);
      assertThat(pieces).allMatch(piece -> piece.getBytes(UTF_8).length <= MAX);
    }
  }

  @Test
  void replacesMalformedUtf8() {
    assertThat(cut(new byte[] {'a', (byte) 0xff, 'b', '\n', (byte) 0xe2, (byte) 0x82, '\n'}))
        .containsExactly("a\ufffdb", "\ufffd");
  }

  @ParameterizedTest
  @ValueSource(ints = {0x80, 0xbf, 0xc3, 0xe2, 0xf0, 0xf8, 0xff})
  void handlesLongLinesOfInvalidBytes(int garbage) {
    byte[] bytes = new byte[10 * MAX];
    Arrays.fill(bytes, (byte) garbage);

    assertThat(String.join("", cut(bytes))).isNotEmpty().matches("\ufffd+");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void doesNotDependOnHowTheBytesArrive(long seed) {
    Random random = new Random(seed);
    byte[] bytes = new byte[50_000];
    random.nextBytes(bytes);
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] == '\n' && random.nextInt(30) > 0) {
        bytes[i] = 'n';
      }
    }
    List<String> lines = new ArrayList<>();
    LineDecoder reader = new LineDecoder(lines::add);
    for (int from = 0; from < bytes.length; ) {
      int to = Math.min(bytes.length, from + random.nextInt(3000));
      reader.accept(Arrays.copyOfRange(bytes, from, to));
      from = to;
    }
    reader.end();

    assertThat(lines).as("seed %d", seed).isEqualTo(cut(bytes));
  }

  private static List<String> cut(String text) {
    return cut(text.getBytes(UTF_8));
  }

  private static List<String> cut(byte[] bytes) {
    List<String> lines = new ArrayList<>();
    LineDecoder reader = new LineDecoder(lines::add);
    reader.accept(bytes);
    reader.end();
    return lines;
  }
}
