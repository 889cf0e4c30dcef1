package io.rankmesh.benchmarks;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.ActorMesh;
import io.rankmesh.Ask;
import io.rankmesh.Gathered;
import io.rankmesh.Mesh;
import io.rankmesh.service.ServiceSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * A node that runs the same actors in services and in Cluster Sharding. The seed node asks both in
 * turns.
 */
public final class RequestsNode {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final long TURN_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int WARM_UP_ROUNDS = 6;
  private static final int ROUNDS = 5;
  private static final String TEXT = "x".repeat(100);
  private static final float[] VECTOR = new float[768];
  private static final byte[] BLOB = new byte[100_000];
  private static final List<Hit> HITS =
      IntStream.range(0, 100)
          .mapToObj(i -> new Hit(1_000_003L * i, "document-" + 7919 * i, 1f / (i + 1)))
          .toList();

  static String settings(String port, String seedPort, String nodes) {
    return """
    akka.loglevel = ERROR
    akka.actor.provider = cluster
    akka.actor.serialization-bindings."io.rankmesh.benchmarks.RequestsNode$Cbor" = jackson-cbor
    akka.remote.artery.canonical { hostname = "127.0.0.1", port = %s }
    # Sharding gains from Artery's compression, which would otherwise begin after a minute.
    akka.remote.artery.advanced.compression {
      actor-refs.advertisement-interval = 10s
      manifests.advertisement-interval = 10s
    }
    akka.cluster {
      seed-nodes = ["akka://app@127.0.0.1:%s"]
      min-nr-of-members = %s
      roles = [mesh-system, mesh-host]
      downing-provider-class = "akka.cluster.sbr.SplitBrainResolverProvider"
    }
    """
        .formatted(port, seedPort, nodes);
  }

  interface Cbor {}

  sealed interface Request extends Cbor {}

  record Get(int id, String text, ActorRef<Got> replyTo) implements Request {}

  record Search(float[] vector, ActorRef<Hits> replyTo) implements Request {}

  record Hit(long id, String title, float score) {}

  record Hits(List<Hit> hits) implements Cbor {}

  record Fetch(ActorRef<Blob> replyTo) implements Request {}

  record Blob(byte[] bytes) implements Cbor {}

  record Got(int id, String text) implements Cbor {}

  private interface Call extends IntFunction<CompletionStage<?>> {}

  /** The result of a turn in which a system is asked as fast as it replies. */
  private record Throughput(double asksPerSecond, double bytesPerAsk) {}

  /** The measurements of one system for one kind of request. Each list has an entry per turn. */
  private record Side(Call call, List<Throughput> throughputs, List<long[]> latencies) {
    Side(Call call) {
      this(call, new ArrayList<>(), new ArrayList<>());
    }

    double rate() {
      return quantile(throughputs.stream().mapToDouble(Throughput::asksPerSecond), 0.5);
    }

    double kilobytesPerAsk() {
      return quantile(throughputs.stream().mapToDouble(Throughput::bytesPerAsk), 0.5) / 1e3;
    }

    double p99Millis() {
      return quantile(latencies.stream().flatMapToLong(Arrays::stream).asDoubleStream(), 0.99)
          / 1e6;
    }
  }

  private record Row(String name, int inFlight, Side mesh, Side sharding) {
    Row(String name, int inFlight, Call mesh, Call sharding) {
      this(name, inFlight, new Side(mesh), new Side(sharding));
    }

    /**
     * Returns the asks per second at which latencies are measured: a quarter of what both sustain.
     */
    double fixedRate() {
      return Math.min(mesh.rate(), sharding.rate()) / 4;
    }
  }

  private RequestsNode() {}

  /** Takes this node's port, the seed's port, the number of nodes and the most rounds. */
  public static void main(String[] args) {
    Thread.currentThread()
        .setUncaughtExceptionHandler((thread, error) -> {
          error.printStackTrace();
          Runtime.getRuntime().halt(1);
        });
    Config config = ConfigFactory.parseString(settings(args[0], args[1], args[2]));
    ActorSystem<Void> system =
        ActorSystem.create(Behaviors.empty(), "app", ConfigFactory.load(config));
    Allocations allocations = new Allocations(system);
    List<Row> rows = rows(system);
    if (args[0].equals(args[1])) {
      measure(rows, allocations, Integer.parseInt(args[3]));
      rows.forEach(row -> print(args[2], row));
      Runtime.getRuntime().halt(0);
    }
  }

  private static Behavior<Request> echo() {
    return Behaviors.receiveMessage(request -> {
      switch (request) {
        case Get get -> get.replyTo().tell(new Got(get.id(), get.text()));
        case Search search -> search.replyTo().tell(new Hits(HITS));
        case Fetch fetch -> fetch.replyTo().tell(new Blob(BLOB));
      }
      return Behaviors.same();
    });
  }

  /** A request, given its number, and the class of its reply. */
  private record Query<R>(Class<R> replies, BiFunction<Integer, ActorRef<R>, Request> create) {
    Ask<R> to(ActorMesh<Request> members, int id) {
      return members.ask(replies, replyTo -> create.apply(id, replyTo)).withTimeout(TIMEOUT);
    }
  }

