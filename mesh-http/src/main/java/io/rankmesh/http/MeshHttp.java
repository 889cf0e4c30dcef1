package io.rankmesh.http;

import static akka.http.javadsl.server.Directives.concat;
import static akka.http.javadsl.server.Directives.headerValueByType;
import static akka.http.javadsl.server.Directives.reject;

import akka.Done;
import akka.actor.Cancellable;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.http.javadsl.Http;
import akka.http.javadsl.ServerBinding;
import akka.http.javadsl.model.headers.RawRequestURI;
import akka.http.javadsl.server.Route;
import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.settings.Addresses;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A dedicated Akka HTTP server for the {@link MeshRoute}, with limits on connections and slow
 * clients. {@code mesh system --http PORT} runs it. Thread-safe.
 */
public final class MeshHttp implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MeshHttp.class);

  /**
   * Dot segments and needlessly encoded characters. Akka HTTP would normalize them, and so let a
   * request bypass the path rules of a proxy.
   */
  private static final Pattern NOT_NORMALIZED =
      Pattern.compile("(?i)^[^?]*(/\\.\\.?(/|\\?|$)|%(2[de]|3\\d|[46][1-9a-f]|[57][\\da]|5f))");

  private final ActorSystem<?> system;
  private final MeshRoute route;
  private final ServerBinding binding;
  private final Cancellable shutdownTask;

  private MeshHttp(ActorSystem<?> system, MeshRoute route, ServerBinding binding) {
    this.system = system;
    this.route = route;
    this.binding = binding;
    this.shutdownTask =
        CoordinatedShutdown.get(system)
            .addCancellableTask(
                CoordinatedShutdown.PhaseServiceUnbind(), "mesh-http", this::terminate);
  }

  /**
   * Starts the server at {@code mesh.http.address}, and logs how to log in. Blocks until the port
   * is bound.
   *
   * @return the server, which closes itself when the ActorSystem shuts down
   * @throws IllegalArgumentException if a setting is invalid or {@code mesh.http.address} is off
   * @throws MeshException if the address cannot be bound
   */
  public static MeshHttp start(Mesh mesh) {
    ActorSystem<?> system = mesh.system();
    HttpSettings settings = HttpSettings.from(system.settings().config());
    InetSocketAddress address = settings.requireAddress();
    MeshRoute route = new MeshRoute(mesh, settings);
    try {
      ConnectionLimits limits = new ConnectionLimits(settings);
      ServerBinding binding =
          Background.fromAkka(
                  Http.get(system)
                      .newServerAt(address.getAddress().getHostAddress(), address.getPort())
                      .withSettings(limits.serverSettings(system.settings().config()))
                      .bindFlow(limits.around(root(route).flow(system))))
              .join();
      MeshHttp http = new MeshHttp(system, route, binding);
      LOG.info("HTTP server: log in at {} with the token in {}", http.page(), route.tokenFile());
      return http;
    } catch (CompletionException e) {
      route.close();
      throw new MeshException(
          "HTTP server: cannot listen on %s: %s; choose another address with --http or mesh.http.address"
              .formatted(address, Throwables.message(e)));
    }
  }

  private static Route root(MeshRoute mesh) {
    Route route = mesh.route();
    return concat(
        headerValueByType(
            RawRequestURI.class,
            raw -> NOT_NORMALIZED.matcher(raw.uri()).find() ? reject() : route),
        mesh.guarded(HttpProblem::noSuchPath));
  }

  /** Returns the address that the server listens on, such as {@code http://127.0.0.1:8080}. */
  public URI address() {
    return url(binding.localAddress().getAddress());
  }

  /** Returns the token, which clients send as {@code Authorization: Bearer TOKEN}. */
  public String token() {
    return route.token();
  }

  /** Returns the file that contains the token. */
  public Path tokenFile() {
    return route.tokenFile();
  }

  /**
   * Returns the URL that opens the page and logs in. Do not log it: its fragment, which browsers
   * never send to a server, contains the token.
   */
  public URI loginUrl() {
    return URI.create(page() + "#token=" + URLEncoder.encode(token(), StandardCharsets.UTF_8));
  }

  private URI page() {
    InetAddress bound = binding.localAddress().getAddress();
    return url(bound.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : bound).resolve("/");
  }

  private URI url(InetAddress address) {
    String host = address.getHostAddress();
    int port = binding.localAddress().getPort();
    return URI.create("http://" + Addresses.host(host) + ":" + port);
  }

  /**
   * Stops the server without waiting for open requests, so that no client can delay the exit of a
   * node.
   */
  private CompletionStage<Done> terminate() {
    return Background.fromAkka(binding.terminate(Duration.ofMillis(1)))
        .thenApply(terminated -> Done.getInstance());
  }

  /** Closes all connections, and blocks until the port is released. Idempotent. */
  @Override
  public void close() {
    route.close();
    if (shutdownTask.cancel()) {
      CompletableFuture.anyOf(
              terminate().toCompletableFuture(), Background.fromAkka(system.getWhenTerminated()))
          .join();
    }
  }
}
