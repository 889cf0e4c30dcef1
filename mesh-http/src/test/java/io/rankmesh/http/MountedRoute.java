package io.rankmesh.http;

import static akka.http.javadsl.server.Directives.complete;
import static akka.http.javadsl.server.Directives.concat;
import static akka.http.javadsl.server.Directives.path;
import static akka.http.javadsl.server.Directives.pathPrefix;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.Http;
import akka.http.javadsl.ServerBinding;
import akka.http.javadsl.server.Route;
import io.rankmesh.Mesh;
import io.rankmesh.testing.Waiting;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** An application's own server, as in docs/how-to/monitor.md. */
final class MountedRoute implements AutoCloseable {
  private final MeshRoute route;
  private final ServerBinding binding;

  MountedRoute(ActorSystem<?> system) {
    int port = 0;
    Route application = path("hello", () -> complete("Hello"));

    MeshRoute mesh = MeshRoute.create(Mesh.get(system));
    Route routes = concat(pathPrefix("mesh", mesh::route), application);
    CompletionStage<ServerBinding> server =
        Http.get(system).newServerAt("127.0.0.1", port).bind(routes);

    this.route = mesh;
    this.binding = Waiting.get(server.toCompletableFuture());
  }

  URI url(String path) {
    return URI.create("http://127.0.0.1:" + binding.localAddress().getPort() + path);
  }

  String token() {
    return route.token();
  }

  @Override
  public void close() {
    route.close();
    Waiting.get(binding.terminate(Duration.ofMillis(1)).toCompletableFuture());
  }
}
