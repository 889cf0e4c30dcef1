package io.rankmesh.internal.discovery;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import java.util.ServiceLoader;

/** Runs Akka's Cluster Bootstrap on a node without seeds. mesh-bootstrap provides this service. */
public interface Bootstrapper {
  /**
   * Returns the service on the class path.
   *
   * @throws IllegalArgumentException if there is none
   */
  static Bootstrapper load() {
    return ServiceLoader.load(Bootstrapper.class)
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "mesh.discovery.source needs io.rankmesh:mesh-bootstrap on the class path;"
                    + " add that dependency, or use seeds"));
  }

  /**
   * Returns the configuration of the node with the settings of Cluster Bootstrap.
   *
   * @throws IllegalArgumentException if a setting is invalid; names its path
   */
  Config configure(Config config);

  /**
   * Starts Cluster Bootstrap. On a control plane node, blocks until its port is bound.
   *
   * @param joins false if the node joins by other means, and only serves as a contact point
   * @throws IllegalStateException if the port can't be bound
   */
  void start(ActorSystem<?> system, boolean joins);
}
