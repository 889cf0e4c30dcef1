package io.rankmesh.cli.inspect;

import io.rankmesh.Mesh;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.internal.diagnostics.Inspection;
import io.rankmesh.internal.diagnostics.WorldUsage;
import io.rankmesh.internal.view.OverviewReader;
import io.rankmesh.internal.view.ProcsView;
import io.rankmesh.internal.view.TextRenderer;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mesh ps}. */
@Command(
    name = "ps",
    description = {
      "Lists procs with their host, PID, uptime, CPU, memory, actors and status.",
      "For an unresponsive proc or host, it shows what the control plane knows, and still"
          + " exits with 0."
    })
public final class PsCommand extends MeshCommand {
  @Parameters(
      paramLabel = "WORLD",
      arity = "0..1",
      description = Arguments.RANKS + " Default: all worlds.")
  private Optional<SliceName> where = Optional.empty();

  @Option(
      names = "--actors",
      description = "Also list the first 100 actors of each proc, with their failures and delays.")
  private boolean listsActors;

  @Override
  protected int run(Connection connection) {
    Mesh mesh = connection.attach();
    Inspection inspection =
        Await.value(
            where
                .map(mesh.admin()::inspect)
                .orElseGet(() -> mesh.admin().inspect(SnapshotFilter.all())));
    List<WorldId> worlds = inspection.system().worlds().stream().map(WorldSnapshot::world).toList();
    if (worlds.isEmpty()) {
      where.ifPresent(missing -> find(mesh, List.of(missing.world())));
    }
    SnapshotFilter filter = new SnapshotFilter(worlds, Labels.none(), Labels.none());
    Optional<Map<WorldId, WorldUsage>> usage =
        Await.value(new OverviewReader(mesh, filter).readUsage());
    if (usage.isEmpty()) {
      log("usage is unknown: " + OverviewReader.NO_REPLY);
    }
    return print(
        ProcsView.of(inspection, usage.orElse(Map.of()), listsActors), TextRenderer::procs);
  }
}
