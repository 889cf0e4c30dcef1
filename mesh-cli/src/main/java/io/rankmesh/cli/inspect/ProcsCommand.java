package io.rankmesh.cli.inspect;

import io.rankmesh.Mesh;
import io.rankmesh.admin.Inspection;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.report.ProcReport;
import io.rankmesh.report.Report;
import io.rankmesh.topology.SliceName;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Base class of the commands that inspect procs. */
public abstract class ProcsCommand extends MeshCommand {
  @Parameters(
      paramLabel = "WORLD",
      arity = "0..1",
      description = {
        "A world, or ranks of a world:",
        "train[3], 'train[host=0,gpu=0..8:2]'.",
        "Default: all worlds."
      })
  private Optional<SliceName> where = Optional.empty();

  abstract Report report(Inspection inspection);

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
    return print(report(inspection));
  }

  /** {@code mesh ps}. */
  @Command(
      name = "ps",
      description = {
        "Lists procs: host, process, uptime, actors and status.",
        "Procs that do not answer within 2 s are listed with the data of the control plane."
      })
  public static final class Ps extends ProcsCommand {
    @Override
    Report report(Inspection inspection) {
      return ProcReport.list(inspection);
    }
  }

  /** {@code mesh tree}. */
  @Command(
      name = "tree",
      description = {
        "Shows worlds as trees of hosts, procs and actors.",
        "Shows the first 100 actors of each proc, with the reasons of failures and delays."
      })
  public static final class Tree extends ProcsCommand {
    @Override
    Report report(Inspection inspection) {
      return ProcReport.tree(inspection);
    }
  }
}
