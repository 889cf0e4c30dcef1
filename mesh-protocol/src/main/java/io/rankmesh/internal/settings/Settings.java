package io.rankmesh.internal.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigUtil;
import io.rankmesh.internal.protocol.Timeouts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads one section of the configuration and validates every value. Errors contain the full path of
 * the setting.
 */
public final class Settings {
  private static final Pattern SECRET =
      Pattern.compile("(?i)passw(or)?d|secret|credential|(token|(api|access|private).?key)$");

  private final Config section;
  private final String path;

  private Settings(Config section, String path) {
    this.section = section;
    this.path = path;
  }

  /**
   * Returns the section at {@code path}.
   *
   * @throws IllegalArgumentException if the section does not exist, which usually means that
   *     reference.conf is not on the class path
   */
  public static Settings at(Config root, String path) {
    try {
      return new Settings(root.getConfig(path), path);
    } catch (ConfigException e) {
      throw new IllegalArgumentException(path + ": " + e.getMessage(), e);
    }
  }

  /** Returns a duration of zero or more, at most {@link Timeouts#LONGEST}. */
  public Duration duration(String key) {
    checked(key, section::getDuration, value -> !value.isNegative(), "0 or longer");
    return limited(key);
  }

  /** Returns a positive duration, at most {@link Timeouts#LONGEST}. */
  public Duration positiveDuration(String key) {
    checked(
        key, section::getDuration, value -> value.compareTo(Duration.ZERO) > 0, "longer than 0");
    return limited(key);
  }

  /** Returns a {@linkplain #positiveDuration positive duration}, or {@code derived} for "auto". */
  public Duration positiveDurationOrAuto(String key, Duration derived) {
    return text(key).equals("auto") ? Timeouts.limited(derived) : positiveDuration(key);
  }

  /**
   * Catches what {@link MissingUnits} can't see, because another reference.conf hides the default.
   */
  private void requireUnit(String key) {
    if (path.startsWith("mesh") && MissingUnits.isBareNumber(text(key))) {
      throw new IllegalArgumentException("%s.%s = %s needs a unit".formatted(path, key, text(key)));
    }
  }

  private Duration limited(String key) {
    requireUnit(key);
    return checked(
        key, section::getDuration, value -> Timeouts.limited(value).equals(value), "at most 10 d");
  }

  /** Returns an integer in {@code min..max}. */
  public int integer(String key, int min, int max) {
    return checked(
        key, section::getInt, value -> value >= min && value <= max, "in " + min + ".." + max);
  }

  /** Returns a size in bytes in {@code min..max}. The setting has a unit, such as 64 MiB. */
  public long bytes(String key, long min, long max) {
    requireUnit(key);
    return checked(
        key,
        section::getBytes,
        value -> value >= min && value <= max,
        "in " + min + ".." + max + " bytes");
  }

  /** Returns a size in bytes, which may be given as a share of {@code whole}, such as 75%. */
  public long bytesOrPercent(String key, long whole) {
    if (!text(key).endsWith("%")) {
      return bytes(key, 0, Long.MAX_VALUE);
    }
    String share =
        checked(
            key,
            section::getString,
            text -> text.matches("(100|[1-9]?[0-9]) ?%"),
            "a whole number from 0% to 100%, or a size");
    return whole / 100 * Integer.parseInt(share.replace("%", "").strip());
  }

  /** Returns a string, which may be empty. */
  public String text(String key) {
    return checked(key, section::getString, value -> true, "a string");
  }

  /** Returns a list of strings. */
  public List<String> texts(String key) {
    return checked(key, section::getStringList, value -> true, "a list of strings");
  }

  /** Returns an object whose values are strings. */
  public Map<String, String> textsByName(String key) {
    return checked(key, section::getConfig, value -> true, "an object").root().keySet().stream()
        .collect(
            Collectors.toMap(name -> name, name -> text(key + "." + ConfigUtil.quoteString(name))));
  }

  /** Returns true for {@code on} and false for {@code off}. */
  public boolean flag(String key) {
    return checked(key, section::getBoolean, value -> true, "on or off");
  }

  private <T> T checked(
      String key, Function<String, T> read, Function<T, Boolean> isGood, String wanted) {
    T value;
    try {
      value = read.apply(key);
    } catch (ConfigException e) {
      throw new IllegalArgumentException(path + "." + key + ": " + e.getMessage(), e);
    }
    if (!isGood.apply(value)) {
      throw new IllegalArgumentException(
          path + "." + key + " must be " + wanted + ", was " + value);
    }
    return value;
  }

  /** Returns whether the name of a setting or variable suggests that its value is a secret. */
  public static boolean isSecret(String name) {
    return SECRET.matcher(name).find();
  }
}
