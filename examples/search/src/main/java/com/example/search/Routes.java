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
import com.example.search.Replica.Hit;
import com.example.search.Replica.Hits;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.rankmesh.ActorMesh;
import io.rankmesh.Gathered;
import io.rankmesh.MeshException;
import io.rankmesh.ReplicaReply;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/** The HTTP API: {@code GET /search?q=WORDS} and {@code PUT /documents/ID}. */
final class Routes extends AllDirectives {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int MAX_HITS = 10;
  private static final int MAX_CHARACTERS = 500;

  /** The result of a search. Only one that may be partial has {@code failures}. */
  record Found(int total, List<Hit> hits, List<String> failures) {}

  /** Why a search has no result. */
  record Unavailable(String error) {}

  /** A stored document, with the reasons why replicas may not find it yet. */
  record Stored(String id, List<String> lagging) {
    StatusCode status() {
      return lagging.isEmpty() ? StatusCodes.OK : StatusCodes.ACCEPTED;
    }
  }

  private final ActorMesh<Replica.Command> answering;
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
    this.answering = answering;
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
        () ->
            parameterOrDefault(
                StringUnmarshallers.BOOLEAN, false, "partial", partial -> onQuery(words, partial)));
  }

  private Route onQuery(String words, boolean partial) {
    ExceptionHandler missingShards =
        ExceptionHandler.newBuilder()
            .match(
                MeshException.class,
                e -> json(StatusCodes.SERVICE_UNAVAILABLE, new Unavailable(e.getMessage())))
            .build();
    return handleExceptions(
        missingShards,
        () -> onSuccess(search(words, partial), found -> json(StatusCodes.OK, found)));
  }

  /**
   * Asks one replica of each shard, and merges their hits.
   *
   * @param partial whether the hits of some shards are enough
   * @return fails with {@link MeshException} if too few shards answer in time
   */
  CompletableFuture<Found> search(String words, boolean partial) {
    return answering
        .askWithStatus(Hits.class, replyTo -> new Replica.Query(words, MAX_HITS, replyTo))
        .withTimeout(timeout)
        .asReplicaRead()
        .gather()
        .thenApply(shards -> merge(shards, partial));
  }

  private static Found merge(Gathered<Hits> shards, boolean partial) {
    List<Hits> answers =
        partial && !shards.successes().isEmpty()
            ? shards.successes()
            : shards.valuesOrThrow().values();
    List<Hit> best =
        answers.stream()
            .flatMap(hits -> hits.best().stream())
            .sorted(Comparator.comparing(Hit::score).reversed())
            .limit(MAX_HITS)
            .toList();
    return new Found(answers.stream().mapToInt(Hits::total).sum(), best, shards.failures());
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
