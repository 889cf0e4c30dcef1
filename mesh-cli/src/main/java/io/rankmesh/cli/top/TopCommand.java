package io.rankmesh.cli.top;

import io.rankmesh.Mesh;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.internal.diagnostics.WorldUsage.Measure;
import io.rankmesh.internal.view.MeshReading;
import io.rankmesh.internal.view.Overview;
import io.rankmesh.internal.view.OverviewReader;
import io.rankmesh.internal.view.OverviewText;
import io.rankmesh.topology.WorldId;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mesh top}. */
@Command(
    name = "top",
    description = {
      "Shows a live overview of the mesh, with failures and outliers first.",
      "Press ? for the keys. Without a terminal, or with --json, it prints the state once."
    })
public final class TopCommand extends MeshCommand {
  @Parameters(paramLabel = "WORLD", arity = "0..1", description = "Show only this world.")
  private Optional<WorldId> world = Optional.empty();

  @Option(names = "--once", description = "Print the state once, even in a terminal.")
  private boolean once;

  @Option(
      names = "--sort",
      paramLabel = "MEASURE",
      description = "Sort the top ranks by cpu (the default), memory, heap, gc, traffic or wait.")
  private Measure order = Measure.CPU;

  @Override
  protected int run(Connection connection) {
    Mesh mesh = connection.attach();
    world.ifPresent(name -> findOrFinished(mesh, name, Optional.empty()));
    SnapshotFilter worlds = world.map(SnapshotFilter::world).orElseGet(SnapshotFilter::all);
    if (!once && !isJson()) {
      Optional<FullScreen> terminal = FullScreen.open();
      if (terminal.isPresent()) {
        try (FullScreen screen = terminal.get()) {
          new TopSession(screen, worlds, command -> runOther(connection, command)).run(mesh, order);
        }
        return ExitCode.OK;
      }
    }
    MeshReading state = Await.value(new OverviewReader(mesh, worlds).readOnce());
    return print(Overview.of(state, order), overview -> OverviewText.of(overview, order));
  }
}
