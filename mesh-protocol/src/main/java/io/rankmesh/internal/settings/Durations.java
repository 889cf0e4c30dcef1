package io.rankmesh.internal.settings;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes durations. Whatever {@link #format} writes, {@link #parse} reads. */
public final class Durations {
  /** A decimal number. Its exponent is short, so that calculating with it takes no time. */
  static final String NUMBER = "(?:\\d+\\.?\\d*|\\.\\d+)(?:e[-+]?\\d{1,2})?";

  private static final Pattern PART = Pattern.compile("\\G(" + NUMBER + ")\\s*([a-z]+)\\s*");
  private static final String FORM = "be a time with a unit, such as 30s, 5min or 1h30m";

  private Durations() {}

  /**
   * Parses numbers with units, such as {@code 5min}, {@code 1.5 h} or {@code 2m 3s}. Only 0 needs
   * no unit.
   *
   * @param max the longest duration that is accepted, in whole hours or days
   * @throws IllegalArgumentException as {@link Values} does, also for a negative duration
   */
  public static Duration parse(String text, Duration max) {
    String parts = Values.keyword(text);
    if (isZero(parts)) {
      return Duration.ZERO;
    }
    Values.require(!parts.startsWith("-"), "be 0 or longer", text);
    BigDecimal nanos = BigDecimal.ZERO;
    int end = 0;
    for (Matcher part = PART.matcher(parts); part.find(); end = part.end()) {
      BigDecimal unit = BigDecimal.valueOf(unit(part.group(2), text).getDuration().toNanos());
      nanos = nanos.add(new BigDecimal(part.group(1)).multiply(unit));
    }
    Values.require(end > 0 && end == parts.length(), FORM, text);
    boolean fits = nanos.compareTo(BigDecimal.valueOf(max.toNanos())) <= 0;
    String limit = max.toDays() > 1 ? max.toDays() + " d" : max.toHours() + "h";
    Values.require(fits, "be at most " + limit, text);
    return Duration.ofNanos(nanos.longValue());
  }

  /** Parses like {@link #parse}, and refuses 0. */
  public static Duration parsePositive(String text, Duration max) {
    Duration time = text.strip().startsWith("-") ? Duration.ZERO : parse(text, max);
    Values.require(time.isPositive(), "be longer than 0", text);
    return time;
  }

  static boolean isZero(String number) {
    return number.matches(NUMBER) && new BigDecimal(number).signum() == 0;
  }

  private static ChronoUnit unit(String name, String text) {
    return switch (name) {
      case "ns", "nano", "nanos", "nanosecond", "nanoseconds" -> ChronoUnit.NANOS;
      case "us", "micro", "micros", "microsecond", "microseconds" -> ChronoUnit.MICROS;
      case "ms", "milli", "millis", "millisecond", "milliseconds" -> ChronoUnit.MILLIS;
      case "s", "sec", "secs", "second", "seconds" -> ChronoUnit.SECONDS;
      case "m", "min", "mins", "minute", "minutes" -> ChronoUnit.MINUTES;
      case "h", "hr", "hrs", "hour", "hours" -> ChronoUnit.HOURS;
      case "d", "day", "days" -> ChronoUnit.DAYS;
      default -> throw Values.invalid(FORM, text);
    };
  }

  /** Formats a duration in its two largest units, down to seconds, such as {@code 2m 3s}. */
  public static String format(Duration time) {
    if (time.toDays() > 0) {
      return time.toDays() + "d " + time.toHoursPart() + "h";
    }
    if (time.toHours() > 0) {
      return time.toHours() + "h " + time.toMinutesPart() + "m";
    }
    return (time.toMinutes() > 0 ? time.toMinutes() + "m " : "") + time.toSecondsPart() + "s";
  }
}
