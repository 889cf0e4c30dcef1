package io.rankmesh.cli.inspect;

import io.rankmesh.MeshException;
import io.rankmesh.admin.MeshLinks;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.report.LinksReport;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code mesh links}. */
@Command(
    name = "links",
    description = {
      "Shows the traffic from each node to the others, one row per link.",
      "Nodes that do not answer within 2 s are listed."
    })
public final class LinksCommand extends MeshCommand {
  @Parameters(
      paramLabel = "NODE",
      description = "Only links from these nodes, such as akka://mesh@127.0.0.1:25521.")
  private List<String> nodes = List.of();

  @Override
  protected int run(Connection connection) {
    MeshLinks links = Await.value(connection.attach().admin().links());
    for (String node : nodes) {
      if (!links.addresses().contains(node)) {
        String existing = String.join(", ", links.addresses());
        throw new MeshException("node " + node + ": unknown; the nodes are " + existing);
      }
    }
    return print(LinksReport.of(nodes.isEmpty() ? links : links.of(nodes)));
  }
}
