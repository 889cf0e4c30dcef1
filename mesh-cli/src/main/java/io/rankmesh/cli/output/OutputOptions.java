package io.rankmesh.cli.output;

import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that say where the output of ranks goes. */
public final class OutputOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(
      names = "--output",
      paramLabel = "DIR",
      description =
          "Write the output of each rank to DIR/WORLD/RANK.out and .err instead of printing it. If"
              + " DIR/WORLD exists, the files go to DIR/WORLD.2, and so on.")
  private Optional<Path> directory = Optional.empty();

  @Option(
      names = "--no-prefix",
      description =
          "Don't prefix lines with their rank. The output of a single rank is then unchanged, and"
              + " may be binary.")
  private boolean noPrefix;

  /**
   * Returns a printer, which the caller must close.
   *
   * @throws IllegalArgumentException if the directory can't be used
   */
  public OutputPrinter open() {
    directory.ifPresent(RankFiles::prepare);
    return OutputPrinter.open(command.qualifiedName(), !noPrefix, directory);
  }
}
