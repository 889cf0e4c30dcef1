package io.rankmesh.http;

import com.sun.net.httpserver.Headers;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which requests are served.
 *
 * <p>A web page can make the browser of an operator send requests to addresses that only the
 * operator reaches. The name in {@code Host} reveals a page that has bound its own name to this
 * address (DNS rebinding), and {@code Origin} a page of another server. Requests that change
 * something need a type and a header that such a page can't send unasked.
 *
 * @param token required on loopback too, because all users of the machine can connect to it
 * @param hosts accepted names in lower case, besides those of the loopback address
 */
record RequestGuard(String token, Set<String> hosts) {
  private static final String BEARER = "Bearer ";

  /** What a request does. */
  enum Access {
    /** A health check, or a static file of the page, which a browser needs to log in. */
    OPEN,
    /** Reads data of the mesh. */
    READ,
    /** Changes the mesh. */
    CHANGE
  }

  /**
   * Checks a request.
   *
   * @param local address at which the request arrived
   * @throws HttpProblem if the request is refused
   */
  void check(Access access, Headers request, InetAddress local) {
    String host = only("Host", request);
    if (!isOwnName(host, local)) {
      throw new HttpProblem(
          HttpProblem.MISDIRECTED_REQUEST,
          "host " + host + ": is no name of this server; add it to mesh.http.hosts");
    }
    if (request.containsKey("Origin") && !isSameOrigin(only("Origin", request), host)) {
      throw new HttpProblem(
          HttpProblem.FORBIDDEN,
          "origin "
              + only("Origin", request)
              + ": pages of other servers have no access; send the request from a program, or from"
              + " a page of this server");
    }
    if (access != Access.OPEN) {
      checkToken(request);
    }
    if (access == Access.CHANGE) {
      checkType(request);
    }
  }

  private static String only(String name, Headers request) {
    List<String> values = request.getOrDefault(name, List.of());
    if (values.size() != 1) {
      throw new HttpProblem(
          HttpProblem.BAD_REQUEST, "header " + name + ": must occur once, was " + values);
    }
    return values.get(0);
  }

  private boolean isOwnName(String host, InetAddress local) {
    String name = host.replaceFirst(":\\d*$", "").toLowerCase(Locale.ROOT);
    if (name.equals("localhost") || hosts.contains(name)) {
      return true;
    }
    if (!name.matches("\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+]")) {
      return false;
    }
    try {
      InetAddress address = InetAddress.getByName(name); // never a name, so nothing is resolved
      return address.isLoopbackAddress() || address.equals(local);
    } catch (UnknownHostException malformed) {
      return false;
    }
  }

  private static boolean isSameOrigin(String origin, String host) {
    return origin.equalsIgnoreCase("http://" + host) || origin.equalsIgnoreCase("https://" + host);
  }

  private static void checkType(Headers request) {
    String type = Optional.ofNullable(request.getFirst("Content-Type")).orElse("none");
    if (!type.toLowerCase(Locale.ROOT).matches("application/json\\s*(;.*)?")) {
      throw new HttpProblem(
          HttpProblem.UNSUPPORTED_MEDIA_TYPE,
          "content type " + type + ": send `Content-Type: application/json`, also without a body");
    }
  }

  private void checkToken(Headers request) {
    String given = Optional.ofNullable(request.getFirst("Authorization")).orElse("");
    boolean isValid =
        given.regionMatches(true, 0, BEARER, 0, BEARER.length())
            && MessageDigest.isEqual( // takes the same time for every wrong token
                given.substring(BEARER.length()).strip().getBytes(StandardCharsets.UTF_8),
                token.getBytes(StandardCharsets.UTF_8));
    if (!isValid) {
      throw new HttpProblem(
          HttpProblem.UNAUTHORIZED,
          (given.isEmpty() ? "token: is missing" : "token: is not that of this server")
              + "; send `Authorization: Bearer TOKEN` with the content of its token file",
          Map.of("WWW-Authenticate", "Bearer"));
    }
  }
}
