package io.rankmesh.internal.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Finds durations and sizes of the mesh that were set to a bare number, which the configuration
 * library would read as milliseconds or bytes. The default of a setting shows whether it has a
 * unit.
 */
public final class MissingUnits {
  /** Any number but zero, which means the same in each unit. */
  private static final Pattern NUMBER = Pattern.compile("[-+]?[0.]*[1-9][\\d.]*([eE][-+]?\\d+)?");

  private static final Pattern WITH_UNIT = Pattern.compile("[\\d.]+ ?[a-zA-Z%]+");

  /** Each other setting whose default is "auto" is a duration. */
  private static final Set<String> AUTO_WITHOUT_UNIT =
      Set.of("mesh.port-range", "mesh.tls", "mesh.host.accept-code");

  private static final String REFERENCE = "reference.conf";

  /**
   * Read on first use, which most starts don't need. The library's own loaders would cache the
   * system properties, which the application of {@code mesh run} may still set.
   */
  private static final class Defaults {
    static final Config ALL =
        ConfigFactory.parseResources(MissingUnits.class.getClassLoader(), REFERENCE)
            .resolve(ConfigResolveOptions.defaults().setAllowUnresolved(true));
  }

  private MissingUnits() {}

  /**
   * Checks settings that are read before a node starts.
   *
   * @throws IllegalArgumentException naming each such setting
   */
  public static void check(Config config) {
    List<String> problems = in(config);
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(String.join("\n", problems));
    }
  }

  /** Returns a message for each such setting, with the place where it was set. */
  static List<String> in(Config config) {
    return config.withOnlyPath("mesh").entrySet().stream()
        .filter(setting -> !REFERENCE.equals(setting.getValue().origin().resource()))
        .filter(setting -> isBareNumber(text(setting.getValue())))
        .flatMap(setting ->
            example(Defaults.ALL, setting.getKey()).map(good -> message(setting, good)).stream())
        .sorted()
        .toList();
  }

  static boolean isBareNumber(String text) {
    return NUMBER.matcher(text.strip()).matches();
  }

  /** Returns a value that the setting accepts, if it is a duration or size. */
  private static Optional<String> example(Config reference, String path) {
    if (!reference.hasPath(path)
        || reference.getValue(path).valueType() != ConfigValueType.STRING) {
      return Optional.empty();
    }
    String standard = reference.getString(path);
    if (standard.equals("auto")) {
      return AUTO_WITHOUT_UNIT.contains(path) ? Optional.empty() : Optional.of("30s");
    }
    return Optional.of(standard).filter(WITH_UNIT.asMatchPredicate());
  }

  private static String message(Map.Entry<String, ConfigValue> setting, String example) {
    ConfigValue value = setting.getValue();
    return "%s = %s (%s) needs a unit, as in %s"
        .formatted(setting.getKey(), text(value), value.origin().description(), example);
  }

  private static String text(ConfigValue value) {
    return String.valueOf(value.unwrapped()).strip();
  }
}
