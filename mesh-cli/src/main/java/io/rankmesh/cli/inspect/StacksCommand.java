package io.rankmesh.cli.inspect;

import io.rankmesh.Mesh;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.internal.view.StacksView;
import io.rankmesh.internal.view.TextRenderer;
import io.rankmesh.topology.SliceName;
import java.util.Optional;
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
  @Parameters(paramLabel = "WORLD", arity = "0..1", description = Arguments.RANKS + ONLY_WORLD)
  private Optional<SliceName> where = Optional.empty();

  @Option(
      names = "--full",
      description = "Print all activities, and all stack frames, also those of libraries.")
  private boolean full;

  @Override
  protected int run(Connection connection) {
    Mesh mesh = connection.attach();
    SliceName ranks = where.orElseGet(() -> SliceName.all(onlyWorld(mesh, false)));
    return print(
        StacksView.of(Await.value(mesh.admin().stacks(ranks, full))),
        stacks -> TextRenderer.stacks(stacks, full));
  }
}
