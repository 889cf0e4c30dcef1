package com.example.search;

import akka.http.javadsl.model.AttributeKey;
import akka.http.javadsl.model.HttpProtocols;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.japi.function.Function;
import akka.stream.OverflowStrategy;
import akka.stream.javadsl.Flow;
import io.rankmesh.Session;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** An HTTP connection. It cancels the session of its current request when the client closes it. */
final class Connection {
  private static final AttributeKey<Connection> KEY = AttributeKey.create("connection", Connection.class);

  private Optional<Session> current = Optional.empty();
  private boolean isClosed;

  private Connection() {}

  /** Returns a flow for {@code bindFlow}, which runs once for each connection. */
  static Flow<HttpRequest, HttpResponse, ?> serving(Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
    return Flow.fromMaterializer((_, _) -> {
      Connection connection = new Connection();
      return Flow.of(HttpRequest.class)
          .watchTermination((_, requests) -> requests.whenComplete((_, _) -> connection.onClosed()))
          .buffer(1, OverflowStrategy.backpressure()) // only a server that reads notices the end
          .mapAsync(1, request -> handler.apply(isLast(request) ? request : request.addAttribute(KEY, connection)));
    });
  }

  /** Akka ends the requests after such a one, although its client still waits. */
  private static boolean isLast(HttpRequest request) {
    return !request.protocol().equals(HttpProtocols.HTTP_1_1)
        || request.getHeader("Connection").filter(it -> it.value().toLowerCase(Locale.ROOT).contains("close")).isPresent();
  }

  static void cancelWhenClosed(HttpRequest request, Session session) {
    request.getAttribute(KEY).ifPresent(connection -> connection.onBegun(session));
  }

  private synchronized void onBegun(Session session) {
    current = Optional.of(session);
    if (isClosed) {
      session.cancel();
    }
  }

  private synchronized void onClosed() {
    isClosed = true;
    current.ifPresent(Session::cancel);
  }
}
