package io.rankmesh.internal.settings;

import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the simple values of options, variables and settings. Keywords may have any letter case,
 * and blanks around a value don't count.
 *
 * <p>Like the other parsers of this package, a method throws IllegalArgumentException with a
 * message such as {@code must be on or off, was 1}. The caller puts the name of the value before
 * it.
 */
public final class Values {
  private static final Set<String> ON = Set.of("on", "true", "yes");
  private static final Set<String> OFF = Set.of("off", "false", "no");

  private Values() {}

  /** Returns a keyword or unit in lower case, without the blanks around it. */
  public static String keyword(String text) {
    return text.strip().toLowerCase(Locale.ROOT);
  }

  public static boolean isOn(String text) {
    return ON.contains(keyword(text));
  }

  public static boolean isOff(String text) {
    return OFF.contains(keyword(text));
  }

  public static boolean isAuto(String text) {
    return keyword(text).equals("auto");
  }

  /** Returns true for {@code on} and false for {@code off}. */
  public static boolean flag(String text) {
    require(isOn(text) || isOff(text), "be on or off", text);
    return isOn(text);
  }

  /** Returns the choice whose {@code toString} is this text. */
  public static <T> T choice(String text, List<T> choices) {
    String names = choices.stream().map(String::valueOf).collect(Collectors.joining(", "));
    return choices.stream()
        .filter(choice -> keyword(String.valueOf(choice)).equals(keyword(text)))
        .findFirst()
        .orElseThrow(() -> invalid("be one of " + names, text));
  }

  /** Returns an integer in {@code min..max}. A fraction is refused, not rounded. */
  public static int integer(String text, int min, int max) {
    String rule = max == Integer.MAX_VALUE ? "be at least " + min : "be in " + min + ".." + max;
    require(text.strip().matches("-?\\d{1,20}(\\.\\d{1,20})?([eE]\\d)?"), rule, text);
    BigDecimal number = new BigDecimal(text.strip());
    require(number.doubleValue() >= min && number.doubleValue() <= max, rule, text);
    require(number.stripTrailingZeros().scale() <= 0, "be a whole number", text);
    return number.intValueExact();
  }

  /** Returns the items of a list with commas, without the empty ones. */
  public static List<String> list(String text) {
    return Stream.of(text.split(",")).map(String::strip).filter(item -> !item.isEmpty()).toList();
  }

  /**
   * Returns a path. Refuses the empty one, which an unset variable gives, and a {@code ~} that no
   * shell has expanded. Both would put files below the working directory unnoticed.
   */
  public static Path path(String text) {
    require(!text.isBlank(), "be a path, such as . for the working directory", "empty");
    require(
        !text.equals("~") && !text.startsWith("~/"),
        "not begin with ~, which only a shell expands; write ${HOME} instead",
        text);
    return Path.of(text);
  }

  /**
   * Refuses a text unless it is valid.
   *
   * @param rule continues "must", as in {@code be a port}
   */
  public static void require(boolean isValid, String rule, String text) {
    if (!isValid) {
      throw invalid(rule, text);
    }
  }

  static IllegalArgumentException invalid(String rule, String text) {
    return new IllegalArgumentException("must " + rule + ", was " + text);
  }
}
