package io.rankmesh.http;

import static akka.http.javadsl.server.Directives.complete;
import static akka.http.javadsl.server.Directives.concat;
import static akka.http.javadsl.server.Directives.get;
import static akka.http.javadsl.server.Directives.handleExceptions;
import static akka.http.javadsl.server.Directives.handleRejections;
import static akka.http.javadsl.server.Directives.onSuccess;
import static akka.http.javadsl.server.Directives.path;
import static akka.http.javadsl.server.Directives.pathEndOrSingleSlash;
import static akka.http.javadsl.server.Directives.pathPrefix;
import static akka.http.javadsl.server.Directives.redirectToTrailingSlashIfMissing;
import static akka.http.javadsl.server.Directives.reject;
import static akka.http.javadsl.server.Directives.respondWithHeaders;
import static akka.http.javadsl.server.Directives.withRequestTimeout;
import static akka.http.javadsl.server.PathMatchers.segment;

import akka.Done;
import akka.actor.Cancellable;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.server.Route;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.rankmesh.Mesh;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.feed.ReplyCache;
import io.rankmesh.internal.settings.MeshProps;
import io.rankmesh.metrics.MeshMetrics;
import io.rankmesh.metrics.service.ServiceMetrics;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import scala.jdk.javaapi.DurationConverters;

/**
 * The web page, API, events, metrics and health checks of a mesh, for an application's own Akka
 * HTTP server. {@link MeshHttp} runs a dedicated server instead. Thread-safe.
 *
 * <pre>{@code
 * MeshRoute mesh = MeshRoute.create(Mesh.get(system));
 * Route routes = concat(pathPrefix("mesh", mesh::route), applicationRoutes);
 * }</pre>
 *
 * <p>The route is read-only. It checks {@code Host}, and requires the {@link #token} for all data.
 * Limits on connections, headers and slow clients are up to the server.
 */
public final class MeshRoute implements AutoCloseable {
  private static final ContentType PROMETHEUS_TEXT =
      ContentTypes.parse("text/plain; version=0.0.4; charset=utf-8");

  private final Map<String, HttpEntity.Strict> page = StaticFiles.page();
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final HttpSettings settings;
  private final TokenFile tokenFile;
  private final RequestGuard guard;
  private final ReplyCache<Boolean> ready;
  private final MeshMetrics metrics;
  private final ServiceMetrics serviceMetrics;
  private final EventStreams events;
  private final Route api;
  private final Cancellable tokenCheck;
  private final Cancellable shutdownTask;

  private record Check(String status) {}

  MeshRoute(Mesh mesh, HttpSettings settings) {
    ActorSystem<?> system = mesh.system();
    this.settings = settings;
    this.tokenFile = TokenFile.open(settings.tokenFile());
    this.guard = new RequestGuard(tokenFile.token(), settings.hosts());
    this.ready = new ReplyCache<>(mesh.admin()::isReady, System::nanoTime);
    this.metrics = MeshMetrics.onDemand(mesh);
    this.serviceMetrics = ServiceMetrics.of(system);
    this.events = new EventStreams(mesh, settings);
    this.api = new ApiRoutes(new ApiHandlers(mesh), events).route();
    metrics.bindTo(registry);
    serviceMetrics.bindTo(registry);
    this.tokenCheck =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                settings.heartbeat(),
                settings.heartbeat(),
                tokenFile::restore,
                MeshProps.blockingExecutor(system));
    // Open event streams would otherwise delay the graceful termination of the server.
    this.shutdownTask =
        CoordinatedShutdown.get(system)
            .addCancellableTask(
                CoordinatedShutdown.PhaseServiceUnbind(), "mesh-route", this::release);
    Background.fromAkka(system.getWhenTerminated()).thenRun(this::release);
  }

  /**
   * Creates the route from the settings under {@code mesh.http}. Reads or creates the token file.
   *
   * @return the route, which closes itself when the ActorSystem shuts down
   * @throws IllegalArgumentException if a setting or the token file is invalid
   */
  public static MeshRoute create(Mesh mesh) {
    return new MeshRoute(mesh, HttpSettings.from(mesh.system().settings().config()));
  }

  /** Returns the route. It works under any path prefix, and rejects paths that are not its own. */
  public Route route() {
    return concat(
        pathPrefix(segment("api").slash("v1"), () -> authenticated(() -> api)),
        path("metrics", () -> authenticated(() -> get(this::scrape))),
        path("ready", () -> guarded(() -> get(this::readiness))),
        path("alive", () -> guarded(() -> get(() -> ApiRoutes.json(new Check("alive"))))),
        pathEndOrSingleSlash(() -> guarded(this::index)),
        path(name -> page.containsKey(name) ? guarded(() -> file(name)) : reject()));
  }

  /** Returns the token, which clients send as {@code Authorization: Bearer TOKEN}. */
  public String token() {
    return tokenFile.token();
  }

  /** Returns the file that contains the token. */
  public Path tokenFile() {
    return tokenFile.path();
  }

  private Route authenticated(Supplier<Route> inner) {
    return guarded(() -> guard.authenticated(() -> withResponseTimeout(inner)));
  }

  /** Applies what all paths share: security headers, error responses and the host check. */
  Route guarded(Supplier<Route> inner) {
    return respondWithHeaders(
        RequestGuard.RESPONSE_HEADERS,
        () ->
            handleExceptions(
                HttpProblem.EXCEPTIONS,
                () -> handleRejections(HttpProblem.REJECTIONS, () -> guard.ownHost(inner))));
  }

  @SuppressWarnings("deprecation") // its successor, with a Java duration, is not in all editions
  private Route withResponseTimeout(Supplier<Route> inner) {
    return withRequestTimeout(
        DurationConverters.toScala(settings.responseTimeout()), request -> timedOut(), inner);
  }

  private HttpResponse timedOut() {
    return new HttpProblem(
            StatusCodes.GATEWAY_TIMEOUT,
            "mesh: no reply within %s s; try again, or raise mesh.http.response-timeout"
                .formatted(settings.responseTimeout().toSeconds()))
        .response()
        .addHeaders(RequestGuard.RESPONSE_HEADERS);
  }

  /** Serves the page. Redirects to a URL with a trailing slash, because its links are relative. */
  private Route index() {
    return redirectToTrailingSlashIfMissing(StatusCodes.FOUND, () -> file("index.html"));
  }

  private Route file(String name) {
    return get(() -> complete(page.get(name)));
  }

  private Route scrape() {
    return onSuccess(
        metrics.refresh(),
        done ->
            complete(
                HttpEntities.create(
                    PROMETHEUS_TEXT, registry.scrape().getBytes(StandardCharsets.UTF_8))));
  }

  private Route readiness() {
    String detail =
        "control plane: it does not reply, or this node is still joining it; check this node's log,"
            + " and that the control plane nodes are running";
    return onSuccess(
        Background.completeOnTimeout(ready.get(), false, settings.readyTimeout()),
        isReady ->
            isReady
                ? ApiRoutes.json(new Check("ready"))
                : new HttpProblem(StatusCodes.SERVICE_UNAVAILABLE, detail).route());
  }

  private CompletableFuture<Done> release() {
    events.close();
    metrics.close();
    serviceMetrics.close();
    tokenCheck.cancel();
    tokenFile.close();
    return CompletableFuture.completedFuture(Done.getInstance());
  }

  /**
   * Completes the event streams, stops the metrics, and deletes a temporary token file. Unbind the
   * server first. Idempotent.
   */
  @Override
  public void close() {
    shutdownTask.cancel();
    release();
  }
}
