package io.rankmesh.cli.node;

import io.rankmesh.internal.settings.Values;
import java.util.List;
import java.util.Optional;

/** The system properties of {@link LogSettings}. Logback would take any unknown level for DEBUG. */
public final class LogProperties {
  static final String MESH_LEVEL = "mesh.log";
  static final String AKKA_LEVEL = "mesh.log.akka";

  private static final List<String> LEVELS =
      List.of("OFF", "ERROR", "WARN", "WARNING", "INFO", "DEBUG", "TRACE", "ALL");

  private LogProperties() {}

  /**
   * Checks the properties before the first log event, at which Logback would hide the error.
   *
   * @throws IllegalArgumentException naming an invalid one
   */
  public static void check() {
    level(MESH_LEVEL);
    level(AKKA_LEVEL);
    format();
  }

  /** Returns the name that Logback has for the level of a property. */
  static Optional<String> level(String property) {
    return choice(property, LEVELS).map(level -> level.replace("WARNING", "WARN"));
  }

  static LogSettings.Format format() {
    return choice(LogSettings.FORMAT, List.of(LogSettings.Format.values()))
        .orElse(LogSettings.Format.text);
  }

  private static <T> Optional<T> choice(String property, List<T> choices) {
    try {
      return Optional.ofNullable(System.getProperty(property))
          .filter(text -> !text.isBlank())
          .map(text -> Values.choice(text, choices));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("-D" + property + " " + e.getMessage(), e);
    }
  }
}
