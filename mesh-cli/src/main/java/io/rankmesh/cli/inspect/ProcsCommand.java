package io.rankmesh.cli.inspect;

import io.rankmesh.Mesh;
import io.rankmesh.admin.Inspection;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.report.ProcReport;
import io.rankmesh.report.Report;
import io.rankmesh.report.UsageReader;
import io.rankmesh.report.UsageReport;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.SliceName;
import io.rankmesh.topology.WorldId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Base class of the commands that inspect procs. */
public abstract class ProcsCommand extends MeshCommand {
  @Parameters(
      paramLabel = "WORLD",
      arity = "0..1",
      description = Arguments.RANKS + " Default: all worlds.")
  private Optional<SliceName> where = Optional.empty();

  abstract Report report(Mesh mesh, Inspection inspection);

  @Override
  protected final int run(Connection connection) {
    Mesh mesh = connection.attach();
    Inspection inspection =
        Await.value(
            where
                .map(mesh.admin()::inspect)
                .orElseGet(() -> mesh.admin().inspect(SnapshotFilter.all())));
    if (inspection.system().worlds().isEmpty()) {
      where.ifPresent(missing -> find(mesh, List.of(missing.world())));
    }
    return print(report(mesh, inspection));
  }

  /** {@code mesh ps}. */
  @Command(
      name = "ps",
      description = {
        "Lists procs with their host, PID, uptime, CPU, memory, actors and status.",
        "For an unresponsive proc or host, it shows what the control plane knows, and still"
            + " exits with 0."
      })
  public static final class Ps extends ProcsCommand {
    @Override
    Report report(Mesh mesh, Inspection inspection) {
      List<WorldId> worlds =
          inspection.system().worlds().stream().map(WorldSnapshot::world).toList();
      SnapshotFilter filter = new SnapshotFilter(worlds, Labels.none(), Labels.none());
      Optional<Map<WorldId, UsageReport>> usage =
          Await.value(new UsageReader(mesh, filter).await());
      if (usage.isEmpty()) {
        log(UsageReader.UNKNOWN);
      }
      return ProcReport.list(inspection, usage.orElse(Map.of()));
    }
  }

  /** {@code mesh tree}. */
  @Command(
      name = "tree",
      description = {
        "Shows each world as a tree of hosts, procs and actors.",
        "Lists the first 100 actors of each proc, with the causes of failures and delays."
            + " During an upgrade, it also shows the version of each node."
      })
  public static final class Tree extends ProcsCommand {
    @Override
    Report report(Mesh mesh, Inspection inspection) {
      return ProcReport.tree(inspection);
    }
  }
}
