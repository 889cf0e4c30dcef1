package io.rankmesh.cli.top;

import io.rankmesh.report.Replay;
import io.rankmesh.report.Report;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mesh replay}. */
@Command(
    name = "replay",
    description = {
      "Shows the state of a mesh at any point in its journal.",
      "Needs no running mesh. Without a terminal, or with --json, it prints the state" + " once."
    })
public final class ReplayCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "FILE",
      description = "A journal written by `mesh system`. Rotated files (FILE.1, ...) are read too.")
  private Path file;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description =
          "Start at this local time: 14:03:11 (on the journal's last day) or '2026-12-24"
              + " 14:03:11'. Default: the last event.")
  private Optional<String> time = Optional.empty();

  @Option(names = "--once", description = "Print the state once, even in a terminal.")
  private boolean once;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Override
  public Integer call() throws IOException {
    Replay replay = Replay.read(file, ZoneId.systemDefault());
    try {
      time.map(replay::time).ifPresent(replay::moveTo);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), "--at: " + e.getMessage(), e);
    }
    Optional<FullScreen> terminal = once || json ? Optional.empty() : FullScreen.open();
    if (terminal.isPresent()) {
      try (FullScreen screen = terminal.get()) {
        screen.show(new ReplayView(replay, OverviewPane.hasColours()));
      }
    } else {
      Report report = replay.report();
      PrintWriter out = spec.commandLine().getOut();
      out.println(json ? report.jsonLine() : report.text());
      out.flush();
    }
    return ExitCode.OK;
  }
}
