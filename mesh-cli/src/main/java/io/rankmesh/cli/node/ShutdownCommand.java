package io.rankmesh.cli.node;

import io.rankmesh.Mesh;
import io.rankmesh.admin.ShutdownReport;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.cli.client.StopProgress;
import io.rankmesh.internal.view.StopView;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;

/** {@code mesh shutdown}. */
@Command(name = "shutdown", description = "Stops every world, every host and the control plane.")
public final class ShutdownCommand extends MeshCommand {
  @Override
  protected int run(Connection connection) {
    Mesh mesh = connection.attach();
    log("stopping every world, every host and the control plane");
    CompletableFuture<ShutdownReport> stopped = mesh.admin().shutdown();
    StopProgress.report(mesh, world -> true, stopped, this::log);
    return print(StopView.of(Await.value(stopped), true));
  }
}
