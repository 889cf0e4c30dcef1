package io.rankmesh.cli.world;

import io.rankmesh.Mesh;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.cli.client.StopProgress;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.internal.time.WallClock;
import io.rankmesh.internal.view.StopView;
import io.rankmesh.internal.view.TextRenderer;
import io.rankmesh.internal.view.WorldSummary;
import io.rankmesh.topology.WorldId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mesh world}: the commands for worlds. */
@Command(
    name = "world",
    description = "Creates, lists, shows and stops worlds.",
    subcommands = {
      WorldCreateCommand.class,
      WorldCommand.ListWorlds.class,
      WorldCommand.ShowWorld.class,
      WorldCommand.StopWorlds.class
    })
public final class WorldCommand {
  /** {@code mesh world list}. */
  @Command(name = "list", description = "Lists the worlds, one per line.")
  static final class ListWorlds extends MeshCommand {
    @Override
    protected int run(Connection connection) {
      return print(
          WorldSummary.All.of(Await.value(connection.attach().snapshot(SnapshotFilter.all()))),
          TextRenderer::worlds);
    }
  }

  /** {@code mesh world show}. */
  @Command(
      name = "show",
      description = "Shows a world's failures, hosts, ranks, last events and resource usage.")
  static final class ShowWorld extends MeshCommand {
    @Parameters(
        paramLabel = "NAME",
        arity = "0..1",
        description = "Name of the world." + ONLY_OR_FINISHED_WORLD)
    private Optional<WorldId> name = Optional.empty();

    @Option(
        names = "--id",
        paramLabel = "ID",
        description =
            "Show this finished world. Default: the existing world, or else the newest finished"
                + " one of this name.")
    private Optional<String> id = Optional.empty();

    @Override
    protected int run(Connection connection) {
      Mesh mesh = connection.attach();
      WorldId world = name.orElseGet(() -> onlyWorld(mesh, true));
      return print(
          Await.value(findOrFinished(mesh, world, id).history(mesh)),
          history -> TextRenderer.history(history, WallClock.now()));
    }
  }

  /** {@code mesh world stop}. */
  @Command(
      name = "stop",
      description = {
        "Stops worlds and waits until they have terminated.",
        "If any of them does not exist, none is stopped."
      })
  static final class StopWorlds extends MeshCommand {
    @Parameters(paramLabel = "NAME", arity = "1..*", description = "Names of the worlds.")
    private List<WorldId> worlds;

    @Option(
        names = "--grace",
        converter = Arguments.GracePeriod.class,
        paramLabel = "TIME",
        description =
            "How long each rank may take to stop before it is killed. Default: the grace period"
                + " of its world.")
    private Optional<Duration> grace = Optional.empty();

    @Override
    protected int run(Connection connection) {
      Mesh mesh = connection.attach();
      find(mesh, worlds);
      log("stopping " + worlds.stream().map(WorldId::name).collect(Collectors.joining(", ")));
      CompletableFuture<ShutdownReport> stopped =
          grace
              .map(period -> mesh.stop(worlds, period))
              .orElseGet(() -> mesh.stop(worlds.toArray(WorldId[]::new)));
      StopProgress.report(mesh, worlds::contains, stopped, this::log);
      return print(StopView.of(Await.value(stopped), false));
    }
  }
}
