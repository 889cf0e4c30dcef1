package io.rankmesh;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.testing.Waiting;
import java.util.ArrayList;
import java.util.List;

/** Applications outside the cluster of the mesh. They are terminated on close. */
final class Outside implements AutoCloseable {
  private final List<ActorSystem<Void>> clients = new ArrayList<>();

  /** Starts an application with this provider and these settings. It joins no cluster. */
  ActorSystem<Void> client(String provider, String... settings) {
    Config application =
        ConfigFactory.parseString(
                String.join("\n", settings)
                    + "\nakka.remote.warn-unsafe-watch-outside-cluster = off\nakka.actor.provider = "
                    + provider)
            .withFallback(ConfigFactory.defaultApplication());
    NodeConfig config =
        "remote".equals(provider) ? NodeConfig.detached() : NodeConfig.withRoles(MeshRoles.CLIENT);
    ActorSystem<Void> client =
        ActorSystem.create(
            Behaviors.empty(), "outside", config.withAddress("127.0.0.1", 0).over(application));
    clients.add(client);
    return client;
  }

  @Override
  public void close() {
    clients.forEach(ActorSystem::terminate);
    clients.forEach(client -> Waiting.get(client.getWhenTerminated()));
  }
}