  /** The same actors in a service and in Cluster Sharding. */
  private record Shards(
      ActorMesh<Request> service, ClusterSharding sharding, EntityTypeKey<Request> type) {

    static Shards declare(ActorSystem<?> system, int count) {
      String name = "echo" + count;
      EntityTypeKey<Request> type = EntityTypeKey.create(Request.class, name);
      ClusterSharding.get(system).init(Entity.of(type, _ -> echo()));
      return new Shards(
          Mesh.get(system).service(name, "shard=" + count, Request.class, _ -> echo()),
          ClusterSharding.get(system),
          type);
    }

    <R> Call entity(Query<R> query) {
      return i ->
          sharding
              .entityRefFor(type, String.valueOf(i % service.size()))
              .<R>ask(replyTo -> query.create().apply(i, replyTo), TIMEOUT);
    }

    Row one(String name, int inFlight, Query<?> query) {
      return new Row(
          name, inFlight, i -> query.to(service.at(i % service.size()), i).one(), entity(query));
    }

    Row all(String name, int inFlight, Query<?> query) {
      Call entity = entity(query);
      return new Row(
          name,
          inFlight,
          i -> query.to(service, i).gather().thenApply(Gathered::valuesOrThrow),
          _ ->
              CompletableFuture.allOf(
                  IntStream.range(0, service.size())
                      .mapToObj(shard -> entity.apply(shard).toCompletableFuture())
                      .toArray(CompletableFuture<?>[]::new)));
    }
  }

  private static List<Row> rows(ActorSystem<?> system) {
    Query<Got> get = new Query<>(Got.class, (id, replyTo) -> new Get(id, TEXT, replyTo));
    Query<Hits> search = new Query<>(Hits.class, (_, replyTo) -> new Search(VECTOR, replyTo));
    Query<Blob> fetch = new Query<>(Blob.class, (_, replyTo) -> new Fetch(replyTo));
    Shards six = Shards.declare(system, 6);
    ActorMesh<Request> replicated =
        Mesh.get(system)
            .service(
                ServiceSpec.of("replicated", "shard=6", Request.class, _ -> echo())
                    .withReplicas(2));
    Call read = i -> get.to(replicated.at(i % 6), i).asReplicaRead().one();
    return List.of(
        six.one("one of 6", 1, get),
        six.one("one of 6", 64, get),
        new Row("a replica read of one of 6", 64, read, six.entity(get)),
        six.one("100 kB from one of 6", 16, fetch),
        six.all("all 6", 16, get),
        six.all("100 records from each of 6", 16, search),
        Shards.declare(system, 48).all("all 48", 16, get));
  }

  private static void measure(List<Row> rows, Allocations allocations, int maxRounds) {
    int rounds = Math.min(ROUNDS, maxRounds);
    takeTurns(
        rows,
        Math.min(WARM_UP_ROUNDS, maxRounds),
        (row, side) -> throughput(side.call(), row.inFlight(), allocations));
    takeTurns(
        rows,
        rounds,
        (row, side) ->
            side.throughputs().add(throughput(side.call(), row.inFlight(), allocations)));
    takeTurns(rows, 1, (row, side) -> latencies(side.call(), row.fixedRate())); // a warm-up
    takeTurns(
        rows, rounds, (row, side) -> side.latencies().add(latencies(side.call(), row.fixedRate())));
  }

  private static void takeTurns(List<Row> rows, int rounds, BiConsumer<Row, Side> turn) {
    for (int round = 0; round < rounds; round++) {
      for (Row row : rows) {
        turn.accept(row, row.mesh());
        turn.accept(row, row.sharding());
      }
    }
  }

  /** Keeps this many asks in flight for one turn. */
  private static Throughput throughput(Call call, int inFlight, Allocations allocations) {
    Semaphore room = new Semaphore(inFlight);
    AtomicReference<Throwable> failure = new AtomicReference<>();
    long bytesBefore = allocations.total();
    long start = System.nanoTime();
    int count = 0;
    while (System.nanoTime() - start < TURN_NANOS) {
      room.acquireUninterruptibly();
      call.apply(count++)
          .whenComplete((reply, error) -> {
            failure.compareAndSet(null, error);
            room.release();
          });
    }
    room.acquireUninterruptibly(inFlight);
    double seconds = (System.nanoTime() - start) / 1e9;
    Results.require(failure.get() == null, "an ask has failed: " + failure.get());
    return new Throughput(count / seconds, (double) (allocations.total() - bytesBefore) / count);
  }

  /**
   * Asks on a schedule for one turn, and returns the latencies in nanoseconds. A latency starts
   * when its ask was due, so that a stalled sender hides nothing. No future or reply is kept,
   * because the garbage collector would have to copy it, and its pauses would then be the
   * benchmark's own.
   */
  private static long[] latencies(Call call, double perSecond) {
    long interval = (long) (1e9 / perSecond);
    long[] latencies = new long[(int) (TURN_NANOS / interval)];
    Semaphore ended = new Semaphore(0);
    AtomicReference<Throwable> failure = new AtomicReference<>();
    long start = System.nanoTime();
    for (int i = 0; i < latencies.length; i++) {
      int id = i;
      long due = start + id * interval;
      while (due - System.nanoTime() > 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      call.apply(id)
          .whenComplete((reply, error) -> {
            latencies[id] = System.nanoTime() - due;
            failure.compareAndSet(null, error);
            ended.release();
          });
    }
    ended.acquireUninterruptibly(latencies.length);
    Results.require(failure.get() == null, "an ask has failed: " + failure.get());
    return latencies;
  }

  private static double quantile(DoubleStream values, double share) {
    double[] sorted = values.sorted().toArray();
    return sorted[(int) (sorted.length * share)];
  }

  private static void print(String nodes, Row row) {
    System.out.printf(
        Locale.ROOT,
        "| %s | %s, %d at a time | %,.0f | %,.0f | %.2f | %.1f | %.1f | %,.0f | %.2f | %.2f |%n",
        nodes,
        row.name(),
        row.inFlight(),
        row.mesh().rate(),
        row.sharding().rate(),
        row.mesh().rate() / row.sharding().rate(),
        row.mesh().kilobytesPerAsk(),
        row.sharding().kilobytesPerAsk(),
        row.fixedRate(),
        row.mesh().p99Millis(),
        row.sharding().p99Millis());
  }
}
