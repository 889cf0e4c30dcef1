package io.rankmesh.examples.wordcount;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class WordCountsTest {
  private final WordCounts counts = new WordCounts();

  @Test
  void punctuationAndNumbersAreNoWords() {
    counts.read("{ rank 0 } -> `rank`, (RANK). 42");
    counts.endWord();

    assertThat(counts.byWord()).isEqualTo(Map.of("rank", 3L));
  }

  @Test
  void aWordHasLettersOfAnyScriptAndApostrophesBetweenThem() {
    counts.read("'Grüße' can't can’t नमस्ते ranks' \uD801");
    counts.read("\uDC37 \uD83D\uDE00");
    counts.endWord();

    assertThat(counts.byWord())
        .containsOnlyKeys("grüße", "can't", "नमस्ते", "ranks", "\uD801\uDC37");
  }

  @Test
  void aWordCanBeReadInPartsAndEndsWithItsFile() {
    counts.read("first se");
    counts.read("cond th");
    counts.endWord();
    counts.read("ird");
    counts.endWord();

    assertThat(counts.byWord()).containsOnlyKeys("first", "second", "th", "ird");
  }

  @Test
  void aVeryLongRunOfLettersIsNoWord() {
    counts.read("a".repeat(100_000) + " word ");

    assertThat(counts.byWord()).containsOnlyKeys("word");
  }

  @Test
  void theMostFrequentWordsComeFirst() {
    counts.read("b x a Z b c c b ");

    assertThat(counts.top(4)).extracting(Map.Entry::getKey).containsExactly("b", "c", "a", "x");
  }
}
