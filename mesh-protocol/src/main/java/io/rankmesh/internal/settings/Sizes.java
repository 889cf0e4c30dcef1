package io.rankmesh.internal.settings;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes sizes in bytes. Whatever {@link #format} writes, {@link #parse} reads. */
public final class Sizes {
  private static final Pattern SIZE = Pattern.compile("(" + Durations.NUMBER + ")\\s*([a-z]+)");
  private static final String FORM = "be a size with a unit, such as 512 MiB or 2G";
  private static final List<String> DECIMAL =
      List.of("kilo", "mega", "giga", "tera", "peta", "exa");
  private static final List<String> BINARY =
      List.of("kibi", "mebi", "gibi", "tebi", "pebi", "exbi");
  private static final List<String> PRINTED = List.of("KiB", "MiB", "GiB", "TiB", "PiB");

  private Sizes() {}

  /**
   * Parses a size in {@code min..max} bytes. The units are HOCON's, in any letter case: {@code M},
   * {@code Mi} and {@code MiB} are powers of 1024, and {@code MB} is one of 1000. Only 0 needs no
   * unit.
   *
   * @throws IllegalArgumentException as {@link Values} does
   */
  public static long parse(String text, long min, long max) {
    String size = Values.keyword(text);
    Matcher parts = SIZE.matcher(Durations.isZero(size) ? "0b" : size);
    Values.require(parts.matches(), FORM, text);
    BigInteger bytes =
        new BigDecimal(parts.group(1)).multiply(unit(parts.group(2), text)).toBigInteger();
    Values.require(
        bytes.bitLength() < Long.SIZE && bytes.longValue() >= min && bytes.longValue() <= max,
        "be in " + min + ".." + max + " bytes",
        text);
    return bytes.longValue();
  }

  private static BigDecimal unit(String name, String text) {
    if (name.matches("b|bytes?")) {
      return BigDecimal.ONE;
    }
    for (int i = 0; i < DECIMAL.size(); i++) {
      char letter = DECIMAL.get(i).charAt(0);
      if (name.matches(letter + "b|" + DECIMAL.get(i) + "bytes?")) {
        return BigDecimal.valueOf(1000).pow(i + 1);
      }
      if (name.matches(letter + "(ib?)?|" + BINARY.get(i) + "bytes?")) {
        return BigDecimal.valueOf(1024).pow(i + 1);
      }
    }
    throw Values.invalid(FORM, text);
  }

  /** Formats a size with at most three digits, such as {@code 1.5 GiB}. */
  public static String format(double bytes) {
    double value = bytes;
    String unit = "B";
    for (int i = 0; i < PRINTED.size() && value >= 1000; i++) {
      value /= 1024;
      unit = PRINTED.get(i);
    }
    boolean hasFraction = value < 100 && !unit.equals("B");
    return String.format(Locale.ROOT, hasFraction ? "%.1f %s" : "%.0f %s", value, unit);
  }
}
