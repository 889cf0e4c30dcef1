package io.rankmesh.cli.node;

import akka.actor.typed.ActorSystem;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.rankmesh.Mesh;
import io.rankmesh.MeshException;
import io.rankmesh.MeshRoles;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.cli.options.HttpOptions;
import io.rankmesh.cli.options.NodeOptions;
import io.rankmesh.cli.output.StandardStream;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.settings.DowningProviders;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code mesh system}. */
@Command(
    name = "system",
    description = {
      "Runs a control plane node.",
      "Without --seed or --discover, the node creates a new cluster. For a control plane"
          + " that survives the loss of a node, run three, each with the same --discover or"
          + " with all three addresses as seeds. With --discover, the node also listens at its"
          + " port plus 1000, for Akka's Cluster Bootstrap."
    },
    exitCodeList = {
      "0:The mesh stopped the node.",
      "1:The node failed to start, or was removed from the cluster; stderr has the cause.",
      "2:The command line is invalid.",
      "130, 143:The node left after SIGINT or SIGTERM."
    },
    footer =
        "%nOn SIGTERM or Ctrl-C, the node hands over the control plane and leaves the"
            + " cluster; hosts and procs keep running. Restart one node at a time.")
public final class SystemCommand extends NodeCommand {
  private static final String STORE = "mesh.store.directory";
  private static final String OFF = "off";

  /** Placeholder for the user's state directory until the address of the node is known. */
  private static final String DEFAULT = "default";

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = {
        "Odd number of control plane nodes of a standalone mesh. A new mesh needs all of them, and then a majority. Only"
            + " `mesh restore` can change the number."
            + " Default: 3 with --discover, the number of seeds if this node is one of them, else 1."
      },
      converter = Arguments.Count.class)
  private Optional<Integer> nodes = Optional.empty();

  @Option(
      names = "--store",
      paramLabel = "DIR",
      description = {
        "Directory that keeps the mesh's state across restarts, or off to keep it in"
            + " memory. Each of several nodes needs a directory of its own.",
        "Default: ~/.local/state/rankmesh/HOST_PORT (respects XDG_STATE_HOME), or off with"
            + " --port 0 and in an application's cluster."
      })
  private Optional<String> store = Optional.empty();

  @Option(
      names = "--replace-mesh",
      description =
          "Tell the hosts of another mesh, which wait for their control plane at this address, to exit"
              + " with their ranks. Use it once, on each node, if that mesh's stores are gone for good."
              + " Without it, a node with an empty store exits when such a host calls.")
  private boolean replacesMesh;

  @Mixin private HttpOptions http;

  @Override
  public Integer call() {
    Map<String, Object> options = new HashMap<>();
    nodes.ifPresent(number -> options.put("mesh.control-plane-nodes", number));
    if (replacesMesh) {
      options.put("mesh.store.replace-mesh", true);
    }
    store.ifPresent(directory -> options.put(STORE, directory));
    return run(
        "system",
        NodeConfig.withRoles(MeshRoles.SYSTEM),
        ConfigFactory.parseMap(options).withFallback(http.settings()),
        defaults());
  }

  static Map<String, Object> defaults() {
    Map<String, Object> defaults = new HashMap<>(NodeOptions.defaults(Arguments.DEFAULT_PORT));
    defaults.put(STORE, DEFAULT);
    return defaults;
  }

  @Override
  void onStarted(ActorSystem<?> system) {
    HttpOptions.serve(Mesh.get(system), System.out::println, StandardStream.STDOUT::isTerminal);
  }

  @Override
  Config complete(Config config) {
    String stored = config.getString(STORE);
    String directory = stored.equals(DEFAULT) ? directory(config) : stored;
    return config.withValue(STORE, ConfigValueFactory.fromAnyRef(directory));
  }

  private static String directory(Config config) {
    int port = config.getInt(NodeOptions.PORT);
    if (port == 0 || !DowningProviders.isOfMesh(config)) {
      return OFF;
    }
    try {
      return StateDirectory.of(System.getenv(), config.getString(NodeOptions.HOSTNAME), port)
          .toString();
    } catch (IOException e) {
      throw new MeshException(
          "store: "
              + e.getMessage()
              + "; choose a directory with --store, or keep a sole node's state in memory with --store off");
    }
  }
}
