package io.rankmesh.internal.settings;

import com.typesafe.config.Config;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Gives each address one form, because Akka and the mesh compare addresses as text. An IPv6 address
 * has the short form of RFC 5952, in brackets: {@code [fd00::1]}. Any other text stays as it is.
 * Only the checks of addresses look up names, and so may block.
 */
public final class Addresses {
  /** The name of the ActorSystem in each of the mesh's own programs. */
  public static final String SYSTEM_NAME = "mesh";

  /** The port of a control plane node, and of a seed that names none. */
  public static final int DEFAULT_PORT = 25520;

  private static final String DEFAULT_PREFIX = "akka://" + SYSTEM_NAME + "@";
  private static final Pattern LOCALHOST = Pattern.compile("(?i)(?<=^|@)localhost(?=:)");
  private static final Pattern IPV6 =
      Pattern.compile("\\[?(?<ip>\\p{XDigit}*:[\\p{XDigit}:.]+)(?<zone>(?:%[\\w.-]+)?)]?");
  private static final Pattern ZERO_GROUPS = Pattern.compile("(^|:)0(:0)+(:|$)");

  private Addresses() {}

  /** Returns the canonical form of a host name or IP address. */
  public static String host(String host) {
    Matcher literal = IPV6.matcher(host);
    if (!literal.matches()) {
      return host;
    }
    try {
      String full = InetAddress.getByName("[" + literal.group("ip") + "]").getHostAddress();
      return full.contains(":") ? "[" + shorten(full) + literal.group("zone") + "]" : full;
    } catch (UnknownHostException malformed) {
      return host;
    }
  }

  /** Returns the canonical form of {@code HOST:PORT} or {@code akka://mesh@HOST:PORT}. */
  public static String node(String node) {
    int start = node.indexOf('@') + 1;
    int end = node.lastIndexOf(':');
    return end < start || node.endsWith("]")
        ? node
        : node.substring(0, start) + host(node.substring(start, end)) + node.substring(end);
  }

  /** Returns the canonical addresses in these texts, each of which may be a list with commas. */
  public static List<String> nodes(List<String> nodes) {
    return Values.list(String.join(",", nodes)).stream().map(Addresses::node).toList();
  }

  /**
   * Returns the full addresses of the seeds in a list with commas.
   *
   * @throws IllegalArgumentException as {@link #seed} does, also if the list is empty
   */
  public static List<String> seeds(String list) {
    List<String> seeds = Values.list(list);
    return (seeds.isEmpty() ? List.of(list) : seeds).stream().map(Addresses::seed).toList();
  }

  /**
   * Returns the full address for {@code HOST}, {@code HOST:PORT} or an Akka address.
   *
   * @throws IllegalArgumentException as {@link Values} does
   */
  public static String seed(String text) {
    String seed = text.strip().replaceFirst("(?i)^akka://", "akka://");
    String full = seed.contains("://") ? seed : DEFAULT_PREFIX + seed;
    return Stream.of(full, full + ":" + DEFAULT_PORT)
        .map(Addresses::node)
        .filter(Addresses::isNode)
        .findFirst()
        .orElseThrow(
            () -> Values.invalid("look like 127.0.0.1:25520 or akka://mesh@127.0.0.1:25520", text));
  }

  /** Returns whether Akka can use this host name or address. */
  public static boolean isHost(String host) {
    return isNode(DEFAULT_PREFIX + host(host) + ":" + DEFAULT_PORT);
  }

  private static boolean isNode(String text) {
    try {
      URI uri = new URI(text);
      return text.startsWith("akka://")
          && uri.getUserInfo() != null
          && uri.getUserInfo().matches("[a-zA-Z0-9][a-zA-Z0-9_-]*")
          && uri.getHost() != null
          && !uri.getHost().matches("\\d+") // a port alone
          && uri.getPort() > 0
          && uri.getPort() <= 65_535
          && uri.getPath().isEmpty();
    } catch (URISyntaxException e) {
      return false;
    }
  }

  public static boolean isLocalhost(String host) {
    return host.equalsIgnoreCase("localhost");
  }

  /** Returns the address of a node with {@code 127.0.0.1} in place of {@code localhost}. */
  public static String withoutLocalhost(String node) {
    return LOCALHOST.matcher(node).replaceFirst("127.0.0.1");
  }

  /**
   * Returns the addresses under which these nodes may listen. A node drops messages that spell its
   * address differently, and one that people call {@code localhost} usually listens as {@code
   * 127.0.0.1}.
   */
  public static List<String> spellings(List<String> nodes) {
    return nodes.stream()
        .flatMap(node -> Stream.of(withoutLocalhost(node), node))
        .distinct()
        .toList();
  }

  /**
   * Returns whether a user means the node with this full address.
   *
   * @param given an address with or without its prefix, such as {@code localhost:25521}
   */
  public static boolean names(String given, String node) {
    return spellings(List.of(node(given.strip()))).stream()
        .anyMatch(name -> node.equals(name) || node.endsWith("@" + name));
  }

  /** Removes the brackets of an IPv6 address, as other programs expect when there is no port. */
  public static String withoutBrackets(String host) {
    return host.replaceAll("[\\[\\]]", "");
  }

  /** Returns the address to which a host name resolves on this machine. */
  public static Optional<InetAddress> resolve(String host) {
    try {
      return Optional.of(InetAddress.getByName(host));
    } catch (UnknownHostException e) { // includes Akka's placeholder <getHostAddress>
      return Optional.empty();
    }
  }

  /** Returns the host name or address at which a node with these settings listens. */
  public static String listensOn(Config root) {
    Config artery = root.getConfig("akka.remote.artery");
    String bound = artery.getString("bind.hostname");
    return bound.isEmpty() ? artery.getString("canonical.hostname") : bound;
  }

  /** Returns whether only this machine can connect to a node with these settings. */
  public static boolean listensOnLoopback(Config root) {
    return resolve(listensOn(root)).filter(InetAddress::isLoopbackAddress).isPresent();
  }

  /**
   * Returns whether a host name or address means loopback on every machine, as {@code localhost}
   * and {@code 127.0.0.1} do. A machine's own name does not count, even if it resolves to loopback
   * on that machine, as it does on Debian.
   */
  public static boolean isOfEveryMachine(String host) {
    return host.matches("(?i).*(localhost|loopback).*|[\\d.]+|.*:.*")
        && resolve(host).filter(InetAddress::isLoopbackAddress).isPresent();
  }

  /** Returns {@code 10.0.0.1:25521} for {@code akka://mesh@10.0.0.1:25521}. */
  public static String hostAndPort(String node) {
    return node.substring(node.indexOf('@') + 1);
  }

  /** Omits the first of the longest runs of zero groups. */
  private static String shorten(String full) {
    return ZERO_GROUPS
        .matcher(full)
        .results()
        .reduce((first, next) -> groups(next) > groups(first) ? next : first)
        .map(run -> full.substring(0, run.start()) + "::" + full.substring(run.end()))
        .orElse(full);
  }

  private static int groups(MatchResult zeros) {
    return zeros.group().replace(":", "").length();
  }
}
