package io.rankmesh.cli.inspect;

import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.report.StacksReport;
import io.rankmesh.topology.SliceName;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mesh stacks}. */
@Command(
    name = "stacks",
    description = {
      "Shows what each rank is doing, to find the one that blocks the others.",
      "Ranks with the same activity are grouped. The most suspicious group comes first."
    })
public final class StacksCommand extends MeshCommand {
  @Parameters(paramLabel = "WORLD", description = Arguments.RANKS)
  private SliceName where;

  @Option(names = "--full", description = "Print all stack frames and all activities.")
  private boolean full;

  @Override
  protected int run(Connection connection) {
    return print(StacksReport.of(Await.value(connection.attach().admin().stacks(where)), full));
  }
}
