package io.rankmesh.benchmarks;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.Session;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * A node of the {@link OverloadBenchmark}. For each line of its input, which has a row and a load,
 * it sends queries at random times, and prints the complete results as a share of the capacity.
 */
public final class OverloadNode {
  static final String RESULT = "result ";

  /**
   * The mean time for which a query occupies a shard. The shard sleeps, so that all fit on 2 cores.
   */
  private static final long MEAN_NANOS = Duration.ofMillis(20).toNanos();

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final long WARM_UP_NANOS = Duration.ofSeconds(12).toNanos();
  private static final long COUNTED_NANOS = Duration.ofSeconds(12).toNanos();

  /** Gives each shard a thread of its own, in both systems. */
  private static final String THREADS =
      """
      shards {
        type = Dispatcher
        executor = thread-pool-executor
        thread-pool-executor.fixed-pool-size = 64
      }
      mesh.proc.actor-dispatcher = shards
      """;

  /**
   * @param expiresAt a time of day in milliseconds, after the end of the query's measurement. A
   *     shard then drops the query, so that its backlog does not reach into the next measurement.
   * @param isFetch whether it takes no time
   */
  record Query(long expiresAt, boolean isFetch, ActorRef<String> replyTo)
      implements RequestsNode.Cbor {}

  private OverloadNode() {}

  /** Takes this node's port and the seed's port. */
  public static void main(String[] args) throws Exception {
    String settings =
        RequestsNode.settings(args[0], args[1], "" + OverloadBenchmark.NODES) + THREADS;
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(), "app", ConfigFactory.load(ConfigFactory.parseString(settings)));
    List<Call> calls = OverloadBenchmark.ROWS.stream().map(row -> declare(system, row)).toList();
    for (Call call : calls) {
      while (!isComplete(call.send(Long.MAX_VALUE)).join()) {
        Thread.sleep(TIMEOUT.toMillis());
      }
    }
    System.out.println(RESULT + 0);
    BufferedReader commands =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = commands.readLine(); line != null; line = commands.readLine()) {
      String[] words = line.split(" ", 2);
      System.out.println(
          RESULT + measure(calls.get(Integer.parseInt(words[0])), Double.parseDouble(words[1])));
    }
    Runtime.getRuntime().halt(0);
  }

  /** Sends a query to all shards. It fails unless all answer. */
  private interface Call {
    CompletableFuture<?> send(long expiresAt);
  }

  private static Call declare(ActorSystem<?> system, OverloadBenchmark.Row row) {
    String name = "index" + OverloadBenchmark.ROWS.indexOf(row);
    if (row.kind() == OverloadBenchmark.Kind.SHARDING) {
      return declareEntities(system, name, row);
    }
    ActorMesh<Query> service =
        Mesh.get(system).service(name, "shard=" + row.shards(), Query.class, spawn -> shard());
    return switch (row.kind()) {
      case TWO_PHASES -> expiresAt -> searchAndFetch(service, expiresAt);
      case MULTI_GET ->
          expiresAt ->
              service
                  .forKeys(keys(100))
                  .ask(String.class, (_, to) -> new Query(expiresAt, /* isFetch= */ false, to))
                  .withTimeout(TIMEOUT)
                  .barrier();
      default ->
          expiresAt ->
              service
                  .ask(String.class, to -> new Query(expiresAt, /* isFetch= */ false, to))
                  .withTimeout(TIMEOUT)
                  .barrier();
    };
  }

  private static CompletableFuture<?> searchAndFetch(ActorMesh<Query> service, long expiresAt) {
    Session session = service.session(TIMEOUT);
    return service
        .ask(String.class, to -> new Query(expiresAt, /* isFetch= */ false, to))
        .in(session)
        .barrier()
        .thenCompose(_ ->
            service
                .forKeys(keys(10))
                .ask(String.class, (_, to) -> new Query(expiresAt, /* isFetch= */ true, to))
                .in(session)
                .barrier());
  }

  private static List<String> keys(int count) {
    return ThreadLocalRandom.current().ints(count).mapToObj(Integer::toString).toList();
  }

  private static Call declareEntities(
      ActorSystem<?> system, String name, OverloadBenchmark.Row row) {
    ClusterSharding sharding = ClusterSharding.get(system);
    EntityTypeKey<Query> type = EntityTypeKey.create(Query.class, name);
    sharding.init(
        Entity.of(type, entity -> shard())
            .withEntityProps(DispatcherSelector.fromConfig("shards")));
    return expiresAt ->
        CompletableFuture.allOf(
            IntStream.range(0, row.shards())
                .mapToObj(shard -> sharding.entityRefFor(type, String.valueOf(shard)))
                .map(entity ->
                    entity
                        .<String>ask(to -> new Query(expiresAt, /* isFetch= */ false, to), TIMEOUT)
                        .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
  }

  private static Behavior<Query> shard() {
    return Behaviors.receiveMessage(query -> {
      if (query.isFetch()) {
        query.replyTo().tell("documents");
      } else if (System.currentTimeMillis() < query.expiresAt()) {
        sleepUntil(
            System.nanoTime()
                + ThreadLocalRandom.current().nextLong(MEAN_NANOS / 2, 3 * MEAN_NANOS / 2));
        query.replyTo().tell("hits");
      }
      return Behaviors.same();
    });
  }

  private static double measure(Call call, double load) {
    long length = WARM_UP_NANOS + COUNTED_NANOS;
    long start = System.nanoTime();
    long expiresAt = System.currentTimeMillis() + TIMEOUT.plusNanos(length).toMillis();
    List<CompletableFuture<Boolean>> counted = new ArrayList<>();
    for (long at = 0;
        at < length;
        at += (long) (ThreadLocalRandom.current().nextExponential() * MEAN_NANOS / load)) {
      sleepUntil(start + at);
      CompletableFuture<?> query = call.send(expiresAt);
      if (at >= WARM_UP_NANOS) {
        counted.add(isComplete(query));
      }
    }
    sleepUntil(start + length + 3 * TIMEOUT.toNanos());
    return counted.stream().filter(CompletableFuture::join).count()
        * (double) MEAN_NANOS
        / COUNTED_NANOS;
  }

  private static CompletableFuture<Boolean> isComplete(CompletableFuture<?> query) {
    return query.handle((replies, failure) -> failure == null);
  }

  private static void sleepUntil(long nanos) {
    while (nanos - System.nanoTime() > 0) {
      LockSupport.parkNanos(nanos - System.nanoTime());
    }
  }
}
