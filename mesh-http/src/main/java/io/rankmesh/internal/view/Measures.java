package io.rankmesh.internal.view;

import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.settings.Sizes;
import io.rankmesh.internal.settings.Values;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The names and values of measures, as text and in JSON. */
public final class Measures {

  private Measures() {}

  /** Returns the name of a measure in JSON and on the command line, such as {@code cpu}. */
  static String key(Measure measure) {
    return measure.name().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the measure with this name, such as {@code cpu}.
   *
   * @throws IllegalArgumentException if there is none; the message lists the names
   */
  public static Measure parse(String name) {
    List<String> names = Stream.of(Measure.values()).map(Measures::key).toList();
    return Measure.values()[names.indexOf(Values.choice(name, names))];
  }

  /** Formats a value with its unit. As in {@code top}, 100% of CPU is one busy core. */
  static String text(Measure measure, double value) {
    return switch (measure) {
      case CPU, GC, WAIT -> Math.round(value * 100) + "%";
      case MEMORY, HEAP -> Sizes.format(value);
      case TRAFFIC -> Sizes.format(value) + "/s";
    };
  }
}
