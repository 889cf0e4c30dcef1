package io.rankmesh.examples.wordcount;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WordCountsTest {
  private final WordCounts counts = new WordCounts();

  private void read(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
    counts.read(bytes, bytes.length);
  }

  /** The numbers are those of {@code printf TEXT | LC_ALL=C wc -w}. */
  @ParameterizedTest
  @CsvSource(
      ignoreLeadingAndTrailingWhitespace = false,
      value = {
        "'',0",
        "' \t\n\u000b\f\r',0",
        "word,1",
        "'\n a  b \n',2",
        "'\u0001 \u00c3\u00a9 \u007f',0",
        "'a \u00c3\u00a9 b\u0001c \u0001 x\u0000y\r\nz\u000bq\n',5"
      })
  void countsAsWcDoes(String text, long words) {
    read(text);
    counts.endWord();

    assertThat(counts.total()).isEqualTo(words);
  }

  @Test
  void aWordCanBeReadInPartsAndEndsWithItsFile() {
    read("first se");
    read("cond th");
    counts.endWord();
    read("ird");
    counts.endWord();

    assertThat(counts.byWord()).containsOnlyKeys("first", "second", "th", "ird");
  }

  @Test
  void longWordsAreAbbreviatedAndDistinguished() {
    String word = "a".repeat(100_000);
    read(word + "x " + word + "y " + word + "x ");

    assertThat(counts.distinct()).isEqualTo(2);
    assertThat(counts.top(2)).extracting(Map.Entry::getValue).containsExactly(2L, 1L);
    assertThat(counts.byWord().keySet()).allMatch(text -> text.length() < 130);
  }

  @Test
  void theMostFrequentWordsComeFirst() {
    read("b x a Z b c c b ");

    assertThat(counts.top(4)).extracting(Map.Entry::getKey).isEqualTo(List.of("b", "c", "Z", "a"));
  }
}
