package io.rankmesh.cli.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.rankmesh.Mesh;
import io.rankmesh.MeshRoles;
import io.rankmesh.NodeConfig;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.cli.application.ClassPath;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.cli.client.RestartProgress;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.cli.options.NodeOptions;
import io.rankmesh.report.WorldReport;
import io.rankmesh.topology.HostId;
import io.rankmesh.topology.Labels;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mesh host}. */
@Command(
    name = "host",
    description = {
      "Runs a host, which starts procs, until the mesh stops it.",
      "Without --seed and --discover, the host joins a control plane on this machine at port 25520."
    },
    subcommands = HostCommand.Drain.class)
public final class HostCommand extends NodeCommand {
  @Spec private CommandSpec spec;

  @Option(
      names = "--host-id",
      paramLabel = "ID",
      description = {
        "Serve only one world, as its host with this rank: hosttrain[0] is host 0 of world train.",
        "By default, any world can use the host."
      })
  private Optional<HostId> hostId = Optional.empty();

  @Option(
      names = "--classpath",
      paramLabel = "PATH",
      description = {
        "Jars and directories with the code of an application, separated by ':'. Can be repeated.",
        "The host and its procs can run the actors of this code."
      })
  private List<String> classPath = List.of();

  @Option(
      names = "--label",
      paramLabel = "KEY=VALUE",
      description = "A label of all procs on this host, such as zone=a. Can be repeated.")
  private List<Labels> labels = List.of();

  @Override
  public Integer call() {
    ClassPath.add(ClassPath.parse(classPath));
    NodeConfig node = NodeConfig.withRoles(MeshRoles.HOST);
    hostId.ifPresent(id -> node.role(MeshRoles.dedicated(id)));
    String name = hostId.map(id -> "host " + id).orElse("host");
    Labels all = Arguments.labels(spec.commandLine(), "--label", labels);
    Config settings =
        ConfigFactory.empty()
            .withValue("mesh.host.labels", ConfigValueFactory.fromMap(all.entries()));
    return run(name, node, settings, NodeOptions.defaults(0, Arguments.DEFAULT_SEED));
  }

  /** {@code mesh host drain}. */
  @Command(
      name = "drain",
      description = {
        "Moves all ranks of a host to other hosts, then ends the host.",
        "The host gets no new ranks. The drain is refused if a rank can't move: no other host has"
            + " room, or its world restarts no ranks. If this command is interrupted, the drain"
            + " continues."
      })
  static final class Drain extends MeshCommand {
    @Parameters(paramLabel = "NODE", description = "Address of the host, such as 10.0.0.1:25520.")
    private String node;

    @ArgGroup private Mode mode = new Mode();

    /** Options that exclude each other. */
    private static final class Mode {
      @Option(names = "--force", description = "Stop the ranks that can't move.")
      private boolean force;

      @Option(
          names = "--cancel",
          description = "Cancel the drain. Ranks that have moved stay where they are.")
      private boolean cancel;
    }

    /** Options in front of {@code drain}, such as {@code --tls}, would be ignored. */
    @Override
    protected void check() {
      List<OptionSpec> early = spec.parent().commandLine().getParseResult().matchedOptions();
      if (!early.isEmpty()) {
        throw invalid(early.get(0).longestName() + " must follow `mesh host drain`");
      }
    }

    @Override
    protected int run(Connection connection) {
      Mesh mesh = connection.attach();
      if (mode.cancel) {
        Await.value(mesh.admin().cancelDrain(node));
        log("host on " + node + " is not drained any more");
        return ExitCode.OK;
      }
      log("draining the host on " + node);
      RestartProgress.await(
          mesh,
          SnapshotFilter.all(),
          this::log,
          () -> mode.force ? mesh.admin().forceDrain(node) : mesh.admin().drain(node));
      return print(WorldReport.drained(node));
    }
  }
}
