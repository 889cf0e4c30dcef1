package io.rankmesh.examples.wordcount;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The number of occurrences of each word, in lower case. A word consists of up to 100 letters, and
 * may have apostrophes between them.
 */
final class WordCounts {
  private static final int LONGEST_WORD = 100;

  private final Map<String, Long> counts = new HashMap<>();
  private final StringBuilder word = new StringBuilder();
  private long total;
  private char previous;

  /** Counts the words in one chunk of a text. */
  void read(CharSequence text) {
    for (int i = 0; i < text.length(); i++) {
      char next = text.charAt(i);
      if (!Character.isHighSurrogate(next)) {
        read(Character.isLowSurrogate(next) ? Character.toCodePoint(previous, next) : next);
      }
      previous = next;
    }
  }

  private void read(int character) {
    boolean isApostrophe = character == '\'' || character == '’';
    boolean isMark =
        Character.getType(character) == Character.NON_SPACING_MARK
            || Character.getType(character) == Character.COMBINING_SPACING_MARK;
    boolean continues = (isApostrophe || isMark) && !word.isEmpty();
    if (!Character.isLetter(character) && !continues) {
      endWord();
    } else if (word.length() <= LONGEST_WORD) {
      word.appendCodePoint(isApostrophe ? '\'' : Character.toLowerCase(character));
    }
  }

  /** Counts the last word of a text. */
  void endWord() {
    if (!word.isEmpty() && word.length() <= LONGEST_WORD) {
      while (word.charAt(word.length() - 1) == '\'') {
        word.setLength(word.length() - 1);
      }
      add(word.toString(), 1);
    }
    word.setLength(0);
  }

  void add(String text, long count) {
    counts.merge(text, count, Long::sum);
    total += count;
  }

  /** Returns the total number of words. */
  long total() {
    return total;
  }

  int distinct() {
    return counts.size();
  }

  Map<String, Long> byWord() {
    return Collections.unmodifiableMap(counts);
  }

  /** Returns the most frequent words. Words with equal counts are in alphabetical order. */
  List<Map.Entry<String, Long>> top(int number) {
    long[] ascending = counts.values().stream().mapToLong(count -> count).sorted().toArray();
    long least = number < ascending.length ? ascending[ascending.length - 1 - number] : 0;
    return counts.entrySet().stream()
        .filter(word -> word.getValue() >= least)
        .sorted(
            Map.Entry.<String, Long>comparingByValue()
                .reversed()
                .thenComparing(Map.Entry.comparingByKey()))
        .limit(number)
        .toList();
  }
}
