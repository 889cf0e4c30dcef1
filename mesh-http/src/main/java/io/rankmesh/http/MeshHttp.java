package io.rankmesh.http;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.http.RequestGuard.Access;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server of a node: API, events, metrics, health checks and a page. {@code mesh system
 * --http PORT} starts it. An application that embeds a node starts it with {@link #start}.
 *
 * <p>All data and changes require a token, which is random unless {@code mesh.http.token-file}
 * provides one. The server stops with the ActorSystem.
 */
public final class MeshHttp implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MeshHttp.class);

  private final HttpSettings settings;
  private final TokenFile tokenFile;
  private final RequestGuard guard;
  private final TimeLimits limits = new TimeLimits();
  private final ThreadPoolExecutor threads;
  private final WorldEvents events;
  private final EventStreams streams;
  private final Api api;
  private final HttpServer server;

  private MeshHttp(Mesh mesh, HttpSettings settings, TokenFile tokenFile) throws IOException {
    this.settings = settings;
    this.tokenFile = tokenFile;
    this.guard = new RequestGuard(tokenFile.token(), settings.hosts());
    limitConnections(settings.maxConnections());
    this.server = HttpServer.create(settings.address(), settings.maxConnections());
    this.threads =
        new ThreadPoolExecutor(
            0,
            settings.maxConnections(),
            10,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            task -> daemon(task, "mesh-http"));
    MeshMetrics metrics = new MeshMetrics();
    EventBuffer buffer = new EventBuffer(settings.eventBuffer());
    this.events = new WorldEvents(mesh, buffer, metrics::onEvent);
    this.streams = new EventStreams(buffer, settings, limits);
    this.api = new Api(mesh, settings, events, streams, metrics);
    server.setExecutor(exchange -> threads.execute(() -> serve(exchange)));
    server.createContext("/", this::handle);
    server.start();
  }

  /**
   * Starts the server at {@code mesh.http.address}, and logs how to log in.
   *
   * @return the server, which is closed when the ActorSystem terminates
   * @throws IllegalArgumentException if a setting is invalid or {@code mesh.http.address} is off
   * @throws MeshException if the address is in use
   */
  public static MeshHttp start(ActorSystem<?> system) {
    HttpSettings settings = HttpSettings.from(system.settings().config());
    Mesh mesh = Mesh.get(system);
    TokenFile tokenFile = TokenFile.open(settings.tokenFile());
    try {
      MeshHttp http = new MeshHttp(mesh, settings, tokenFile);
      CoordinatedShutdown.get(system)
          .addTask(
              CoordinatedShutdown.PhaseServiceUnbind(),
              "mesh-http",
              () -> {
                http.close();
                return CompletableFuture.completedFuture(Done.getInstance());
              });
      system.getWhenTerminated().thenRun(http::close);
      LOG.info("HTTP server: log in at {}#token=$(cat {})", http.page(), tokenFile.path());
      return http;
    } catch (IOException e) {
      tokenFile.close();
      throw new MeshException(
          "HTTP server: can't listen at "
              + settings.address()
              + ": "
              + e.getMessage()
              + "; choose another address with --http or mesh.http.address");
    }
  }

  /**
   * Sets limits of the JDK's server, unless the application has set them. They apply to the whole
   * JVM, and only if no other server was created before. Without them, idle connections could use
   * up the file descriptors of the node.
   */
  private static void limitConnections(int maxConnections) {
    Map<String, String> limits =
        Map.of(
            "jdk.httpserver.maxConnections", Integer.toString(maxConnections),
            "sun.net.httpserver.maxReqHeaderSize", "32768",
            "sun.net.httpserver.idleInterval", "10", // seconds
            "sun.net.httpserver.clockTick", "1000", // milliseconds between checks
            "sun.net.httpserver.nodelay", "true"); // else, answers can take 40 ms
    limits.forEach((name, value) -> System.getProperties().putIfAbsent(name, value));
  }

  static Thread daemon(Runnable task, String name) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  /** Returns the address at which the server listens, such as {@code http://127.0.0.1:8080}. */
  public URI address() {
    return url(server.getAddress().getAddress());
  }

  /** Returns the token, which clients send as {@code Authorization: Bearer TOKEN}. */
  public String token() {
    return tokenFile.token();
  }

  /** Returns the file that contains the token. */
  public Path tokenFile() {
    return tokenFile.path();
  }

  /**
   * Returns the URL that opens the page and logs in. Do not log it: its fragment, which browsers
   * send to no server, contains the token.
   */
  public URI loginUrl() {
    return URI.create(page() + "#token=" + URLEncoder.encode(token(), StandardCharsets.UTF_8));
  }

  private URI page() {
    InetAddress bound = server.getAddress().getAddress();
    return url(bound.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : bound).resolve("/");
  }

  private URI url(InetAddress address) {
    String host = address.getHostAddress();
    int port = server.getAddress().getPort();
    return URI.create("http://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port);
  }

  /** Serves one request from its first byte, so that slow clients also exceed the time limit. */
  private void serve(Runnable exchange) {
    limits.start(settings.requestTimeout());
    try {
      exchange.run();
    } finally {
      limits.end();
    }
  }

  private void handle(HttpExchange exchange) throws IOException {
    Response response;
    try {
      response = answer(exchange);
      if (response instanceof Response.Events stream) {
        streams.write(exchange, stream);
        return;
      }
    } catch (HttpProblem problem) {
      response = Response.problem(problem);
    }
    send(exchange, (Response.Content) response);
  }

  private Response answer(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getRawPath();
    String method = exchange.getRequestMethod().replace("HEAD", "GET");
    List<Route> found = api.all().stream().filter(one -> one.match(path).isPresent()).toList();
    Optional<Route> route = found.stream().filter(one -> one.method().equals(method)).findFirst();
    guard.check(
        route.map(Route::access).orElse(found.isEmpty() ? Access.OPEN : Access.READ),
        exchange.getRequestHeaders(),
        exchange.getLocalAddress().getAddress());
    if (route.isPresent()) {
      return await(() -> route.get().handler().apply(request(exchange, route.get(), path)));
    }
    if (found.isEmpty() && method.equals("GET")) {
      return Page.file(path);
    }
    String allowed = found.stream().map(Route::method).collect(Collectors.joining(", "));
    throw new HttpProblem(
        HttpProblem.METHOD_NOT_ALLOWED,
        "method "
            + exchange.getRequestMethod()
            + ": not possible for this path; see /api/v1/openapi.json",
        Map.of("Allow", allowed.isEmpty() ? "GET" : allowed));
  }

  private Request request(HttpExchange exchange, Route route, String path) {
    String query = Optional.ofNullable(exchange.getRequestURI().getRawQuery()).orElse("");
    return new Request(
        route.match(path).orElseThrow(),
        Request.query(query, route.query().stream().map(Route.Parameter::name).toList()),
        Request.body(body(exchange), route.fields().stream().map(Route.Parameter::name).toList()),
        Optional.ofNullable(exchange.getRequestHeaders().getFirst("Last-Event-ID")));
  }

  private byte[] body(HttpExchange exchange) {
    try (InputStream in = exchange.getRequestBody()) {
      byte[] body = in.readNBytes(settings.maxBody() + 1);
      if (body.length > settings.maxBody()) {
        throw new HttpProblem(
            HttpProblem.CONTENT_TOO_LARGE,
            "body: is larger than " + settings.maxBody() + " bytes; see mesh.http.max-body");
      }
      return body;
    } catch (IOException e) {
      throw new HttpProblem(HttpProblem.BAD_REQUEST, "body: can't be read: " + e.getMessage());
    }
  }

  /** Waits for an answer of the mesh. Each request has a thread of its own for this. */
  private Response await(Supplier<CompletableFuture<Response>> answer) {
    try {
      CompletableFuture<Response> pending = answer.get();
      limits.end();
      return pending.get(settings.responseTimeout().toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw problem(e.getCause());
    } catch (TimeoutException e) {
      throw new HttpProblem(
          HttpProblem.GATEWAY_TIMEOUT,
          "mesh: no answer within "
              + settings.responseTimeout().toSeconds()
              + " s; try again, or raise mesh.http.response-timeout");
    } catch (InterruptedException e) {
      throw new HttpProblem(HttpProblem.SERVICE_UNAVAILABLE, "server: is stopping; use another");
    } catch (RuntimeException e) {
      throw problem(e);
    }
  }

  private static HttpProblem problem(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof HttpProblem problem) {
      return problem;
    }
    if (cause instanceof MeshException) {
      return new HttpProblem(HttpProblem.SERVICE_UNAVAILABLE, cause.getMessage());
    }
    if (cause instanceof IllegalArgumentException || cause instanceof IllegalStateException) {
      return new HttpProblem(HttpProblem.BAD_REQUEST, cause.getMessage());
    }
    LOG.error("HTTP server: a request has failed because of a defect", cause);
    return new HttpProblem(
        HttpProblem.INTERNAL_SERVER_ERROR, "server: " + cause + "; see the log of this node");
  }

  private void send(HttpExchange exchange, Response.Content response) throws IOException {
    limits.start(settings.responseTimeout());
    exchange.getResponseHeaders().putAll(Page.headers(response.type()));
    response.headers().forEach(exchange.getResponseHeaders()::set);
    if (exchange.getRequestMethod().equals("HEAD")) {
      exchange.getResponseHeaders().set("Content-Length", Integer.toString(response.body().length));
      exchange.sendResponseHeaders(response.status(), -1);
    } else {
      exchange.sendResponseHeaders(response.status(), response.body().length);
      exchange.getResponseBody().write(response.body());
    }
    exchange.close();
  }

  /** Closes all connections. Has no effect if the server is closed. */
  @Override
  public void close() {
    events.close();
    server.stop(0);
    threads.shutdownNow();
    limits.close();
    tokenFile.close();
  }
}
