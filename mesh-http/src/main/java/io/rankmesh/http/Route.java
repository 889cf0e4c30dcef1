package io.rankmesh.http;

import io.rankmesh.http.RequestGuard.Access;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A method and path of the API, with its description for OpenAPI.
 *
 * @param path such as {@code /api/v1/worlds/{world}}
 * @param summary one sentence
 * @param type media type of the answer
 * @param schema name of the schema of the answer in {@code schemas.json}
 * @param query parameters of the query
 * @param fields fields of the request's body
 * @param handler answers a request; must not block
 */
record Route(
    String method,
    Access access,
    String path,
    String summary,
    String type,
    String schema,
    List<Parameter> query,
    List<Parameter> fields,
    Function<Request, CompletableFuture<Response>> handler) {
  /** A parameter of the query or field of the body; its type is that of JSON Schema. */
  record Parameter(String name, String type, String description) {}

  /** Creates a route that reads a JSON document. */
  static Route get(
      String path,
      String summary,
      String schema,
      Function<Request, CompletableFuture<Response>> handler) {
    return new Route(
        "GET",
        Access.READ,
        path,
        summary,
        "application/json",
        schema,
        List.of(),
        List.of(),
        handler);
  }

  /** Creates a route that changes the mesh. */
  static Route post(
      String path,
      String summary,
      String schema,
      Function<Request, CompletableFuture<Response>> handler) {
    return new Route(
        "POST",
        Access.CHANGE,
        path,
        summary,
        "application/json",
        schema,
        List.of(),
        List.of(),
        handler);
  }

  /** Adds a parameter of the query. */
  Route query(String name, String jsonType, String description) {
    List<Parameter> all =
        Stream.concat(query.stream(), Stream.of(new Parameter(name, jsonType, description)))
            .toList();
    return new Route(method, access, path, summary, type, schema, all, fields, handler);
  }

  /** Adds an optional field of the body. */
  Route field(String name, String jsonType, String description) {
    List<Parameter> all =
        Stream.concat(fields.stream(), Stream.of(new Parameter(name, jsonType, description)))
            .toList();
    return new Route(method, access, path, summary, type, schema, query, all, handler);
  }

  /** Returns the same route with another media type. */
  Route as(String mediaType) {
    return new Route(method, access, path, summary, mediaType, schema, query, fields, handler);
  }

  /** Returns the same route, which needs no token because it returns no data. */
  Route open() {
    return new Route(method, Access.OPEN, path, summary, type, schema, query, fields, handler);
  }

  /** Returns the names of the variables in the path. */
  List<String> variables() {
    return Stream.of(path.split("/")).filter(Route::isVariable).map(Route::name).toList();
  }

  private static boolean isVariable(String segment) {
    return segment.startsWith("{");
  }

  private static String name(String variable) {
    return variable.substring(1, variable.length() - 1);
  }

  /**
   * Returns the values of the variables if the path is that of this route. Only variables are
   * decoded, so each other path has one spelling.
   *
   * @param rawPath as sent by the client
   */
  Optional<Map<String, String>> match(String rawPath) {
    String[] wanted = path.split("/", -1);
    String[] given = rawPath.split("/", -1);
    if (wanted.length != given.length) {
      return Optional.empty();
    }
    Map<String, String> values = new HashMap<>();
    for (int i = 0; i < wanted.length; i++) {
      if (isVariable(wanted[i]) && !given[i].isEmpty()) {
        values.put(
            name(wanted[i]),
            URLDecoder.decode(given[i].replace("+", "%2B"), StandardCharsets.UTF_8));
      } else if (!wanted[i].equals(given[i])) {
        return Optional.empty();
      }
    }
    return Optional.of(values);
  }
}
