package io.rankmesh.cli.inspect;

import io.rankmesh.EventSubscription;
import io.rankmesh.Mesh;
import io.rankmesh.admin.RankOutput;
import io.rankmesh.cli.client.Await;
import io.rankmesh.cli.client.Connection;
import io.rankmesh.cli.client.MeshCommand;
import io.rankmesh.cli.client.OutputWatch;
import io.rankmesh.cli.options.Arguments;
import io.rankmesh.cli.output.OutputPrinter;
import io.rankmesh.topology.SliceName;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code mesh logs}. */
@Command(
    name = "logs",
    description = {
      "Prints the recent output of ranks: their stdout on stdout, and their stderr on stderr.",
      "Each line is prefixed with its rank, unless only one rank is selected. On a terminal,"
          + " identical lines from several ranks are printed once, and control characters are"
          + " replaced. Output remains available for a while after a rank exits. Procs inside"
          + " their host's JVM have no output of their own. Exits with 1 if there is no output"
          + " and that of a rank is unavailable."
    })
public final class LogsCommand extends MeshCommand {
  @Parameters(
      paramLabel = "WORLD",
      arity = "0..1",
      description = Arguments.RANKS + ONLY_OR_FINISHED_WORLD)
  private Optional<SliceName> ranks = Optional.empty();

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

  private volatile boolean hasOutput;
  private volatile boolean isUnavailable;

  @Override
  protected int run(Connection connection) {
    Mesh mesh = connection.attach();
    SliceName where = ranks.orElseGet(() -> SliceName.all(onlyWorld(mesh, true)));
    boolean hasPrefixes = where.rank().isEmpty() && !isJson();
    OutputPrinter printer = OutputPrinter.open(spec.qualifiedName(), hasPrefixes);
    if (where.rank().isPresent()) {
      printer.expectOneRank();
    }
    try (printer;
        DecodedOutput decoded = new DecodedOutput(printer, isJson());
        OutputWatch stdout = new OutputWatch();
        EventSubscription logs = subscribe(mesh, where, decoded.andThen(this::onOutput))) {
      Await.value(
          CompletableFuture.anyOf(
              logs.whenTerminated(), stdout.whenPipeBroken(), printer.whenFailed()));
    }
    if (!hasOutput && !follow && !isUnavailable) {
      log(where + " has not printed anything");
    }
    boolean isUnwritten = printer.whenFailed().isDone() && !printer.isClosedByReader();
    return isUnwritten || (isUnavailable && !hasOutput) ? ExitCode.SOFTWARE : ExitCode.OK;
  }

  private EventSubscription subscribe(Mesh mesh, SliceName where, Consumer<RankOutput> consumer) {
    return Await.value(mesh.admin().output(where, lines.orElse(0), follow, consumer));
  }

  private void onOutput(RankOutput output) {
    if (output instanceof RankOutput.Bytes) {
      hasOutput = true;
    } else if (output instanceof RankOutput.Lost || output instanceof RankOutput.InHost) {
      isUnavailable = true;
    }
  }
}
