package com.example.shop;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.management.cluster.bootstrap.ClusterBootstrap;
import akka.management.javadsl.AkkaManagement;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.TlsKeys;

/**
 * A node of the shop. {@link Customers} buy {@link Product}s, which are sharded over the nodes. The
 * {@link Planner} restocks them, and uses the mesh to {@link Forecast} the demand.
 */
public final class Shop {
  private Shop() {}

  public static void main(String[] args) {
    // Functions on ranks are code, which a node accepts only with mutual TLS.
    Config config = TlsKeys.ofUser().settings().withFallback(ConfigFactory.load());
    ActorSystem.create(create(), "shop", config);
  }

  private static Behavior<Void> create() {
    return Behaviors.setup(
        context -> {
          ActorSystem<Void> system = context.getSystem();
          AkkaManagement.get(system).start();
          ClusterBootstrap.get(system).start();
          Mesh mesh = Mesh.get(system);

          Product.init(system);
          Planner.init(system, mesh);
          Customers.start(system);
          return Behaviors.empty();
        });
  }
}
