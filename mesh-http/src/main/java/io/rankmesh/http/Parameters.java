package io.rankmesh.http;

import static akka.http.javadsl.server.Directives.extractRequestEntity;
import static akka.http.javadsl.server.Directives.extractStrictEntity;
import static akka.http.javadsl.server.Directives.parameterList;
import static akka.http.javadsl.server.Directives.withSizeLimit;
import static io.rankmesh.http.HttpProblem.badRequest;

import akka.http.javadsl.model.MediaType;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.server.Route;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import scala.jdk.javaapi.DurationConverters;

/**
 * The query parameters or JSON fields of a request, and directives that extract them. Unknown names
 * are refused, so that a typo cannot silently select a default.
 */
final class Parameters {
  private static final ObjectMapper MAPPER =
      new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private final Map<String, String> values = new HashMap<>();

  private Parameters(String kind, List<String> known, List<Map.Entry<String, String>> given) {
    for (Map.Entry<String, String> entry : given) {
      if (!known.contains(entry.getKey())) {
        throw badRequest(
            "%s %s: unknown; this path accepts %s".formatted(kind, entry.getKey(), known));
      }
      if (values.put(entry.getKey(), entry.getValue()) != null) {
        throw badRequest("%s %s: given twice; pass one value".formatted(kind, entry.getKey()));
      }
    }
  }

  /** Extracts the query, which may contain only these parameters. */
  static Route query(List<String> known, Function<Parameters, Route> inner) {
    return parameterList(given -> inner.apply(new Parameters("parameter", known, given)));
  }

  /**
   * Extracts a JSON object, which may contain only these fields. The JSON content type is required
   * even without a body, because a cross-origin page cannot send it without a preflight request.
   */
  static Route body(HttpSettings settings, List<String> known, Function<Parameters, Route> inner) {
    return extractRequestEntity(
        entity -> {
          requireJson(entity.getContentType().mediaType());
          return withSizeLimit(
              settings.maxBody(),
              () ->
                  extractStrictEntity(
                      DurationConverters.toScala(settings.requestTimeout()),
                      body ->
                          inner.apply(
                              new Parameters(
                                  "field", known, fields(body.getData().utf8String())))));
        });
  }

  private static void requireJson(MediaType type) {
    if (!type.isApplication() || !type.subType().equals("json")) {
      throw new HttpProblem(
          StatusCodes.UNSUPPORTED_MEDIA_TYPE,
          "content type " + type + ": send `Content-Type: application/json`, even without a body");
    }
  }

  private static List<Map.Entry<String, String>> fields(String body) {
    try {
      JsonNode json = MAPPER.readTree(body.isEmpty() ? "{}" : body);
      if (!json.isObject()) {
        throw badRequest("body: must be a JSON object, such as {}");
      }
      return json.properties().stream()
          .filter(field -> !field.getValue().isNull())
          .map(field -> Map.entry(field.getKey(), field.getValue().asText()))
          .toList();
    } catch (JsonProcessingException e) {
      throw badRequest("body: invalid JSON: " + e.getOriginalMessage());
    }
  }

  Optional<String> text(String name) {
    return Optional.ofNullable(values.get(name));
  }

  /** Returns an integer in {@code min..max}, or throws {@link HttpProblem}. */
  Optional<Integer> integer(String name, int min, int max) {
    return text(name).map(text -> integer(name, text, min, max));
  }

  static int integer(String name, String text, int min, int max) {
    if (!text.matches("\\d{1,10}") || Long.parseLong(text) < min || Long.parseLong(text) > max) {
      throw badRequest(name + " " + text + ": must be a number in " + min + ".." + max);
    }
    return Integer.parseInt(text);
  }
}
