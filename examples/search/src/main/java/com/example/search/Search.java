package com.example.search;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import akka.event.Logging;
import akka.http.javadsl.Http;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.server.Directives;
import akka.http.javadsl.server.Route;
import akka.management.cluster.bootstrap.ClusterBootstrap;
import akka.management.javadsl.AkkaManagement;
import com.typesafe.config.Config;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.rankmesh.ActorMesh;
import io.rankmesh.Mesh;
import io.rankmesh.metrics.service.ServiceMetrics;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;

/** A node of the search service. All nodes are alike: each takes requests, and runs replicas. */
public final class Search {
  private Search() {}

  public static void main(String[] args) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "search");
    try {
      start(system);
    } catch (RuntimeException e) {
      system.log().error("The node can't start", e);
      CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason());
    }
  }

  private static void start(ActorSystem<?> system) {
    Config settings = system.settings().config().getConfig("search");
    Executor blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
    Documents documents = new Documents(Database.pool(settings.getConfig("database")));

    PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    ServiceMetrics.of(system).bindTo(registry);
    Mesh mesh = Mesh.get(system);
    Map<String, ActorMesh<Replica.Command>> indexes = new LinkedHashMap<>();
    for (IndexSettings index : IndexSettings.readAll(settings)) {
      indexes.put(index.name(), mesh.service(Replica.service(documents, index)));
    }
    ActorMesh<Replica.Command> answering = indexes.get(settings.getString("answering-index"));
    Duration timeout = settings.getDuration("timeout");

    Route routes =
        Directives.concat(
            new Routes(answering, indexes.values(), documents, blocking, timeout).all(),
            Directives.path("metrics", () -> Directives.complete(registry.scrape())));
    Route closing = Directives.mapResponse(response -> closeUnlessReady(response, mesh), () -> routes);
    Http.get(system)
        .newServerAt(settings.getString("interface"), settings.getInt("port"))
        .bindFlow(Connection.serving(closing.handler(system)))
        .toCompletableFuture()
        .join()
        .addToCoordinatedShutdown(Duration.ofSeconds(5), system);

    // This comes last, so that /ready already covers the services and the server.
    AkkaManagement.get(system).start().toCompletableFuture().join();
    ClusterBootstrap.get(system).start();
    endQuietly(system);
  }

  /**
   * When the ActorSystem terminates, Akka would warn of each connection that it closes itself, and
   * report the HTTP clients of Cluster Bootstrap as failed.
   */
  private static void endQuietly(ActorSystem<?> system) {
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseClusterExitingDone(),
            "end-quietly",
            () -> {
              system.classicSystem().eventStream().setLogLevel(Logging.ErrorLevel());
              return Http.get(system).shutdownAllConnectionPools().thenApply(all -> Done.done());
            });
  }

  /**
   * Sends the clients of a leaving node to the others while it still serves. A connection that they
   * kept open would be closed later, possibly just as they send a request.
   */
  private static HttpResponse closeUnlessReady(HttpResponse response, Mesh mesh) {
    return mesh.isReady() ? response : response.addHeader(HttpHeader.parse("Connection", "close"));
  }
}
