package io.rankmesh.cli.world;

import io.rankmesh.Mesh;
import io.rankmesh.admin.ProcInfo;
import io.rankmesh.admin.Signal;
import io.rankmesh.admin.SnapshotFilter;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.cli.client.RestartProgress;
import io.rankmesh.cli.client.SlowRanks;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.internal.view.RankView;
import io.rankmesh.internal.view.TextRenderer;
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
    description = "Restarts ranks of a world, moves them to other hosts, or sends them a signal.",
    subcommands = {RankCommand.Restart.class, RankCommand.Move.class, RankCommand.SendSignal.class})
public final class RankCommand {
  /** Base class: selects the ranks, and prints their progress and their new procs. */
  abstract static class RankSubcommand extends MeshCommand {
    private record Result(List<RankView> procs) {}

    @Parameters(paramLabel = "WORLD", description = Arguments.RANKS)
    private SliceName where;

    @Override
    protected final int run(Connection connection) {
      Mesh mesh = connection.attach();
      SnapshotFilter world = SnapshotFilter.world(where.world());
      List<ProcInfo> procs =
          RestartProgress.await(
              mesh,
              world,
              this::log,
              () -> {
                CompletableFuture<List<ProcInfo>> restarted = restart(mesh, where);
                SlowRanks.report(mesh, world, restarted, this::log);
                return restarted;
              });
      return print(
          new Result(RankView.of(procs)), result -> TextRenderer.restarted(result.procs()));
    }

    abstract CompletableFuture<List<ProcInfo>> restart(Mesh mesh, SliceName ranks);
  }

  /** {@code mesh rank restart}. */
  @Command(
      name = "restart",
      description = {
        "Restarts ranks on their current hosts, and waits until they run.",
        "Actors are stopped first. Ranks that have exited are restarted too. In a"
            + " restart-all world, all ranks restart."
      })
  static final class Restart extends RankSubcommand {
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
        "Restarts ranks on other hosts, and waits until they run.",
        "Later restarts also use the new hosts."
      })
  static final class Move extends RankSubcommand {
    @Option(
        names = "--to",
        paramLabel = "NODE",
        description =
            "Address of the target host, such as 10.0.0.1:25520. Default: any host with"
                + " capacity.")
    private Optional<String> node = Optional.empty();

    @Override
    CompletableFuture<List<ProcInfo>> restart(Mesh mesh, SliceName ranks) {
      log("moving " + ranks + " to " + node.orElse("another host"));
      return mesh.admin().move(ranks, node);
    }
  }

  /** {@code mesh rank signal}. */
  @Command(
      name = "signal",
      description = {
        "Sends a signal to the ranks that are running.",
        "USR1 and USR2 reach only the rank's own process, the others also its descendants."
            + " STOP and CONT apply only to programs."
      })
  static final class SendSignal extends MeshCommand {
    private record Sent(SliceName ranks, Signal signal) {}

    @Parameters(paramLabel = "WORLD", description = Arguments.RANKS)
    private SliceName where;

    @Parameters(paramLabel = "SIGNAL", description = "One of ${COMPLETION-CANDIDATES}.")
    private Signal signal;

    @Override
    protected int run(Connection connection) {
      Await.value(connection.attach().admin().signal(where, signal));
      return print(new Sent(where, signal), result -> "sent SIG" + signal + " to " + where);
    }
  }
}
