package com.example.search;

import akka.Done;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.StatusCode;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.server.AllDirectives;
import akka.http.javadsl.server.ExceptionHandler;
import akka.http.javadsl.server.PathMatchers;
import akka.http.javadsl.server.Route;
import akka.http.javadsl.unmarshalling.StringUnmarshallers;
import akka.http.javadsl.unmarshalling.Unmarshaller;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.rankmesh.ActorMesh;
import io.rankmesh.MeshException;
import io.rankmesh.ReplicaReply;
import io.rankmesh.Session;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;

/** The HTTP API: {@code GET /search?q=WORDS} and {@code PUT /documents/ID}. */
final class Routes extends AllDirectives {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int MAX_PAGE = 100;
  private static final int MAX_CHARACTERS = 500;

  /** Why a search has no result. */
  record Unavailable(String error) {}

  /** A stored document, with the reasons why replicas may not find it yet. */
  record Stored(String id, List<String> lagging) {
    StatusCode status() {
      return lagging.isEmpty() ? StatusCodes.OK : StatusCodes.ACCEPTED;
    }
  }

  private final Searches searches;
  private final List<ActorMesh<Replica.Command>> indexes;
  private final Documents documents;
  private final Executor blocking;
  private final Duration timeout;

  /** Sends searches to {@code answering}, which is one of the {@code indexes}. */
  Routes(
      ActorMesh<Replica.Command> answering,
      Collection<ActorMesh<Replica.Command>> indexes,
      Documents documents,
      Executor blocking,
      Duration timeout) {
    this.searches = new Searches(answering, timeout);
    this.indexes = List.copyOf(indexes);
    this.documents = documents;
    this.blocking = blocking;
    this.timeout = timeout;
  }

  Route all() {
    return concat(
        path("search", () -> get(() -> parameter("q", this::onSearch))),
        path(
            PathMatchers.segment("documents").slash(PathMatchers.segments(1, 100)),
            id -> put(() -> onPut(String.join("/", id)))));
  }

  private Route onSearch(String words) {
    return validate(
        () -> words.length() <= MAX_CHARACTERS,
        "the query has more than " + MAX_CHARACTERS + " characters",
        () -> parameterOrDefault(StringUnmarshallers.INTEGER, 1, "page", page -> onPage(words, page)));
  }

  private Route onPage(String words, int page) {
    return validate(
        () -> page >= 1 && page <= MAX_PAGE,
        "the page must be from 1 to " + MAX_PAGE,
        () -> flag("partial", partial -> flag("explain", explain -> flag("background", background ->
            onQuery(new Searches.Request(words, page, partial, explain, background))))));
  }

  private Route flag(String name, Function<Boolean, Route> inner) {
    return parameterOrDefault(StringUnmarshallers.BOOLEAN, false, name, inner);
  }

  private Route onQuery(Searches.Request request) {
    ExceptionHandler noResult =
        ExceptionHandler.newBuilder()
            .match(MeshException.class, this::unavailable)
            .match(CancellationException.class, this::unavailable)
            .build();
    return extractRequest(http -> {
      Session session = searches.sessionFor(request);
      Connection.cancelWhenClosed(http, session);
      return handleExceptions(
          noResult, () -> onSuccess(searches.search(request, session), found -> json(StatusCodes.OK, found)));
    });
  }

  private Route unavailable(Exception why) {
    return json(StatusCodes.SERVICE_UNAVAILABLE, new Unavailable(why.getMessage()));
  }

  private Route onPut(String id) {
    return validate(
        () -> id.length() <= MAX_CHARACTERS,
        "the id has more than " + MAX_CHARACTERS + " characters",
        () ->
            parameterOrDefault(
                StringUnmarshallers.BOOLEAN,
                true,
                "refresh",
                refresh ->
                    entity(Unmarshaller.entityToString(), text -> onText(id, text, refresh))));
  }

  private Route onText(String id, String text, boolean refresh) {
    return refresh
        ? onSuccess(store(id, text), stored -> json(stored.status(), stored))
        : onSuccess(write(id, text), committed -> complete(StatusCodes.ACCEPTED));
  }

  /**
   * Stores a document, and then lets the replicas of its shard index it, so that the caller's next
   * search finds it. The write succeeds even if a replica is down, which reads it when it returns.
   * It does not wait for a new replica that is loading, which catches up before it gets searches.
   */
  CompletableFuture<Stored> store(String id, String text) {
    return write(id, text)
        .thenCompose(committed -> refreshAll(id))
        .thenApply(lagging -> new Stored(id, lagging));
  }

  /** Refreshes every index, because during an update, other nodes may search another one. */
  private CompletableFuture<List<String>> refreshAll(String id) {
    CompletableFuture<List<String>> lagging = CompletableFuture.completedFuture(List.of());
    for (ActorMesh<Replica.Command> index : indexes) {
      CompletableFuture<List<ReplicaReply<Done>>> replicas =
          index
              .forKey(id)
              .askWithStatus(Done.class, Replica.Refresh::new)
              .withTimeout(timeout)
              .gatherReplicas();
      lagging =
          lagging.thenCombine(
              replicas, (some, more) -> Stream.concat(some.stream(), failures(more)).toList());
    }
    return lagging;
  }

  private static Stream<String> failures(List<ReplicaReply<Done>> replicas) {
    return replicas.stream()
        .flatMap(each -> each.reply().fold(_ -> Stream.empty(), Stream::of));
  }

  private CompletableFuture<Done> write(String id, String text) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            documents.put(id, text);
            return Done.getInstance();
          } catch (SQLException e) {
            throw new CompletionException(e);
          }
        },
        blocking);
  }

  private Route json(StatusCode status, Object body) {
    String text = JSON.valueToTree(body).toPrettyString() + "\n";
    return complete(
        HttpResponse.create().withStatus(status).withEntity(ContentTypes.APPLICATION_JSON, text));
  }
}
