package io.rankmesh.http;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.testing.Waiting;

/** A node that has joined no cluster, and so has no control plane. */
public record IsolatedNode(ActorSystem<Void> system) implements AutoCloseable {
  public IsolatedNode(String settings, String... roles) {
    this(
        ActorSystem.create(
            Behaviors.empty(),
            "mesh",
            NodeConfig.withRoles(roles)
                .withAddress("127.0.0.1", 0)
                .over(ConfigFactory.parseString(settings))));
  }

  @Override
  public void close() {
    terminate();
  }

  void terminate() {
    system.terminate();
    Waiting.get(system.getWhenTerminated());
  }
}
