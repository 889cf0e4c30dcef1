package io.rankmesh.http;

import com.typesafe.config.Config;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.settings.Values;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings under {@code mesh.http}.
 *
 * @param address resolved address to listen on; empty if off
 * @param tokenFile empty for a new token in a temporary file
 * @param hosts accepted host names in lower case
 */
record HttpSettings(
    Optional<InetSocketAddress> address,
    Optional<Path> tokenFile,
    Set<String> hosts,
    Duration requestTimeout,
    Duration responseTimeout,
    int maxConnections,
    int maxEventStreams,
    int eventBuffer,
    Duration heartbeat,
    Duration readyTimeout) {
  private static final String PATH = "mesh.http";
  private static final String OFF = "off";
  private static final int MAX_CONNECTIONS = 10_000;
  private static final long MAX_BYTES = 1 << 30;
  private static final Pattern ADDRESS = Pattern.compile("(?:(.+):)?(\\d{1,5})");

  /**
   * Reads the settings.
   *
   * @throws IllegalArgumentException if a setting is invalid; the message names the setting
   */
  static HttpSettings from(Config config) {
    Settings settings = Settings.at(config, PATH);
    Optional<String> where =
        Optional.of(settings.text("address")).filter(text -> !Values.isOff(text));
    Optional<InetSocketAddress> address = where.map(HttpSettings::address);
    int maxConnections = settings.integer("max-connections", 2, MAX_CONNECTIONS);
    return new HttpSettings(
        address,
        settings.optionalPath("token-file"),
        Stream.concat(
                settings.names("hosts").stream(),
                address.map(InetSocketAddress::getHostString).stream())
            .map(name -> name.toLowerCase(Locale.ROOT))
            .collect(Collectors.toUnmodifiableSet()),
        settings.positiveDuration("request-timeout"),
        settings.positiveDuration("response-timeout"),
        maxConnections,
        settings.integer("max-event-streams", 1, maxConnections - 1),
        (int) settings.bytes("event-buffer", 1, MAX_BYTES),
        settings.positiveDuration("heartbeat"),
        settings.positiveDuration("ready-timeout"));
  }

  private static InetSocketAddress address(String text) {
    Matcher parts = ADDRESS.matcher(text.strip());
    if (!parts.matches() || Integer.parseInt(parts.group(2)) > 65_535) {
      throw invalidAddress(text);
    }
    String host = Optional.ofNullable(parts.group(1)).orElse("127.0.0.1");
    InetSocketAddress address = new InetSocketAddress(host, Integer.parseInt(parts.group(2)));
    if (address.isUnresolved()) {
      throw invalid("address", "cannot resolve the host name " + host);
    }
    return address;
  }

  /** Returns the address, or throws {@link IllegalArgumentException} if it is off. */
  InetSocketAddress requireAddress() {
    return address.orElseThrow(() -> invalidAddress(OFF));
  }

  private static IllegalArgumentException invalidAddress(String text) {
    return invalid("address", "must be a port, such as 8080, or HOST:PORT, was " + text);
  }

  static IllegalArgumentException invalid(String key, String why) {
    return new IllegalArgumentException(PATH + "." + key + ": " + why);
  }
}
