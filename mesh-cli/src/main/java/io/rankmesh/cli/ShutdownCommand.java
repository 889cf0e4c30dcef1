package io.rankmesh.cli;

import io.rankmesh.Mesh;
import io.rankmesh.report.WorldStopReport;
import picocli.CommandLine.Command;

/** {@code mesh shutdown}. */
@Command(name = "shutdown", description = "Stops every world, every host and the control plane.")
final class ShutdownCommand extends MeshCommand {
  @Override
  int run(Connection connection) {
    Mesh mesh = connection.attach();
    log("stopping every world, every host and the control plane");
    return print(WorldStopReport.ofMesh(Await.value(mesh.admin().shutdown())));
  }
}
