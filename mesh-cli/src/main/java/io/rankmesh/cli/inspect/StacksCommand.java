package io.rankmesh.cli.inspect;

import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.report.StacksReport;
import io.rankmesh.topology.SliceName;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mesh stacks}. */
@Command(
    name = "stacks",
    description = {
      "Shows what all ranks of a world are doing, to find the one that holds up the others.",
      "Ranks that do the same are one entry. The most suspicious ones come first."
    })
public final class StacksCommand extends MeshCommand {
  @Parameters(
      paramLabel = "WORLD",
      description = "A world, or ranks of a world: train[3], 'train[host=0,gpu=0..8:2]'.")
  private SliceName where;

  @Option(names = "--full", description = "Print all stack frames and all activities.")
  private boolean full;

  @Override
  protected int run(Connection connection) {
    return print(StacksReport.of(Await.value(connection.attach().admin().stacks(where)), full));
  }
}
