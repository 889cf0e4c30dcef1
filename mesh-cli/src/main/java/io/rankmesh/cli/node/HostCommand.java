package io.rankmesh.cli.node;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akka.cluster.Cluster;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.stream.javadsl.Tcp;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.rankmesh.Mesh;
import io.rankmesh.MeshRoles;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.cli.application.ApplicationLoader;
import io.rankmesh.cli.application.ClassPath;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.cli.client.RestartProgress;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.cli.options.NodeOptions;
import io.rankmesh.internal.concurrent.Background;
import io.rankmesh.internal.launch.NodeConfig;
import io.rankmesh.internal.settings.LabelList;
import io.rankmesh.internal.settings.Settings;
import io.rankmesh.internal.view.Words;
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
      "Runs a host, which starts and supervises procs.",
      "Without --seed or --discover, it joins the control plane at 127.0.0.1:25520."
    },
    exitCodeList = {
      "0:The mesh stopped the node.",
      "1:The node failed to start, or was removed from the cluster; stderr has the cause.",
      "2:The command line is invalid.",
      "130, 143:The node left after SIGINT or SIGTERM."
    },
    footer = {
      "%nGive hosts a fixed --port: a host that returns at the same address proves that"
          + " its predecessor has exited, so recovery need not wait.",
      "%nOn SIGTERM or Ctrl-C, the host stops its procs and then leaves the cluster."
          + " Each proc has the grace period of its world."
    },
    subcommands = HostCommand.Drain.class)
public final class HostCommand extends NodeCommand {
  private static final String LABELS = "mesh.host.labels";

  @Spec private CommandSpec spec;
  private Labels ofOption = Labels.none();

  @Option(
      names = "--host-id",
      paramLabel = "ID",
      description =
          "Dedicate the host to one world: hosttrain[0] is host 0 of world train. By default,"
              + " any world can use the host.")
  private Optional<HostId> hostId = Optional.empty();

  @Option(
      names = "--classpath",
      paramLabel = "PATH",
      description =
          "Jars and directories with an application's actors, separated by ':'. An"
              + " application.conf among them also configures this host. Repeatable.")
  private List<String> classPath = List.of();

  @Option(
      names = "--label",
      paramLabel = "KEY=VALUE",
      description = "Labels for all procs on this host, such as zone=a,rack=b. Repeatable.")
  private List<Labels> labels = List.of();

  @Option(
      names = "--ready-port",
      paramLabel = "PORT",
      description =
          "Accept and close connections at this port once the host can take ranks, for a readiness probe.",
      converter = Arguments.Port.class)
  private Optional<Integer> readyPort = Optional.empty();

  @Override
  public Integer call() {
    ApplicationLoader.add(ClassPath.parse(classPath));
    NodeConfig shared = NodeConfig.withRoles(MeshRoles.HOST);
    NodeConfig node = hostId.map(MeshRoles::dedicated).map(shared::withRole).orElse(shared);
    String name = hostId.map(id -> "host " + id).orElse("host");
    ofOption = Arguments.labels(spec.commandLine(), "--label", labels);
    return run(name, node, ConfigFactory.empty(), NodeOptions.defaults(0, Arguments.DEFAULT_SEED));
  }

  /** Adds the labels of the option to those of the settings, which may be a string. */
  @Override
  Config complete(Config config) {
    Labels all = Settings.at(config, "mesh.host").labels("labels").and(ofOption);
    // Akka refuses an object in place of a system property's string.
    Object value = System.getProperty(LABELS) == null ? all.entries() : LabelList.format(all);
    return config.withValue(LABELS, ConfigValueFactory.fromAnyRef(value));
  }

  @Override
  void onStarted(ActorSystem<?> system) {
    readyPort.ifPresent(port -> Mesh.get(system).whenUp().thenRun(() -> listen(system, port)));
  }

  private static void listen(ActorSystem<?> system, int port) {
    Background.fromAkka(
            Tcp.get(system)
                .bind(system.address().getHost().orElseThrow(), port)
                .runForeach(
                    probe ->
                        probe.handleWith(
                            Flow.fromSinkAndSource(Sink.ignore(), Source.empty()), system),
                    system))
        .exceptionally(failure -> {
          if (!Cluster.get(system).isTerminated()) {
            System.err.println("host: can't listen at --ready-port " + port + ": " + failure);
          }
          return Done.getInstance();
        });
  }

  /** {@code mesh host drain}. */
  @Command(
      name = "drain",
      description = {
        "Moves all ranks off a host, then stops the host.",
        "A draining host gets no new ranks. The drain is refused if a rank can't move,"
            + " because no other host has capacity or its world does not restart ranks. Ctrl-C"
            + " interrupts the command, not the drain."
      })
  static final class Drain extends MeshCommand {
    private record Result(String drained) {}

    @Parameters(paramLabel = "NODE", description = "Address of the host, such as 10.0.0.1:25520.")
    private String node;

    @ArgGroup private Mode mode = new Mode();

    /** Mutually exclusive options. */
    private static final class Mode {
      @Option(names = "--force", description = "Stop the ranks that can't move.")
      private boolean force;

      @Option(
          names = "--cancel",
          description = "Cancel the drain. Ranks that have already moved stay on their new hosts.")
      private boolean cancel;
    }

    /** Rejects options before {@code drain}, such as {@code --tls}, which would be ignored. */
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
        log("cancelled the drain of the host on " + node);
        return ExitCode.OK;
      }
      log("draining the host on " + node);
      RestartProgress.await(
          mesh,
          SnapshotFilter.all(),
          this::log,
          () -> mode.force ? mesh.admin().forceDrain(node) : mesh.admin().drain(node));
      return print(
          new Result(node),
          result -> "host on " + Words.printable(node) + " is drained and has shut down");
    }
  }
}
