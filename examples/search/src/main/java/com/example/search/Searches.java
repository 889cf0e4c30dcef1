package com.example.search;

import com.example.search.Replica.Explain;
import com.example.search.Replica.Explanations;
import com.example.search.Replica.Hit;
import com.example.search.Replica.Hits;
import com.example.search.Replica.Query;
import io.rankmesh.ActorMesh;
import io.rankmesh.Gathered;
import io.rankmesh.MeshException;
import io.rankmesh.Session;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The queries of the application. All asks of one search are in one session. */
record Searches(ActorMesh<Replica.Command> index, Duration timeout) {
  static final int PAGE_SIZE = 10;

  /**
   * @param page from 1
   * @param partial whether the hits of some shards are enough
   * @param explain whether to fetch the explanations of the scores
   * @param background whether other searches come first in an overload
   */
  record Request(String words, int page, boolean partial, boolean explain, boolean background) {
    static Request of(String words) {
      return new Request(words, 1, false, false, false);
    }
  }

  /**
   * The result of a search. Only one that may be partial has {@code failures}.
   *
   * @param replicas those that have answered, by shard. Pages fit together if these are equal.
   */
  record Found(
      int total,
      List<Hit> hits,
      Map<String, String> explanations,
      Map<Integer, String> replicas,
      List<String> failures) {}

  /** Replicas score differently, so all pages of the same words come from the same ones. */
  Session sessionFor(Request request) {
    return index.session(timeout).withKey(request.words()).withPriority(request.background() ? -1 : 0);
  }

  /**
   * Asks one replica of each shard, and merges their hits.
   *
   * @return fails with {@link MeshException} if too few shards answer in time
   */
  CompletableFuture<Found> search(Request request, Session session) {
    int limit = request.page() * PAGE_SIZE;
    return index
        .askWithStatus(Hits.class, replyTo -> new Query(request.words(), limit, replyTo))
        .in(session)
        .asReplicaRead()
        .gather()
        .thenCompose(shards -> merge(shards, request, session));
  }

  private CompletableFuture<Found> merge(Gathered<Hits> shards, Request request, Session session) {
    List<Hits> answers =
        request.partial() && !shards.successes().isEmpty()
            ? shards.successes()
            : shards.valuesOrThrow().values();
    int total = answers.stream().mapToInt(Hits::total).sum();
    List<Hit> page =
        answers.stream()
            .flatMap(hits -> hits.best().stream())
            .sorted(Comparator.comparing(Hit::score).reversed())
            .skip((request.page() - 1L) * PAGE_SIZE)
            .limit(PAGE_SIZE)
            .toList();
    return explain(request.words(), request.explain() ? page : List.of(), session)
        .thenApply(texts -> new Found(total, page, texts, session.replicas(index), shards.failures()));
  }

  /** Explanations are expensive, so only the hits of the page get one, each from its own shard. */
  private CompletableFuture<Map<String, String>> explain(String words, List<Hit> hits, Session session) {
    return index
        .forKeys(hits.stream().map(Hit::id).toList())
        .askWithStatus(Explanations.class, (ids, replyTo) -> new Explain(words, ids, replyTo))
        .in(session)
        .asReplicaRead()
        .gather()
        .thenApply(shards -> {
          Map<String, String> byId = new TreeMap<>();
          shards.valuesOrThrow().values().forEach(part -> byId.putAll(part.byId()));
          if (session.hasFailedOver()) {
            throw new MeshException("a replica has failed, and another one can't explain its scores");
          }
          return byId;
        });
  }
}
