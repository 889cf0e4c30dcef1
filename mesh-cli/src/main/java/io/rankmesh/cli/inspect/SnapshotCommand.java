package io.rankmesh.cli.inspect;

import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.report.WorldReport;
import io.rankmesh.topology.Labels;
import io.rankmesh.topology.WorldId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code mesh snapshot}. */
@Command(
    name = "snapshot",
    description = {
      "Shows the full state of all worlds, or of those that match.",
      "A world matches if it has any of the given names and all of the given labels."
    })
public final class SnapshotCommand extends MeshCommand {
  @Mixin private Worlds worlds;

  @Option(
      names = "--proc-label",
      paramLabel = "KEY=VALUE",
      description = "Show only procs with this label. Repeatable.")
  private List<Labels> procLabels = List.of();

  /** The options that select worlds. */
  static final class Worlds {
    @Option(
        names = "--world",
        paramLabel = "NAME",
        description = "Show only this world. Repeatable.")
    private List<WorldId> names = List.of();

    @Option(
        names = "--label",
        paramLabel = "KEY=VALUE",
        description = "Show only worlds with this label. Repeatable.")
    private List<Labels> labels = List.of();

    SnapshotFilter filter(MeshCommand command, Labels procLabels) {
      return new SnapshotFilter(names, command.labels("--label", labels), procLabels);
    }
  }

  @Override
  protected void check() {
    filter();
  }

  private SnapshotFilter filter() {
    return worlds.filter(this, labels("--proc-label", procLabels));
  }

  @Override
  protected int run(Connection connection) {
    return print(WorldReport.snapshot(Await.value(connection.attach().snapshot(filter()))));
  }
}
