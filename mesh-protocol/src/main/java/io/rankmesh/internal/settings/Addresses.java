package io.rankmesh.internal.settings;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Gives each address one form, because Akka and the mesh compare addresses as text. An IPv6 address
 * has the short form of RFC 5952, in brackets: {@code [fd00::1]}. Any other text stays as it is,
 * and no name is looked up.
 */
public final class Addresses {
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

  public static List<String> nodes(List<String> nodes) {
    return nodes.stream().map(Addresses::node).toList();
  }

  /** Removes the brackets of an IPv6 address, as other programs expect when there is no port. */
  public static String withoutBrackets(String host) {
    return host.replaceAll("[\\[\\]]", "");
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
