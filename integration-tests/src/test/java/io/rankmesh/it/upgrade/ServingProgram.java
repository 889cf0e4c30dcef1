package io.rankmesh.it.upgrade;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.actor.MeshSerializable;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * A node of an application that runs a service, and keeps querying all its ranks. It prints each
 * failed query, and the nodes that have answered whenever they change.
 *
 * <p>Arguments: the name of the node, its port, the port of a seed, and the application's version.
 */
public final class ServingProgram {
  private static final String SETTINGS =
      """
      akka.actor.provider = cluster
      akka.remote.artery.canonical { hostname = "127.0.0.1", port = %s }
      akka.cluster {
        seed-nodes = ["akka://app@127.0.0.1:%s"]
        app-version = "%s"
        roles = [mesh-system, mesh-host]
        downing-provider-class = "akka.cluster.sbr.SplitBrainResolverProvider"
      }
      akka.coordinated-shutdown.default-phase-timeout = 2m
      mesh.system.rebalance-delay = 1s
      """;

  private final String name;
  private final CompletableFuture<Done> lastQueryEnded = new CompletableFuture<>();
  private volatile boolean isStopping;

  record Query(ActorRef<String> replyTo) implements MeshSerializable {}

  private ServingProgram(String name) {
    this.name = name;
  }

  public static void main(String[] args) throws InterruptedException {
    String settings = SETTINGS.formatted(args[1], args[2], args[3]);
    new ServingProgram(args[0])
        .run(
            ActorSystem.create(
                Behaviors.empty(),
                "app",
                ConfigFactory.load(
                    ConfigFactory.parseString(settings)
                        .withFallback(ConfigFactory.defaultApplication()))));
  }

  private Behavior<Query> member() {
    return Behaviors.receiveMessage(query -> {
      query.replyTo().tell(name);
      return Behaviors.same();
    });
  }

  private void run(ActorSystem<?> system) throws InterruptedException {
    ActorMesh<Query> index =
        Mesh.get(system).service("index", "part=6", Query.class, spawn -> member());
    // An HTTP server likewise finishes its requests before the node leaves.
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseServiceRequestsDone(),
            "queries",
            () -> {
              isStopping = true;
              return lastQueryEnded;
            });
    Set<String> printed = Set.of();
    while (!isStopping) {
      try {
        var replies = index.ask(String.class, Query::new).gather().join().valuesOrThrow();
        Set<String> nodes = new TreeSet<>(replies.values());
        if (!nodes.equals(printed)) {
          System.out.println("answered by " + nodes);
          printed = nodes;
        }
      } catch (RuntimeException e) {
        System.out.println("query failed: " + e);
      }
      Thread.sleep(20);
    }
    lastQueryEnded.complete(Done.getInstance());
  }
}
