package io.rankmesh.http;

import static akka.http.javadsl.server.Directives.complete;
import static akka.http.javadsl.server.Directives.extractUri;
import static akka.http.javadsl.server.Directives.optionalHeaderValueByName;
import static java.nio.charset.StandardCharsets.UTF_8;

import akka.http.javadsl.model.Host;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.Uri;
import akka.http.javadsl.model.headers.CacheControl;
import akka.http.javadsl.model.headers.CacheDirectives;
import akka.http.javadsl.model.headers.HttpChallenge;
import akka.http.javadsl.model.headers.RawHeader;
import akka.http.javadsl.model.headers.WWWAuthenticate;
import akka.http.javadsl.server.Route;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.security.MessageDigest;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Directives that admit or refuse requests.
 *
 * <p>A malicious web page can make an operator's browser send requests to addresses that only the
 * operator can reach. Checking the {@code Host} header stops a page that has pointed its own domain
 * name at this server (DNS rebinding).
 */
final class RequestGuard {
  /** Browsers must not cache a response, frame the page, or load anything from other servers. */
  static final List<HttpHeader> RESPONSE_HEADERS =
      List.of(
          CacheControl.create(CacheDirectives.NO_STORE),
          RawHeader.create("X-Accel-Buffering", "no"), // nginx would hold back events
          RawHeader.create("X-Content-Type-Options", "nosniff"),
          RawHeader.create("Referrer-Policy", "no-referrer"),
          RawHeader.create("Cross-Origin-Resource-Policy", "same-origin"),
          RawHeader.create(
              "Content-Security-Policy",
              "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                  + " connect-src 'self'; base-uri 'none'; form-action 'none';"
                  + " frame-ancestors 'none'"));

  private static final String BEARER = "Bearer ";

  private final byte[] token;
  private final Set<String> hosts;

  /**
   * @param token required on loopback too, because every user of the machine can connect there
   * @param hosts accepted host names in lower case, besides the addresses of this machine
   */
  RequestGuard(String token, Set<String> hosts) {
    this.token = token.getBytes(UTF_8);
    this.hosts = hosts;
  }

  /**
   * Refuses a request unless its {@code Host} is localhost, an address of this machine or a
   * configured name.
   */
  Route ownHost(Supplier<Route> inner) {
    return extractUri(uri -> isOwn(uri.getHost()) ? inner.get() : misdirected(uri));
  }

  private boolean isOwn(Host host) {
    String name = host.toString().toLowerCase(Locale.ROOT);
    return name.equals("localhost")
        || hosts.contains(name)
        || ((host.isIPv4() || host.isIPv6()) && isLocal(host.getInetAddresses().iterator().next()));
  }

  private static boolean isLocal(InetAddress address) {
    try {
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException unknown) {
      return false;
    }
  }

  private static Route misdirected(Uri uri) {
    return new HttpProblem(
            StatusCodes.MISDIRECTED_REQUEST,
            "host %s: not a name of this server; add it to mesh.http.hosts"
                .formatted(uri.getHost()))
        .route();
  }

  /**
   * Refuses requests without the bearer token. Unlike {@code authenticateOAuth2}, this does not
   * accept the token in the query, where it would end up in access logs.
   */
  Route authenticated(Supplier<Route> inner) {
    return optionalHeaderValueByName(
        "Authorization",
        header ->
            header.filter(this::hasToken).isPresent()
                ? inner.get()
                : unauthorized(header.isPresent() ? "invalid" : "missing"));
  }

  private boolean hasToken(String header) {
    return header.regionMatches(true, 0, BEARER, 0, BEARER.length())
        && MessageDigest.isEqual( // in constant time
            header.substring(BEARER.length()).strip().getBytes(UTF_8), token);
  }

  private static Route unauthorized(String problem) {
    return complete(
        new HttpProblem(
                StatusCodes.UNAUTHORIZED,
                "token: %s; send `Authorization: Bearer TOKEN` with the contents of the token file"
                    .formatted(problem))
            .response()
            .addHeader(WWWAuthenticate.create(HttpChallenge.createOAuth2("mesh"))));
  }
}
