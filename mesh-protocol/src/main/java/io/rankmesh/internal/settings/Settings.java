package io.rankmesh.internal.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueType;
import io.rankmesh.internal.protocol.Timeouts;
import io.rankmesh.topology.Labels;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
    return quantity(key, text -> Durations.parse(text, Timeouts.LONGEST));
  }

  /** Returns a positive duration, at most {@link Timeouts#LONGEST}. */
  public Duration positiveDuration(String key) {
    return quantity(key, text -> Durations.parsePositive(text, Timeouts.LONGEST));
  }

  /** Returns a {@linkplain #positiveDuration positive duration}, or {@code derived} for "auto". */
  public Duration positiveDurationOrAuto(String key, Duration derived) {
    return Values.isAuto(text(key)) ? Timeouts.limited(derived) : positiveDuration(key);
  }

  /**
   * Reads a duration or size. Catches what {@link MissingUnits} can't see, because another
   * reference.conf hides the default.
   */
  private <T> T quantity(String key, Function<String, T> parser) {
    if (MissingUnits.isBareNumber(text(key))) {
      throw new IllegalArgumentException("%s.%s = %s needs a unit".formatted(path, key, text(key)));
    }
    return parsed(key, parser);
  }

  /** Returns an integer in {@code min..max}. */
  public int integer(String key, int min, int max) {
    return parsed(key, text -> Values.integer(text, min, max));
  }

  /** Returns a size in bytes in {@code min..max}. The setting has a unit, such as 64 MiB. */
  public long bytes(String key, long min, long max) {
    return quantity(key, text -> Sizes.parse(text, min, max));
  }

  /** Returns a size in bytes, which may be given as a share of {@code whole}, such as 75%. */
  public long bytesOrPercent(String key, long whole) {
    if (!text(key).strip().endsWith("%")) {
      return bytes(key, 0, Long.MAX_VALUE);
    }
    return parsed(
        key,
        text -> {
          String rule = "be a whole number from 0% to 100%, or a size";
          Values.require(text.strip().matches("(100|[1-9]?[0-9]) ?%"), rule, text);
          return whole / 100 * Integer.parseInt(text.replace("%", "").strip());
        });
  }

  /** Returns a string, which may be empty. */
  public String text(String key) {
    return read(key, section::getString);
  }

  /** Returns a list of strings, which may contain commas. */
  public List<String> texts(String key) {
    return read(key, section::getStringList);
  }

  /** Returns names that are given as a list, or in a string with commas. */
  public List<String> names(String key) {
    return Values.list(isText(key) ? text(key) : String.join(",", texts(key)));
  }

  /** Returns a {@linkplain Values#path path}; empty for the empty string. */
  public Optional<Path> optionalPath(String key) {
    return text(key).isEmpty() ? Optional.empty() : Optional.of(path(key));
  }

  /** Returns a {@linkplain Values#path path}. */
  public Path path(String key) {
    return parsed(
        key,
        text -> {
          // A file of properties keeps the blanks at the end of a line.
          Values.require(
              text.equals(text.stripTrailing()), "not end with a blank", '"' + text + '"');
          return Values.path(text);
        });
  }

  /** Returns an object whose values are strings. */
  public Map<String, String> textsByName(String key) {
    return read(key, section::getConfig).root().keySet().stream()
        .collect(
            Collectors.toMap(name -> name, name -> text(key + "." + ConfigUtil.quoteString(name))));
  }

  /** Returns labels that are given as an object, or as a {@link LabelList}. */
  public Labels labels(String key) {
    return isText(key) ? parsed(key, LabelList::parse) : new Labels(textsByName(key));
  }

  /** Returns true for {@code on} and false for {@code off}. */
  public boolean flag(String key) {
    return parsed(key, Values::flag);
  }

  /** Returns what a parser of this package makes of a string. */
  public <T> T parsed(String key, Function<String, T> parser) {
    String text = text(key);
    try {
      return parser.apply(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(path + "." + key + " " + e.getMessage(), e);
    }
  }

  private boolean isText(String key) {
    return read(key, section::getValue).valueType() == ConfigValueType.STRING;
  }

  private <T> T read(String key, Function<String, T> getter) {
    try {
      return getter.apply(key);
    } catch (ConfigException e) {
      throw new IllegalArgumentException(path + "." + key + ": " + e.getMessage(), e);
    }
  }

  /** Returns whether the name of a setting or variable suggests that its value is a secret. */
  public static boolean isSecret(String name) {
    return SECRET.matcher(name).find();
  }
}
