package io.rankmesh;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.launch.LocalMesh;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.internal.settings.Values;
import io.rankmesh.topology.ActorId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The mesh of a program that has no ActorSystem of its own. */
final class ProgramMesh {
  private static final String SEEDS = "akka.cluster.seed-nodes";

  /**
   * Lets the JVM exit when the main method returns, even if the program does not close the mesh.
   */
  private static final Config DAEMONIC = ConfigFactory.parseString("akka.daemonic = on");

  private static volatile Optional<Mesh.Provider> provider = Optional.empty();

  private ProgramMesh() {}

  static void use(Mesh.Provider ofCommand) {
    provider = Optional.of(ofCommand);
  }

  /**
   * Connects to the mesh of the configured source or seed nodes, or starts one if there are none.
   */
  static Mesh connect(Config application) {
    if (provider.isPresent()) {
      return provider.get().connect(ProgramMesh::attach);
    }
    Config config = NodeConfig.detached().over(application.withFallback(DAEMONIC));
    boolean namesMesh =
        !Values.isOff(config.getString(NodeConfig.DISCOVERY))
            || !config.getStringList(SEEDS).isEmpty();
    return namesMesh ? attach(config) : start();
  }

  private static Mesh attach(Config config) {
    String source = config.getString(NodeConfig.DISCOVERY);
    ActorSystem<Void> system = NodeConfig.startClient("mesh-program", config);
    try {
      CompletableFuture<Mesh> attached =
          Values.isOff(source)
              ? Mesh.attach(system, config.getStringList(SEEDS))
              : Mesh.attach(system, source);
      return attached.join().onClose(() -> terminate(system));
    } catch (CompletionException e) {
      terminate(system);
      throw e.getCause() instanceof MeshException cause ? cause : e;
    }
  }

  private static Mesh start() {
    Optional<ActorId> caller = LocalProcs.currentActor();
    if (caller.isPresent()) {
      throw new IllegalStateException(
          caller.get().owner()
              + ": Mesh.connect() would start a second mesh on this rank; call it in main and not in"
              + " a static initializer, or use Mesh.get(system) in an actor");
    }
    LocalMesh local = LocalMesh.start();
    local.addHostsOnDemand();
    return local.mesh().onClose(local::close);
  }

  private static void terminate(ActorSystem<?> system) {
    system.terminate();
    Background.fromAkka(system.getWhenTerminated()).join();
  }
}
