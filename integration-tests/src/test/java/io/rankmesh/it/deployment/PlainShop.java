package io.rankmesh.it.deployment;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Cluster;
import akka.cluster.typed.ClusterSingleton;
import akka.cluster.typed.SingletonActor;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;

/** An application with a cluster singleton, before it has added the mesh. Needs only Akka. */
public final class PlainShop {
  private PlainShop() {}

  public static void main(String[] args) {
    Config config = ConfigFactory.load();
    if (config.hasPath("mesh.protocol")) {
      throw new IllegalStateException("the mesh is on the class path");
    }
    Cluster cluster = Cluster.get(start(config, () -> System.out.println("singleton runs")));
    cluster.registerOnMemberUp(() -> System.out.println("shop is up at " + cluster.selfAddress()));
    if (config.getStringList("akka.cluster.seed-nodes").isEmpty()) {
      cluster.join(cluster.selfAddress());
    }
  }

  /** Starts a node, which calls {@code onSingleton} when the singleton starts on it. */
  public static ActorSystem<Void> start(Config config, Runnable onSingleton) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop", config);
    Behavior<String> till =
        Behaviors.setup(context -> {
          onSingleton.run();
          return Behaviors.empty();
        });
    ClusterSingleton.get(system).init(SingletonActor.of(till, "till"));
    return system;
  }
}
