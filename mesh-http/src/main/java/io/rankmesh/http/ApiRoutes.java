package io.rankmesh.http;

import static akka.http.javadsl.server.Directives.complete;
import static akka.http.javadsl.server.Directives.concat;
import static akka.http.javadsl.server.Directives.get;
import static akka.http.javadsl.server.Directives.onSuccess;
import static akka.http.javadsl.server.Directives.path;
import static akka.http.javadsl.server.Directives.pathEnd;
import static akka.http.javadsl.server.Directives.pathPrefix;
import static akka.http.javadsl.server.PathMatchers.segment;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.server.Route;
import io.rankmesh.internal.view.JsonWriter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The routes below {@code api/v1}. {@code openapi.json} describes them. */
final class ApiRoutes {
  private final HttpEntity.Strict openApi = StaticFiles.read("openapi.json");
  private final ApiHandlers api;
  private final EventStreams events;

  ApiRoutes(ApiHandlers api, EventStreams events) {
    this.api = api;
    this.events = events;
  }

  Route route() {
    return concat(
        path("overview", () -> read(query -> api.overview())),
        path("worlds", () -> read(query -> api.worlds())),
        pathPrefix(segment("worlds").slash(segment()), this::world),
        path("hosts", () -> read(query -> api.hosts())),
        path("links", () -> read(query -> api.links())),
        path("events", () -> get(() -> Parameters.query(List.of("world"), events::route))),
        path(
            "openapi.json",
            () -> get(() -> Parameters.query(List.of(), none -> complete(openApi)))));
  }

  private Route world(String world) {
    return concat(
        pathEnd(() -> read(query -> api.world(world, query), "id")),
        path("overview", () -> read(query -> api.overview(world, query), "id")),
        path(
            "ranks",
            () -> read(query -> api.ranks(world, query), "state", "slice", "limit", "after", "id")),
        pathPrefix(segment("ranks").slash(segment()), rank -> rank(world, rank)),
        path("stacks", () -> read(query -> api.stacks(world, query), "slice")),
        path("usage", () -> read(query -> api.usage(world, query), "slice", "id")),
        path("timeline", () -> read(query -> api.timeline(world, query), "slice", "id")));
  }

  private Route rank(String world, String rank) {
    return concat(
        pathEnd(() -> read(query -> api.rank(world, rank, query), "id")),
        path("log", () -> read(query -> api.log(world, rank, query), "lines", "id")));
  }

  /** Serves GET requests that may have these query parameters. */
  private static Route read(
      Function<Parameters, CompletableFuture<? extends Record>> handler, String... parameters) {
    return get(() ->
        Parameters.query(
            List.of(parameters), query -> onSuccess(handler.apply(query), ApiRoutes::json)));
  }

  /** Responds with a record as JSON. */
  static Route json(Record view) {
    return complete(
        HttpEntities.create(ContentTypes.APPLICATION_JSON, JsonWriter.line(view) + "\n"));
  }
}
