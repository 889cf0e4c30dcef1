package io.rankmesh.benchmarks;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.javadsl.ClusterSharding;
import akka.cluster.sharding.typed.javadsl.Entity;
import akka.cluster.sharding.typed.javadsl.EntityTypeKey;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.service.Preparation;
import io.rankmesh.service.ServiceSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A node with three versions of an index whose shards are slow to load: a service with replicas,
 * one without, and entities of Cluster Sharding. Loading only waits, so that the nodes don't
 * compete for the cores of one machine.
 */
public final class AvailabilityNode {
  static final Duration LOAD_TIME = Duration.ofSeconds(20);
  static final Duration QUERY_TIMEOUT = Duration.ofSeconds(1);
  static final String READY = "ready";

  private static final int SHARDS = 6;
  private static final Duration LEAVE_TIMEOUT = Duration.ofMinutes(2);

  interface Cbor {}

  sealed interface Command extends Cbor {}

  record Query(ActorRef<Hits> replyTo) implements Command {}

  private record Loaded() implements Command {}

  record Hits(int count) implements Cbor {}

  private AvailabilityNode() {}

  /** Takes the seed's port and this node's version. Exits when its input ends. */
  public static void main(String[] args) throws IOException {
    ActorSystem<Void> system =
        start(0, Integer.parseInt(args[0]), "mesh-system, mesh-host", args[1]);
    declare(system);
    Thread reporter = new Thread(() -> reportReadiness(Mesh.get(system)));
    reporter.setDaemon(true);
    reporter.start();
    System.in.readAllBytes();
    Runtime.getRuntime().halt(0);
  }

  private static void reportReadiness(Mesh mesh) {
    while (!mesh.isReady()) {
      pass(Duration.ofMillis(100));
    }
    System.out.println(READY);
  }

  static ActorSystem<Void> start(int port, int seedPort, String roles, String version) {
    String settings =
        """
        akka.loglevel = OFF
        akka.actor.provider = cluster
        akka.actor.serialization-bindings."io.rankmesh.benchmarks.AvailabilityNode$Cbor" = jackson-cbor
        akka.remote.artery.canonical { hostname = "127.0.0.1", port = %d }
        akka.cluster {
          seed-nodes = ["akka://app@127.0.0.1:%d"]
          roles = [%s]
          role.mesh-host.min-nr-of-members = 3
          app-version = "%s.0.0"
          downing-provider-class = "akka.cluster.sbr.SplitBrainResolverProvider"
          sharding.number-of-shards = %d
        }
        """
            .formatted(port, seedPort, roles, version, SHARDS);
    return ActorSystem.create(
        Behaviors.empty(), "app", ConfigFactory.load(ConfigFactory.parseString(settings)));
  }

  /** Returns a query for each version of the index. It fails unless all shards reply in time. */
  static Map<String, Supplier<CompletionStage<?>>> declare(ActorSystem<?> system) {
    Mesh mesh = Mesh.get(system);
    ActorMesh<Command> replicated =
        mesh.service(prepared("replicated", "shard=" + SHARDS).withReplicas(2));
    ActorMesh<Command> plain = mesh.service(prepared("plain", "shard=" + SHARDS));
    ClusterSharding sharding = ClusterSharding.get(system);
    EntityTypeKey<Command> type = EntityTypeKey.create(Command.class, "sharded");
    sharding.init(Entity.of(type, entity -> loading()).withRole("mesh-host"));

    Map<String, Supplier<CompletionStage<?>>> queries = new LinkedHashMap<>();
    queries.put(
        "Rankmesh with two replicas",
        () ->
            replicated
                .ask(Hits.class, Query::new)
                .withTimeout(QUERY_TIMEOUT)
                .asReplicaRead()
                .barrier());
    queries.put(
        "Rankmesh without replicas",
        () -> plain.ask(Hits.class, Query::new).withTimeout(QUERY_TIMEOUT).barrier());
    queries.put(
        "Cluster Sharding",
        () ->
            CompletableFuture.allOf(
                IntStream.range(0, SHARDS)
                    .mapToObj(part -> sharding.entityRefFor(type, String.valueOf(part)))
                    .map(entity -> entity.<Hits>ask(Query::new, QUERY_TIMEOUT))
                    .map(CompletionStage::toCompletableFuture)
                    .toArray(CompletableFuture<?>[]::new)));
    return queries;
  }

  private static ServiceSpec<Command> prepared(String name, String shape) {
    Preparation<Loaded> load =
        Preparation.of(
            point -> {
              pass(LOAD_TIME);
              return new Loaded();
            },
            LEAVE_TIMEOUT);
    return ServiceSpec.of(name, shape, Command.class, load, (spawn, loaded) -> serving());
  }

  /** Akka's usual way to start slowly: stash the messages until the load has ended. */
  private static Behavior<Command> loading() {
    return Behaviors.withStash(
        10_000,
        stash ->
            Behaviors.setup(context -> {
              context.scheduleOnce(LOAD_TIME, context.getSelf(), new Loaded());
              return Behaviors.receiveMessage(message -> {
                if (message instanceof Loaded) {
                  return stash.unstashAll(serving());
                }
                stash.stash(message);
                return Behaviors.same();
              });
            }));
  }

  private static Behavior<Command> serving() {
    return Behaviors.receive(Command.class)
        .onMessage(
            Query.class,
            query -> {
              query.replyTo().tell(new Hits(1));
              return Behaviors.same();
            })
        .build();
  }

  /** Blocks for this time, or until the thread is interrupted. */
  static void pass(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    while (end - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
  }
}
