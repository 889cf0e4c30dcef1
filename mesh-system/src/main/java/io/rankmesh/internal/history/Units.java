package io.rankmesh.internal.history;

import io.rankmesh.internal.settings.Sizes;
import java.util.Locale;

/** Formats quantities with two or three significant digits. */
final class Units {
  static final double MB = 1e6;

  private Units() {}

  static String duration(long millis) {
    long seconds = Math.round(millis / 1e3);
    if (seconds < 120) {
      return seconds + " s";
    }
    return seconds < 7200 ? Math.round(seconds / 60.0) + " min" : number(seconds / 3600.0) + " h";
  }

  static String rate(double bytes, long millis) {
    double perMinute = bytes * 60_000 / millis;
    return perMinute < MB ? Sizes.format(perMinute * 60) + "/h" : Sizes.format(perMinute) + "/min";
  }

  static String percent(double fraction) {
    return Math.round(100 * fraction) + " %";
  }

  private static String number(double value) {
    return String.format(Locale.ROOT, value < 10 ? "%.1f" : "%.0f", value);
  }
}
