package io.rankmesh;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.launch.Halt;
import io.rankmesh.internal.os.Exits;
import io.rankmesh.internal.proc.lifecycle.LocalProcs;
import io.rankmesh.topology.ActorId;
import java.io.File;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** The mesh of a program that has no ActorSystem of its own. */
final class ProgramMesh {
  private static final String SEEDS = "akka.cluster.seed-nodes";

  /** System property that holds a process id. This JVM halts when that process exits. */
  private static final String PARENT = "mesh.program.parent";

  /**
   * Lets the JVM exit when the main method returns, even if the program does not close the mesh.
   */
  private static final Config DAEMONIC = ConfigFactory.parseString("akka.daemonic = on");

  /** System property with the file of {@code mesh run --config}. */
  private static final String FILE = "mesh.program.config";

  /**
   * Keeps the mesh usable in the program's own shutdown hooks, for example to take a checkpoint.
   * The parent stops the worlds afterwards.
   */
  private static final Config NO_SHUTDOWN_HOOKS =
      ConfigFactory.parseString("akka.jvm-shutdown-hooks = off");

  private ProgramMesh() {}

  /**
   * Connects to the mesh of the configured source or seed nodes, or starts one if there are none.
   */
  static Mesh connect(Config application) {
    Optional<Long> parent = Optional.ofNullable(Long.getLong(PARENT));
    parent.ifPresent(ProgramMesh::haltWith);
    Config settings =
        Optional.ofNullable(System.getProperty(FILE))
            .map(file -> ConfigFactory.parseFile(new File(file)))
            .orElse(ConfigFactory.empty())
            .withFallback(application)
            .withFallback(DAEMONIC)
            .withFallback(parent.isPresent() ? NO_SHUTDOWN_HOOKS : ConfigFactory.empty());
    Config config = NodeConfig.detached().over(settings);
    String source = config.getString(NodeConfig.DISCOVERY);
    if (!source.equals("off")) {
      return attach(config, system -> Mesh.attach(system, source));
    }
    List<String> seeds = config.getStringList(SEEDS);
    return seeds.isEmpty() ? start() : attach(config, system -> Mesh.attach(system, seeds));
  }

  private static void haltWith(long process) {
    ProcessHandle.of(process)
        .map(Exits::of)
        .orElseGet(() -> CompletableFuture.completedFuture(null))
        .thenRun(
            () -> Halt.with("exiting, because `mesh run` (process " + process + ") has exited"));
  }

  private static Mesh attach(
      Config config, Function<ActorSystem<?>, CompletableFuture<Mesh>> attachment) {
    ActorSystem<Void> system = NodeConfig.startClient("mesh-program", config);
    try {
      return attachment.apply(system).join().onClose(() -> terminate(system));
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
