package io.rankmesh.examples.wordcount;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The number of occurrences of each word. Words are separated as by {@code wc -w} in the C locale:
 * a word contains at least one printable ASCII character.
 *
 * <p>Each char of a word holds one byte of the text. A word of more than 100 bytes is abbreviated.
 */
final class WordCounts {
  private static final int MAX_WORD_BYTES = 100;

  private final Map<String, Long> counts = new HashMap<>();
  private final byte[] word = new byte[MAX_WORD_BYTES];
  private long wordBytes;
  private long total;
  private int hash;
  private boolean hasPrintable;

  /** Counts the words in one chunk of a text. */
  void read(byte[] text, int length) {
    for (int i = 0; i < length; i++) {
      byte next = text[i];
      if (next == ' ' || (next >= '\t' && next <= '\r')) {
        endWord();
      } else {
        if (wordBytes < word.length) {
          word[(int) wordBytes] = next;
        }
        wordBytes++;
        hash = 31 * hash + next;
        hasPrintable |= next > ' ' && next <= '~';
      }
    }
  }

  /** Counts the last word of a text. */
  void endWord() {
    if (hasPrintable) {
      int length = (int) Math.min(wordBytes, word.length);
      String text = new String(word, 0, length, StandardCharsets.ISO_8859_1);
      add(wordBytes > length ? text + "..." + wordBytes + "-" + hash : text, 1);
    }
    wordBytes = 0;
    hash = 0;
    hasPrintable = false;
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

  /** Returns the most frequent words. Words with equal counts are sorted by their bytes. */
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
