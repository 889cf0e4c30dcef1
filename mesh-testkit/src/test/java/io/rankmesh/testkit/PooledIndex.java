package io.rankmesh.testkit;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.pattern.StatusReply;
import io.rankmesh.ActorMesh;
import io.rankmesh.Gathered;
import io.rankmesh.Mesh;
import io.rankmesh.Reply;
import io.rankmesh.actor.FailureCause;
import io.rankmesh.actor.MeshSerializable;
import io.rankmesh.service.ServiceSpec;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.ToIntFunction;

/** The service of docs/how-to/build-a-service.md, whose members search on a pool. */
final class PooledIndex {
  private PooledIndex() {}

  record Query(String word, ActorRef<StatusReply<Integer>> replyTo) implements MeshSerializable {}

  static ActorMesh<Query> init(
      ActorSystem<?> system, ToIntFunction<String> search, Executor pool, int threads) {
    ServiceSpec<Query> index =
        ServiceSpec.of("index", "part=2", Query.class, spawn -> member(search, pool))
            .withMaxOngoingAsks(threads);
    return Mesh.get(system).service(index);
  }

  static Behavior<Query> member(ToIntFunction<String> search, Executor pool) {
    return Behaviors.receiveMessage(query -> {
      CompletableFuture.supplyAsync(() -> search.applyAsInt(query.word()), pool)
          .<StatusReply<Integer>>handle(
              (hits, error) -> error == null ? StatusReply.success(hits) : StatusReply.error(error))
          .thenAccept(query.replyTo()::tell);
      return Behaviors.same();
    });
  }

  /** Returns whether a shard has skipped a query, so that its client should back off. */
  static boolean isOverloaded(Gathered<Integer> result) {
    return result.replies().values().stream()
        .anyMatch(reply ->
            reply instanceof Reply.Failure<Integer> failure
                && failure.cause() instanceof FailureCause.Overloaded);
  }
}
