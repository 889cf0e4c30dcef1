package io.rankmesh.cli.world;

import io.rankmesh.Mesh;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.admin.WorldSnapshot.ProcInfo;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.LateRanks;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.cli.client.RestartProgress;
import io.rankmesh.report.WorldReport;
import io.rankmesh.topology.SliceName;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mesh rank}: the commands for ranks of a world. */
@Command(
    name = "rank",
    description = "Restarts ranks of a world, or moves them to other hosts.",
    subcommands = {RankCommand.Restart.class, RankCommand.Move.class})
public final class RankCommand {
  /** Base class: selects the ranks, and prints their progress and their new procs. */
  abstract static class OfRanks extends MeshCommand {
    @Parameters(
        paramLabel = "WORLD",
        description = {"A world, or ranks of a world:", "train[3], 'train[host=0,gpu=0..8:2]'."})
    private SliceName where;

    @Override
    protected final int run(Connection connection) {
      Mesh mesh = connection.attach();
      SnapshotFilter world = SnapshotFilter.world(where.world());
      return print(
          WorldReport.restarted(
              RestartProgress.await(
                  mesh,
                  world,
                  this::log,
                  () -> {
                    CompletableFuture<List<ProcInfo>> restarted = restart(mesh, where);
                    LateRanks.report(mesh, world, restarted, this::log);
                    return restarted;
                  })));
    }

    abstract CompletableFuture<List<ProcInfo>> restart(Mesh mesh, SliceName ranks);
  }

  /** {@code mesh rank restart}. */
  @Command(
      name = "restart",
      description = {
        "Restarts ranks on their hosts, also those that have ended.",
        "Their actors stop first. A world that restarts jointly restarts all ranks.",
        "Completes when the ranks run again."
      })
  static final class Restart extends OfRanks {
    @Override
    CompletableFuture<List<ProcInfo>> restart(Mesh mesh, SliceName ranks) {
      log("restarting " + ranks);
      return mesh.admin().restart(ranks);
    }
  }

  /** {@code mesh rank move}. */
  @Command(
      name = "move",
      description = {
        "Moves ranks to other hosts, where they are restarted.",
        "Later restarts also use the new hosts. Completes when the ranks run again."
      })
  static final class Move extends OfRanks {
    @Option(
        names = "--to",
        paramLabel = "NODE",
        description = {
          "Address of the new host, such as 10.0.0.1:25520.",
          "By default, the mesh selects a host that has room."
        })
    private Optional<String> node = Optional.empty();

    @Override
    CompletableFuture<List<ProcInfo>> restart(Mesh mesh, SliceName ranks) {
      log("moving " + ranks + " to " + node.orElse("another host"));
      return mesh.admin().move(ranks, node);
    }
  }
}
