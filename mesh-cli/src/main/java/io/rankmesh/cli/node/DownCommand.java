package io.rankmesh.cli.node;

import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.internal.settings.Values;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code mesh down}. */
@Command(
    name = "down",
    description = {
      "Removes unreachable nodes that you know have stopped.",
      "That also ends the wait for the lease of a host that is no longer a member.",
      "Make sure that the nodes and their ranks have really stopped; otherwise a control"
          + " plane or a rank may run twice. Pass any surviving member as --seed; no control"
          + " plane is needed. If a NODE is unknown or reachable, no node is downed."
    })
public final class DownCommand extends MeshCommand {
  @Parameters(
      paramLabel = "NODE",
      arity = "1..*",
      description = "Address of a stopped node, such as 10.0.0.1:25520.")
  private List<String> nodes;

  private record Result(List<String> downed, List<String> unreachable) {}

  @Override
  protected int run(Connection connection) {
    List<String> downed = Values.list(String.join(",", nodes));
    List<String> others = connection.down(downed);
    String remaining = others.isEmpty() ? "" : "\nstill unreachable: " + String.join(", ", others);
    return print(
        new Result(downed, others), result -> "downed " + String.join(", ", downed) + remaining);
  }
}
