package io.rankmesh.internal.os;

import com.typesafe.config.Config;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.settings.Values;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The TCP ports from {@code first} to {@code last}, inclusive, at which ranks and clients listen.
 */
public record PortRange(int first, int last) {
  /**
   * The default range. It lies below the kernel's ephemeral ports, so that no outgoing connection
   * takes a reserved port.
   */
  public static final PortRange DEFAULT = new PortRange(20_000, 31_999);

  private static final String SETTING = "mesh.port-range";
  private static final Pattern FORMAT = Pattern.compile("(\\d{1,5}) *- *(\\d{1,5})");

  public PortRange {
    if (first < 1 || first > last || last > 65_535) {
      throw invalid(first + "-" + last);
    }
  }

  /**
   * Returns the configured range; empty for {@code auto}.
   *
   * @throws IllegalArgumentException if the setting is invalid
   */
  public static Optional<PortRange> from(Config root) {
    String text = Settings.at(root, "mesh").text("port-range");
    if (Values.isAuto(text)) {
      return Optional.empty();
    }
    Matcher ports = FORMAT.matcher(text.strip());
    if (!ports.matches()) {
      throw invalid(text);
    }
    return Optional.of(
        new PortRange(Integer.parseInt(ports.group(1)), Integer.parseInt(ports.group(2))));
  }

  private static IllegalArgumentException invalid(String text) {
    return new IllegalArgumentException(
        SETTING + " must be auto or FIRST-LAST with ascending ports in 1..65535, was " + text);
  }

  /** Reserves any free port; empty if there is none. */
  public Optional<PortReservation> reserve() {
    return reserveAfter(ThreadLocalRandom.current().nextInt(first, last + 1));
  }

  /** Reserves the next free port, wrapping around. The given port is the last choice. */
  public Optional<PortReservation> reserveAfter(int port) {
    int size = last - first + 1;
    for (int step = 1; step <= size; step++) {
      Optional<PortReservation> reservation =
          PortReservation.of(first + Math.floorMod(port - first + step, size));
      if (reservation.isPresent()) {
        return reservation;
      }
    }
    return Optional.empty();
  }

  /** Returns the cause for an error message about a range without a free port. */
  public String exhausted() {
    return "all ports of %s (%s-%s) are in use".formatted(SETTING, first, last);
  }
}
