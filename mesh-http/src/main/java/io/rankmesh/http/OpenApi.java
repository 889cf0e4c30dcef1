package io.rankmesh.http;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.rankmesh.http.RequestGuard.Access;
import io.rankmesh.http.Route.Parameter;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** Describes routes as an OpenAPI 3.1 document, with the schemas of {@code schemas.json}. */
final class OpenApi {
  private static final ObjectMapper MAPPER = new ObjectMapper();

  private OpenApi() {}

  static String document(List<Route> routes) {
    ObjectNode document = MAPPER.createObjectNode().put("openapi", "3.1.0");
    document
        .putObject("info")
        .put("title", "Rankmesh")
        .put("version", "v1")
        .put("description", "The worlds, ranks and hosts of a mesh.");
    ObjectNode paths = document.putObject("paths");
    for (Route route : routes) {
      ObjectNode operation =
          paths.withObjectProperty(route.path()).putObject(route.method().toLowerCase(Locale.ROOT));
      describe(route, operation);
    }
    ObjectNode components = document.putObject("components");
    components.set("schemas", schemas());
    components
        .putObject("securitySchemes")
        .putObject("token")
        .put("type", "http")
        .put("scheme", "bearer");
    return document.toString();
  }

  private static ObjectNode schemas() {
    try (InputStream file = OpenApi.class.getResourceAsStream("schemas.json")) {
      return (ObjectNode) MAPPER.readTree(Objects.requireNonNull(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void describe(Route route, ObjectNode operation) {
    operation.put("summary", route.summary());
    ArrayNode parameters = operation.putArray("parameters");
    for (String variable : route.variables()) {
      String type = variable.equals("rank") ? "integer" : "string";
      parameter(parameters, "path", new Parameter(variable, type, "The " + variable + "."));
    }
    route.query().forEach(parameter -> parameter(parameters, "query", parameter));
    if (route.access() != Access.OPEN) {
      operation.putArray("security").addObject().putArray("token");
    }
    if (route.access() == Access.CHANGE) {
      ObjectNode body =
          operation
              .putObject("requestBody")
              .putObject("content")
              .putObject("application/json")
              .putObject("schema")
              .put("type", "object")
              .put("additionalProperties", false);
      ObjectNode fields = body.putObject("properties");
      route
          .fields()
          .forEach(
              field ->
                  fields
                      .putObject(field.name())
                      .put("type", field.type())
                      .put("description", field.description()));
    }
    ObjectNode responses = operation.putObject("responses");
    answer(responses.putObject("200"), "The answer.", route.type(), route.schema());
    answer(responses.putObject("default"), "A problem.", "application/problem+json", "Problem");
  }

  private static void parameter(ArrayNode parameters, String where, Parameter parameter) {
    parameters
        .addObject()
        .put("name", parameter.name())
        .put("in", where)
        .put("required", where.equals("path"))
        .put("description", parameter.description())
        .putObject("schema")
        .put("type", parameter.type());
  }

  private static void answer(ObjectNode response, String description, String type, String schema) {
    response
        .put("description", description)
        .putObject("content")
        .putObject(type)
        .putObject("schema")
        .put("$ref", "#/components/schemas/" + schema);
  }
}
