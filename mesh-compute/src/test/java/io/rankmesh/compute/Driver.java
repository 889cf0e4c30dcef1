package io.rankmesh.compute;

import static io.rankmesh.testing.Waiting.get;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.Mesh;
import io.rankmesh.World;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.testkit.TestMesh;
import io.rankmesh.topology.WorldId;
import java.util.List;

/** One run of a program, on a node of its own, with a world that outlives it. */
record Driver(ActorSystem<?> system, World world) implements AutoCloseable {
  static Driver attach(TestMesh mesh, WorldId world, String settings) {
    Config config =
        NodeConfig.detached()
            .withAddress("127.0.0.1", 0)
            .over(
                ConfigFactory.parseString(settings)
                    .withFallback(mesh.system().settings().config().withOnlyPath("mesh"))
                    .withFallback(
                        mesh.system().settings().config().withOnlyPath("akka.remote.artery.ssl"))
                    .withFallback(
                        mesh.system()
                            .settings()
                            .config()
                            .withOnlyPath("akka.remote.artery.transport"))
                    .withFallback(ConfigFactory.defaultApplication()));
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "driver", config);
    Mesh attached = get(Mesh.attach(system, List.of(mesh.mesh().address())));
    return new Driver(system, get(attached.world(world)));
  }

  @Override
  public void close() {
    system.terminate();
    get(system.getWhenTerminated());
  }
}
