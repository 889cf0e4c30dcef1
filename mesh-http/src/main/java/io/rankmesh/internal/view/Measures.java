package io.rankmesh.internal.view;

import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The names and values of measures, as text and in JSON. */
public final class Measures {
  private static final String[] BYTE_UNITS = {"KiB", "MiB", "GiB", "TiB", "PiB"};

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
    if (!names.contains(name)) {
      throw new IllegalArgumentException(name + ": must be one of " + String.join(", ", names));
    }
    return Measure.values()[names.indexOf(name)];
  }

  /** Formats a value with its unit. As in {@code top}, 100% of CPU is one busy core. */
  static String text(Measure measure, double value) {
    return switch (measure) {
      case CPU, GC, WAIT -> Math.round(value * 100) + "%";
      case MEMORY, HEAP -> bytes(value);
      case TRAFFIC -> bytes(value) + "/s";
    };
  }

  static String bytes(double bytes) {
    double value = bytes;
    String unit = "B";
    for (int i = 0; i < BYTE_UNITS.length && value >= 1000; i++) {
      value /= 1024;
      unit = BYTE_UNITS[i];
    }
    boolean hasFraction = value < 100 && !unit.equals("B");
    return String.format(Locale.ROOT, hasFraction ? "%.1f %s" : "%.0f %s", value, unit);
  }
}
