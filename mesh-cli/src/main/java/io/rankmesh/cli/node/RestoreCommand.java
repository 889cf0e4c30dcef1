package io.rankmesh.cli.node;

import io.rankmesh.MeshAdmin;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.topology.WorldId;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mesh restore}. */
@Command(
    name = "restore",
    description = {
      "Creates a new mesh from a backup, or from the store of a broken mesh.",
      "Use it if most control plane stores are lost, or to change the number of control plane"
          + " nodes. It writes the store of one node, so run it once; the other nodes start with"
          + " empty stores. The new mesh has a new id and the old worlds, whose ranks count as lost.",
      "Stop the old mesh and its hosts before you start hosts for the new one, or ranks may run twice."
    })
public final class RestoreCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "SOURCE",
      description = "A file of `mesh backup`, or the directory of a store. It is not changed.")
  private Path source;

  @Option(
      names = "--store",
      paramLabel = "DIR",
      required = true,
      description = "Directory for the new store, which must be empty or not exist.")
  private Path store;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      required = true,
      description = "Odd number of control plane nodes of the new mesh.",
      converter = Arguments.Count.class)
  private int nodes;

  @Override
  public void run() {
    MeshAdmin.Restored restored = MeshAdmin.restore(source, store, nodes);
    PrintWriter out = spec.commandLine().getOut();
    out.printf(
        "restored %s into %s, as mesh %s%n", describe(restored.worlds()), store, restored.mesh());
    restored.leftOut().forEach((world, why) -> out.printf("left out %s: %s%n", world, why));
    out.printf(
        "start `mesh system` with --store %s --nodes %d%s%n",
        store, nodes, nodes == 1 ? "" : ", and the other nodes with empty stores");
    out.println(
        "start hosts only when the old mesh and its hosts have stopped, or ranks may run twice");
    if (!restored.hosts().isEmpty()) {
      out.printf(
          "the new mesh waits for the old hosts %s; restart them at those addresses, or run `mesh down` when they have stopped%n",
          String.join(", ", restored.hosts()));
    }
    out.flush();
  }

  static String describe(List<WorldId> worlds) {
    return worlds.isEmpty()
        ? "a mesh without worlds"
        : worlds.stream().map(WorldId::name).collect(Collectors.joining(", ", "the worlds [", "]"));
  }
}
