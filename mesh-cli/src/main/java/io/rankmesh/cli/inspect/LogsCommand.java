package io.rankmesh.cli.inspect;

import akka.Done;
import io.rankmesh.EventSubscription;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.cli.client.OutputWatch;
import io.rankmesh.cli.client.RankOutput;
import io.rankmesh.cli.client.WorldOutput;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.report.Report;
import io.rankmesh.topology.ProcId;
import io.rankmesh.topology.SliceName;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mesh logs}. */
@Command(
    name = "logs",
    description = {
      "Prints the recent output (stdout and stderr) of ranks.",
      "Each line is prefixed with its rank, unless only one rank is selected. Identical"
          + " lines from several ranks are printed once. Output remains available for a while"
          + " after a rank exits. Procs inside their host's JVM have no output of their own."
          + " Exits with 1 if the output of a rank is unavailable."
    })
public final class LogsCommand extends MeshCommand {
  @Parameters(paramLabel = "WORLD", description = Arguments.RANKS)
  private SliceName where;

  @Option(
      names = "--lines",
      paramLabel = "N",
      description = "Start with the last N lines of each rank.",
      converter = Arguments.Count.class)
  private Optional<Integer> lines = Optional.empty();

  @Option(
      names = "--follow",
      description =
          "Keep printing until the world terminates or you press Ctrl-C. Includes new and"
              + " restarted ranks.")
  private boolean follow;

  private final CompletableFuture<Done> pipeBroken = new CompletableFuture<>();
  private volatile boolean hasPrinted;

  @Override
  protected int run(Connection connection) {
    boolean isOneRank = where.rank().isPresent();
    try (OutputWatch stdout = new OutputWatch();
        RankOutput output = new RankOutput(true)) {
      WorldOutput.Printer printer =
          isOneRank || isJson()
              ? this::print
              : (proc, number, line) ->
                  output.add(proc, System.out, Report.ofLine(proc, number, line).text());
      WorldOutput world =
          new WorldOutput(
              connection.attach(),
              connection.settings(),
              output,
              (proc, number, line) -> {
                hasPrinted = true;
                printer.print(proc, number, line);
              });
      try (EventSubscription logs = Await.value(world.print(where, lines.orElse(0), follow))) {
        Await.value(
            CompletableFuture.anyOf(
                logs.whenTerminated(),
                stdout.whenPipeBroken().copy(),
                output.whenPipeBroken().copy(),
                pipeBroken));
      }
      if (!hasPrinted && !follow && !world.isMissing()) {
        log(where + " has not printed anything");
      }
      return world.isMissing() && !hasPrinted ? ExitCode.SOFTWARE : ExitCode.OK;
    }
  }

  private void print(ProcId proc, long number, String line) {
    print(Report.ofLine(proc, number, line));
    if (out().checkError()) {
      pipeBroken.complete(Done.getInstance());
    }
  }
}
