package io.rankmesh.topology;

import static java.util.Objects.requireNonNull;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Parses names and slices from left to right and reports the position and cause of errors. */
final class NameReader {
  private final String text;
  private int position;

  NameReader(String text) {
    this.text = requireNonNull(text, "text");
  }

  /** Parses all of the text. */
  static <T> T all(String text, Function<NameReader, T> parser) {
    NameReader in = new NameReader(text);
    T parsed = parser.apply(in);
    in.end();
    return parsed;
  }

  static boolean isName(String text) {
    NameReader in = new NameReader(text);
    return in.startsName() && in.skipName() == text.length();
  }

  /**
   * Returns {@code text} if all of it is one valid name.
   *
   * @throws MalformedNameException with the position of the error and what was expected there
   */
  static String requireName(String text, String expected) {
    NameReader in = new NameReader(requireNonNull(text, "name"));
    String name = in.name(expected + ", [A-Za-z_][A-Za-z0-9_-]*,");
    if (!in.atEnd()) {
      throw in.malformed("a letter, digit, '_' or '-'");
    }
    return name;
  }

  ProcId proc() {
    return new ProcId(new WorldId(name("a world name")), new Rank(bracketedInt("a rank")));
  }

  ActorId actor() {
    ProcId proc = proc();
    expect('.', "'.' and an actor name");
    return new ActorId(proc, name("an actor name"), bracketedInt("a pid"));
  }

  PortId port() {
    return new PortId(actor(), bracketedLong("a port"));
  }

  String name(String expected) {
    if (!startsName()) {
      throw malformed(expected);
    }
    int start = position;
    return text.substring(start, skipName());
  }

  int bracketedInt(String expected) {
    return (int) bracketed(expected, Integer.MAX_VALUE);
  }

  long bracketedLong(String expected) {
    return bracketed(expected, Long.MAX_VALUE);
  }

  private long bracketed(String expected, long max) {
    expect('[', "'[' and " + expected);
    long number = number(expected, 0, max);
    expect(']', "']'");
    return number;
  }

  /**
   * Parses {@code host=0,gpu=0..8:2}. Each dimension occurs at most once; the map keeps their
   * order.
   */
  Map<String, Selection> selections() {
    Map<String, Selection> selections = new LinkedHashMap<>();
    do {
      skipBlanks();
      int start = position;
      String dimension = name("a dimension");
      if (selections.containsKey(dimension)) {
        throw malformed(start, "a dimension other than " + dimension);
      }
      skipBlanks();
      expect('=', "'=' and positions of " + dimension);
      skipBlanks();
      selections.put(dimension, selection());
      skipBlanks();
    } while (skip(","));
    return selections;
  }

  /** Parses {@code 3}, {@code 0..8}, {@code 0..8:2} or {@code 1+3+5}. */
  Selection selection() {
    int first = number("a position", 0);
    if (skip("..")) {
      int end = number("an end after " + first, first + 1L);
      return Selection.range(first, end, skip(":") ? number("a step of at least 1", 1) : 1);
    }
    Set<Integer> positions = new LinkedHashSet<>(Set.of(first));
    while (skip("+")) {
      int start = position;
      if (!positions.add(number("a position", 0))) {
        throw malformed(start, "a position that is not in the list yet");
      }
    }
    return Selection.list(positions.stream().mapToInt(Integer::intValue).toArray());
  }

  /** Returns true if the next token is a number. */
  boolean atNumber() {
    return !atEnd() && isDigit(text.charAt(position));
  }

  int number(String expected, long min) {
    return (int) number(expected, min, Integer.MAX_VALUE);
  }

  /** Parses a decimal number without leading zeros. Any other text may follow. */
  private long number(String expected, long min, long max) {
    if (!atNumber()) {
      throw malformed(expected + " in decimal");
    }
    int start = position++;
    while (text.charAt(start) != '0' && atNumber()) {
      position++;
    }
    // A number of 19 digits can exceed a long, but always fits an unsigned long.
    boolean isTooLong = position - start > 19;
    if (isTooLong
        || Long.compareUnsigned(Long.parseUnsignedLong(text, start, position, 10), max) > 0) {
      throw malformed(start, expected + " of at most " + max);
    }
    long value = Long.parseLong(text, start, position, 10);
    if (value < min) {
      throw malformed(start, expected);
    }
    return value;
  }

  void skipBlanks() {
    while (!atEnd() && text.charAt(position) == ' ') {
      position++;
    }
  }

  private boolean skip(String wanted) {
    boolean isNext = text.startsWith(wanted, position);
    position += isNext ? wanted.length() : 0;
    return isNext;
  }

  int position() {
    return position;
  }

  void expect(char wanted, String expected) {
    if (atEnd() || text.charAt(position) != wanted) {
      throw malformed(expected);
    }
    position++;
  }

  void end() {
    if (!atEnd()) {
      throw malformed("the end");
    }
  }

  boolean atEnd() {
    return position == text.length();
  }

  private boolean startsName() {
    return !atEnd() && (isLetter(text.charAt(position)) || text.charAt(position) == '_');
  }

  private int skipName() {
    while (!atEnd() && continuesName(text.charAt(position))) {
      position++;
    }
    return position;
  }

  private static boolean continuesName(char c) {
    return isLetter(c) || isDigit(c) || c == '_' || c == '-';
  }

  private static boolean isLetter(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
  }

  private static boolean isDigit(char c) {
    return c >= '0' && c <= '9';
  }

  private MalformedNameException malformed(String expected) {
    return malformed(position, expected);
  }

  private MalformedNameException malformed(int at, String expected) {
    return new MalformedNameException(text, at, expected);
  }
}
