package io.rankmesh.http;

import static akka.http.javadsl.server.Directives.complete;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.HttpMethod;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.MediaTypes;
import akka.http.javadsl.model.StatusCode;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.model.headers.Allow;
import akka.http.javadsl.server.ExceptionHandler;
import akka.http.javadsl.server.MethodRejection;
import akka.http.javadsl.server.RejectionHandler;
import akka.http.javadsl.server.Route;
import akka.http.scaladsl.model.IllegalRequestException;
import io.rankmesh.MeshException;
import io.rankmesh.internal.error.Throwables;
import io.rankmesh.internal.view.JsonWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An error response (RFC 9457). The message states what is wrong, then what to do. */
final class HttpProblem extends RuntimeException {
  private static final Logger LOG = LoggerFactory.getLogger(HttpProblem.class);
  private static final ContentType PROBLEM_JSON =
      MediaTypes.applicationBinary("problem+json", true).toContentType();

  /** Responds to every exception with a problem. */
  static final ExceptionHandler EXCEPTIONS =
      ExceptionHandler.newBuilder()
          .match(HttpProblem.class, HttpProblem::route)
          .match(MeshException.class, e -> route(StatusCodes.SERVICE_UNAVAILABLE, e))
          .match(IllegalArgumentException.class, e -> route(StatusCodes.BAD_REQUEST, e))
          .match(IllegalStateException.class, e -> route(StatusCodes.BAD_REQUEST, e))
          .match(IllegalRequestException.class, e -> route(e.status(), e))
          .matchAny(HttpProblem::internalError)
          .build();

  /** Responds to an unknown path or method with a problem. */
  static final RejectionHandler REJECTIONS =
      RejectionHandler.newBuilder()
          .handleAll(MethodRejection.class, HttpProblem::methodNotAllowed)
          .handleNotFound(noSuchPath())
          .build()
          .withFallback(RejectionHandler.defaultHandler());

  private record Document(String type, String title, int status, String detail) {}

  private final StatusCode status;

  HttpProblem(StatusCode status, String detail) {
    super(detail, null, false, false);
    this.status = status;
  }

  static Route noSuchPath() {
    return notFound("path: does not exist; api/v1/openapi.json lists the paths").route();
  }

  static HttpProblem badRequest(String detail) {
    return new HttpProblem(StatusCodes.BAD_REQUEST, detail);
  }

  static HttpProblem notFound(String detail) {
    return new HttpProblem(StatusCodes.NOT_FOUND, detail);
  }

  private static Route route(StatusCode status, Exception cause) {
    return new HttpProblem(status, Throwables.message(cause)).route();
  }

  private static Route internalError(Throwable cause) {
    LOG.error("HTTP request failed unexpectedly", cause);
    String detail = "server: " + cause + "; see the log of this node";
    return new HttpProblem(StatusCodes.INTERNAL_SERVER_ERROR, detail).route();
  }

  private static Route methodNotAllowed(List<MethodRejection> rejections) {
    HttpMethod[] allowed =
        rejections.stream().map(MethodRejection::supported).distinct().toArray(HttpMethod[]::new);
    String detail = "method: not allowed for this path; see api/v1/openapi.json";
    return complete(
        new HttpProblem(StatusCodes.METHOD_NOT_ALLOWED, detail)
            .response()
            .addHeader(Allow.create(allowed)));
  }

  /** Returns a route that responds with this problem. */
  Route route() {
    return complete(response());
  }

  HttpResponse response() {
    return HttpResponse.create()
        .withStatus(status)
        .withEntity(PROBLEM_JSON, (json() + "\n").getBytes(StandardCharsets.UTF_8));
  }

  String json() {
    return JsonWriter.line(
        new Document("about:blank", status.reason(), status.intValue(), Throwables.message(this)));
  }
}
